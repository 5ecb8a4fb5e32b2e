import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { apiKeyPrefix } from '@ordermill/contracts';
import { cleanEnvironment, type Environment, ExplainedError, runProcess } from '@ordermill/service-kit';
import { chooseModules } from '../services.js';
import { print, runUntil } from '../standalone.js';
import { ApiClient } from './api-client.js';
import { DemoBank } from './bank.js';
import { DemoFolder } from './folder.js';
import { addSamples } from './samples.js';

/** Runs a shop with sample orders, in a data folder of its own. Never resolves: the process exits. */
export const runDemo = (): Promise<never> =>
  runProcess((stopping) => {
    const given = cleanEnvironment(process.env);
    refuseRealShop(given);
    const folder = new DemoFolder(join(given['DATA_DIR'] ?? '.data', 'demo'));
    // Only this process knows the key. The samples need it, because only a storefront opens payment pages for other customers.
    const storefrontKey = `${apiKeyPrefix}${randomBytes(32).toString('base64url')}`;
    const env = buildEnvironment(given, folder, storefrontKey);
    const bank = new DemoBank();
    let needsSamples = false;
    return runUntil(stopping, env, chooseModules(env, [bank.paymentModule]), {
      beforeServices: async (databaseUrl) => {
        needsSamples = await folder.prepare(databaseUrl);
      },
      beforeRequests: async (gateway, signal) => {
        if (needsSamples) {
          print('adding the sample orders');
          await withPrivateServer(gateway, (url) => {
            const clientWith = (token: string): ApiClient => new ApiClient(url, token, signal);
            const staff = { admin: clientWith(accounts.admin.token), packer: clientWith(accounts.packer.token) };
            return addSamples({ ...staff, storefront: clientWith(storefrontKey), bank });
          });
          await folder.markComplete();
        }
        print(`runs a demo: sign in as admin, packer or demo. To start afresh, stop it and delete ${folder.path}`);
      },
    });
  });

/** Sample orders must never reach real data, real consumers or real money. */
const refuseRealShop = (env: Environment): void => {
  const { NODE_ENV, PAYMENT_GATEWAY = 'simulated' } = env;
  const causes = ['DATABASE_URL', 'AMQP_URL'].filter((name) => env[name] !== undefined);
  if (PAYMENT_GATEWAY !== 'simulated') causes.push(`PAYMENT_GATEWAY=${PAYMENT_GATEWAY}`);
  if (NODE_ENV === 'production') causes.push('NODE_ENV=production');
  if (causes.length > 0)
    throw new ExplainedError(
      `--demo adds sample orders, so it does not run with the settings of a real shop. Unset ${causes.join(' and ')}, or leave out --demo`,
    );
};

const accounts = {
  demo: { token: 'thisisajwttoken', user: 'demo' },
  admin: { token: 'thisisanadmintoken', user: 'admin:admin' },
  packer: { token: 'thisisapackertoken', user: 'packer:warehouse' },
} as const;

/** The samples reach their states only with these values. */
const fixedSettings: Readonly<Record<string, string | undefined>> = {
  AUTH_MODE: 'static',
  FULFILMENT: 'manual',
  GATEWAY_FAILURE_RATE: '0',
  ORDER_APPROVALS: undefined,
};

const buildEnvironment = (given: Environment, folder: DemoFolder, storefrontKey: string): Environment => {
  for (const [name, value] of Object.entries(fixedSettings))
    if (given[name] !== undefined && given[name] !== value) print(`ignores ${name} in the demo`);
  const digest = createHash('sha256').update(storefrontKey).digest('hex');
  return cleanEnvironment({
    SHOP_NAME: 'Example Tea Shop',
    SHOP_ADDRESS: '1 Market Street, Leeds',
    ...given,
    ...fixedSettings,
    DATA_DIR: folder.path,
    AUTH_STATIC_TOKENS: withDemoAccounts(given['AUTH_STATIC_TOKENS']),
    API_KEYS: `${given['API_KEYS'] ?? ''},storefront:storefront:${digest}`,
  });
};

/** Keeps the user's own tokens, because their command line and scripts use them. */
const withDemoAccounts = (tokens: string | undefined): string => {
  const own = tokens?.split(',').map((entry) => entry.trim()) ?? [];
  const ofDemo = Object.values(accounts);
  const others = own.filter((entry) => !ofDemo.some(({ token }) => entry.startsWith(`${token}=`)));
  return [...ofDemo.map(({ token, user }) => `${token}=${user}`), ...others].join(',');
};

/** The samples use a port of their own, so that nobody sees or changes a demo that is only half built. */
const withPrivateServer = async (listener: RequestListener, work: (url: string) => Promise<void>): Promise<void> => {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    await work(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.close();
    server.closeAllConnections();
  }
};
