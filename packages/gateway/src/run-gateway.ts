import { createLogger, type Environment, readEnvironment, serve, shopSettings } from '@ordermill/service-kit';
import {
  authSettings,
  checkEnvironment,
  runProgram,
  shopDatabaseSettings,
  unlessStopping,
  warnAboutProvider,
  warnAboutStaticTokens,
} from '@ordermill/service-kit/internal';
import { createAccessControl, type RunningAccessControl } from './access-control.js';
import { gatewaySchema } from './database.js';
import { createGateway } from './gateway.js';
import {
  accessSettings,
  extraServiceSettings,
  gatewaySettings,
  type UpstreamName,
  upstreamSettings,
  urlSettingsOf,
} from './settings.js';
import { createHttpUpstream, type Upstream } from './upstream.js';

/** Runs the gateway in its own process, configured by the environment. Never resolves: the process exits. */
export const runGateway = (): Promise<never> => runProgram(gatewaySchema, run);

const run = async (env: Environment, stopping: AbortSignal): Promise<void> => {
  const { EXTRA_SERVICES: extraNames } = readEnvironment(env, extraServiceSettings);
  const extraUrlSettings = urlSettingsOf(extraNames);
  checkEnvironment(env, [
    gatewaySettings,
    shopDatabaseSettings,
    upstreamSettings,
    extraUrlSettings,
    authSettings,
    accessSettings,
    shopSettings,
  ]);
  const { HOST: host, PORT: port, LOG_LEVEL, DATABASE_URL } = readEnvironment(env, gatewaySettings);
  const log = createLogger(LOG_LEVEL, { service: 'gateway' });
  const auth = readEnvironment(env, authSettings);
  warnAboutStaticTokens(auth, log);
  warnAboutProvider(auth, log, stopping);
  const upstreamsOf = (settings: typeof upstreamSettings): Record<string, Upstream> =>
    Object.fromEntries(readEnvironment(env, settings).map(([name, urls]) => [name, createHttpUpstream({ name, urls, log })]));
  const upstreams = upstreamsOf(upstreamSettings) as Record<UpstreamName, Upstream>;
  const extraUpstreams = upstreamsOf(extraUrlSettings);
  let accessControl: RunningAccessControl | undefined;
  await serve({ host, port, log, stopping, steps: [['sessions', () => accessControl?.close()]] }, (answerWith) => {
    accessControl = createAccessControl({ env, databaseUrl: DATABASE_URL, log, stopping });
    answerWith(
      createGateway({ upstreams, extraUpstreams, paymentGateway: env['PAYMENT_GATEWAY'], log, stopping, accessControl }),
    );
    return unlessStopping(accessControl.connected, stopping);
  });
};
