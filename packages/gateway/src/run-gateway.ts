import {
  authSettings,
  checkEnvironment,
  createLogger,
  type Environment,
  readEnvironment,
  runProgram,
  serve,
  shopSettings,
  warnAboutStaticTokens,
} from '@ordermill/service-kit';
import { createAccessControl } from './access-control.js';
import { gatewaySchema } from './database.js';
import { createGateway } from './gateway.js';
import {
  accessSettings,
  extraServiceSettings,
  gatewaySettings,
  type UpstreamName,
  upstreamNames,
  upstreamSettings,
} from './settings.js';
import { createHttpUpstream, type Upstream } from './upstream.js';

/** Runs the gateway in its own process, configured by the environment. Never resolves: the process exits. */
export const runGateway = (): Promise<never> => runProgram(gatewaySchema, run);

const run = async (env: Environment, stopping: AbortSignal): Promise<void> => {
  const { EXTRA_SERVICES: extraNames } = readEnvironment(env, extraServiceSettings);
  const urlSettings = upstreamSettings([...upstreamNames, ...extraNames]);
  checkEnvironment(env, [gatewaySettings, urlSettings, authSettings, accessSettings, shopSettings]);
  const { HOST: host, PORT: port, LOG_LEVEL, DATABASE_URL } = readEnvironment(env, gatewaySettings);
  const log = createLogger(LOG_LEVEL, { service: 'gateway' });
  warnAboutStaticTokens(readEnvironment(env, authSettings), log);
  const upstreamsOf = (names: readonly string[]): Record<string, Upstream> =>
    Object.fromEntries(
      readEnvironment(env, upstreamSettings(names)).map(([name, urls]) => [name, createHttpUpstream({ name, urls, log })]),
    );
  const upstreams = upstreamsOf(upstreamNames) as Record<UpstreamName, Upstream>;
  const extraUpstreams = upstreamsOf(extraNames);
  const accessControl = createAccessControl({ env, databaseUrl: DATABASE_URL, log, stopping });
  await serve({ host, port, log, stopping, steps: [['sessions', () => accessControl.close()]] }, (answerWith) => {
    answerWith(
      createGateway({ upstreams, extraUpstreams, paymentGateway: env['PAYMENT_GATEWAY'], log, stopping, accessControl }),
    );
    return Promise.resolve();
  });
};
