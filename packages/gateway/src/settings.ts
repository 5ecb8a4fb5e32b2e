import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { isSafeUrl, millisecondsSetting, runnerSettings, serviceNamesSetting } from '@ordermill/service-kit/internal';
import { z } from 'zod';

export const gatewaySettings = runnerSettings.omit({ AMQP_URL: true });

const serviceUrlError =
  'must be the http or https URL of the service, such as http://localhost:8001, or several of its replicas separated by commas';

const isServiceUrl = (value: string): boolean => {
  if (!URL.canParse(value)) return false;
  const { protocol, username, password } = new URL(value);
  return /^https?:$/.test(protocol) && username + password === '';
};

const serviceUrls = z
  .string(serviceUrlError)
  .transform((value) => value.split(',').map((url) => url.trim()))
  .refine((urls) => urls.every(isServiceUrl), serviceUrlError);

/** The services, and the operations process, which answers under `/api/ops`. */
export type UpstreamName = ServiceName | 'operations';

/** `ORDER_URL`, `EVENT_STORE_URL`, … */
export const variableOf = (name: string): string => `${name.replaceAll('-', '_').toUpperCase()}_URL`;

const upstreamNames: readonly UpstreamName[] = [...serviceNames, 'operations'];

/** The URLs of the replicas of these services, by name. */
export const urlSettingsOf = (names: readonly string[]) =>
  z
    .object(Object.fromEntries(names.map((name) => [variableOf(name), serviceUrls])))
    .transform((env) => names.map((name) => [name, env[variableOf(name)] ?? []] as const));

/** The URLs of the shop's own services. */
export const upstreamSettings = urlSettingsOf(upstreamNames);

/** The names of a team's own services. */
export const extraServiceSettings = z.object({ EXTRA_SERVICES: serviceNamesSetting });

const wholeNumber = (max: number, byDefault: number) =>
  z
    .string()
    .refine((value) => /^\d{1,9}$/.test(value) && Number(value) <= max, `must be a whole number from 0 to ${max}`)
    .transform(Number)
    .default(byDefault);

const publicUrlError =
  'must be the URL that browsers use, such as https://shop.example.org, without a path; http is for loopback only';

const publicUrl = z
  .string()
  .refine((value) => isSafeUrl(value) && new URL(value).href === `${new URL(value).origin}/`, publicUrlError)
  .transform((value) => new URL(value).origin);

const hourMs = 3_600_000;

/** Rate limits, sessions and sign-in. */
export const accessSettings = z
  .object({
    NODE_ENV: z.string().optional(),
    PUBLIC_URL: publicUrl.optional(),
    TRUST_PROXY: wholeNumber(10, 0),
    RATE_LIMIT_PER_MINUTE: wholeNumber(100_000_000, 6_000),
    RATE_LIMIT_STORE: z.enum(['memory', 'postgres'], 'must be memory, or postgres for several gateways').default('memory'),
    SESSION_IDLE_MS: millisecondsSetting(2 * hourMs),
    SESSION_LIFETIME_MS: millisecondsSetting(12 * hourMs),
    OIDC_CLIENT_ID: z.string().optional(),
    OIDC_CLIENT_SECRET: z.string().optional(),
    OIDC_SCOPE: z
      .string()
      .regex(/\bopenid\b/, 'must include the scope openid')
      .default('openid profile email'),
    OIDC_PASSED_TOKEN: z
      .enum(['access_token', 'id_token'], 'must be access_token, or id_token where access tokens are opaque')
      .default('access_token'),
    OIDC_REVOKE_TOKENS: z.enum(['true', 'false'], 'must be true or false').optional(),
    OIDC_AUTHORIZATION_PARAMS: z
      .string()
      .regex(/^(?!["'])/, 'remove the quotes, which have become part of the value')
      .default(''),
  })
  .refine(({ OIDC_CLIENT_ID, PUBLIC_URL }) => OIDC_CLIENT_ID === undefined || PUBLIC_URL !== undefined, {
    path: ['PUBLIC_URL'],
    message: `${publicUrlError}; OIDC_CLIENT_ID needs it`,
  });

export type AccessSettings = z.output<typeof accessSettings>;
