import { shopResponse, type ShopSettings } from '@ordermill/contracts';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import type { Logger } from 'pino';
import { z } from 'zod';
import { portalLinksSetting } from './portal-links.js';

const choice = <Value extends string>(values: readonly Value[]): z.ZodType<Value, string> =>
  z.enum(values, `must be ${values.join(' or ')}`);

const { orderPlacement, fulfilment, cardEntry } = shopResponse.shape;

/** The rules of a shop. The defaults suit a demonstration. The services enforce them, and the gateway tells the portal. */
export const shopSettings = z.object({
  ORDER_PLACEMENT: choice(orderPlacement.options).default('customer'),
  FULFILMENT: choice(fulfilment.options).default('timer'),
  CARD_ENTRY: choice(cardEntry.options).default('direct'),
  SHOP_NAME: z.string().max(200, 'must have at most 200 characters').optional(),
  SHOP_ADDRESS: z.string().max(1_000, 'must have at most 1,000 characters').optional(),
  PORTAL_LINKS: portalLinksSetting.optional(),
});

const risks = [
  { setting: 'ORDER_PLACEMENT', service: 'order', risk: 'customers choose their own prices', safe: 'storefront' },
  { setting: 'FULFILMENT', service: 'order', risk: 'a timer marks paid orders as sent and delivered', safe: 'manual' },
  {
    setting: 'CARD_ENTRY',
    service: 'payment',
    risk: 'card numbers pass through your servers, and cards that need 3-D Secure cannot pay',
    safe: 'hosted',
  },
] as const;

const unsetInProduction = (env: Environment, service?: string): readonly (typeof risks)[number][] =>
  env['NODE_ENV'] === 'production'
    ? risks.filter((risk) => !env[risk.setting]?.trim() && (service === undefined || risk.service === service))
    : [];

/** For `checkEnvironment`: in production, a program must set each rule of the shop that one of its services enforces. */
export const requiredShopSettings = (services: readonly { readonly name: string }[]): z.ZodType =>
  z.record(z.string(), z.string()).superRefine((env, context) => {
    for (const { setting, risk, safe } of services.flatMap(({ name }) => unsetInProduction(env, name))) {
      const demo = shopSettings.shape[setting].parse(undefined);
      const message = `must be set while NODE_ENV is production: set it to ${safe}, or to ${demo} if you accept that ${risk}`;
      context.addIssue({ code: 'custom', path: [setting], message });
    }
  });

/**
 * In production, `warnings` has each setting that is unset. Programs that only pass
 * these rules to the portal warn instead of refusing to start.
 */
export const readShopSettings = (env: Environment): ShopSettings => {
  const values = readEnvironment(env, shopSettings);
  const warnings = unsetInProduction(env).map(({ setting, service: enforcer }) => ({
    setting,
    message: `${setting} is not set for this program, so the portal may offer what the shop refuses. Give every program the value of the ${enforcer} service.`,
  }));
  return {
    orderPlacement: values.ORDER_PLACEMENT,
    fulfilment: values.FULFILMENT,
    cardEntry: values.CARD_ENTRY,
    warnings,
    ...(values.SHOP_NAME !== undefined && { name: values.SHOP_NAME }),
    ...(values.SHOP_ADDRESS !== undefined && { address: linesOf(values.SHOP_ADDRESS).join('\n') }),
  };
};

/** Many files of variables cannot hold a line break, so the two characters `\n` count as one too. */
const linesOf = (text: string): readonly string[] =>
  text
    .split(/\\r\\n|\\n|[\n\v\f\r\u0085\u2028\u2029]/)
    .map((line) => line.trim())
    .filter(Boolean);

export const warnAboutShopSettings = ({ warnings }: ShopSettings, log: Logger): void => {
  for (const { setting, message } of warnings) log.warn({ setting }, message);
};
