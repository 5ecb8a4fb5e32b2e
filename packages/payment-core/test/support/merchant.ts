import { execFile } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  type Environment,
  freePorts,
  mainOf,
  type Program,
  repository,
  ServiceProcess,
  startProgram,
  temporaryDirectory,
} from '@ordermill/testbed';
import pg from 'pg';
import { FakeStripe } from './fake-stripe.js';
import { stripeSettings } from './payment-service.js';

const run = promisify(execFile);
const example = join(repository, 'examples/storefront');

export const buildStorefront = (): Promise<unknown> =>
  run(process.execPath, [join(repository, 'node_modules/typescript-native/bin/tsc'), '-p', example]);

export interface Merchant {
  readonly ordermill: ServiceProcess;
  readonly storefront: Program;
  readonly storefrontUrl: string;
  /** Only in production mode. */
  readonly stripe: FakeStripe | undefined;
  /** Runs a command of the guide. */
  readonly warehouse: (step: 'send' | 'deliver' | 'cancellations' | 'parcels' | 'receive', orderId: string) => Promise<unknown>;
  /** The first column of a query in the database of a service. */
  readonly select: (service: string, text: string) => Promise<readonly string[]>;
}

/** Sets up Ordermill and the example storefront as their guide says, on free ports. Adds what stops them to `ends`. */
export const startMerchant = async (mode: 'development' | 'production', ends: (() => Promise<unknown>)[]): Promise<Merchant> => {
  const directory = await temporaryDirectory('ordermill-storefront-');
  ends.push(() => rm(directory, { recursive: true }));
  await dropShopDatabases(); // an earlier job may have left some
  ends.push(dropShopDatabases);
  const [port = 0, storefrontPort = 0] = await freePorts(2);
  const [ordermillUrl, storefrontUrl] = [`http://localhost:${port}`, `http://localhost:${storefrontPort}`];

  const guide = (await readFile(join(repository, 'docs/guides/shop/connect-a-storefront.md'), 'utf8'))
    .replaceAll('localhost:8000', `localhost:${port}`)
    .replaceAll('localhost:8104', `localhost:${storefrontPort}`)
    .replace('npm run -s ordermill --', `node '${mainOf('cli')}'`); // the tests run on a finished build
  const runBlock = async (word: string, variables: Environment): Promise<Environment> => {
    const block = [...guide.matchAll(/^```sh\n([^]*?)^```$/gm)].find(([code]) => code.includes(word))?.[1];
    if (!block) throw new Error(`The guide has no commands with "${word}"`);
    const script = `{ ${block} } >&2; node -p 'JSON.stringify(process.env)'`;
    return JSON.parse((await run('sh', ['-ec', script], { env: variables })).stdout) as Environment;
  };
  const exported = await runBlock('API_KEYS', { PATH: process.env['PATH'] ?? '' });

  const stripe = mode === 'production' ? await stripeWithTls(directory) : undefined;
  if (stripe) {
    ends.push(() => stripe.close());
    stripe.webhooks.shopUrl = ordermillUrl;
  }
  const settings = stripe
    ? {
        ...stripeSettings(stripe),
        STRIPE_PAYMENT_METHODS: 'card,sepa_debit',
        NODE_ENV: 'production',
        NODE_EXTRA_CA_CERTS: join(directory, 'stripe.pem'),
        PUBLIC_URL: ordermillUrl,
        IDEMPOTENCY_SECRET: 'a'.repeat(64),
        AUTH_MODE: 'oidc',
        OIDC_ISSUER: stripe.url.origin, // API keys need no provider
        OIDC_AUDIENCE: 'shop',
      }
    : { GATEWAY_DELAY_MS: '300' };
  const env = { ...exported, ...settings, DATABASE_URL: urlOf('postgres') };
  const ordermill = new ServiceProcess({ name: 'ordermill', program: mainOf('standalone'), port, env });
  ordermill.start();
  ends.push(() => ordermill.end('SIGKILL'));
  const storefront = await startStorefront({ ...exported, ORDERMILL_URL: ordermillUrl, STOREFRONT_URL: storefrontUrl }, ends);
  await ordermill.ready();

  return {
    ordermill,
    storefront,
    storefrontUrl,
    stripe,
    select: (service, text) => query(`ordermill_${service}`, text),
    warehouse: (step, ORDER) => runBlock(`/${step}`, { ...exported, ORDER }),
  };
};

export const startStorefront = async (env: Environment, ends: (() => Promise<unknown>)[]): Promise<Program> => {
  const storefront = startProgram(join(example, 'dist/main.js'), env);
  ends.push(() => {
    storefront.child.kill();
    return storefront.exited;
  });
  await storefront.says(/storefront ready/);
  return storefront;
};

const urlOf = (database: string): string => new URL(`/${database}`, process.env['TEST_DATABASE_URL']).href;

const query = async (database: string, text: string): Promise<readonly string[]> => {
  const client = new pg.Client(urlOf(database));
  await client.connect();
  try {
    return (await client.query<[string]>({ text, rowMode: 'array' })).rows.map(([value]) => value);
  } finally {
    await client.end();
  }
};

const dropShopDatabases = async (): Promise<void> => {
  const names = await query('postgres', `select datname from pg_database where starts_with(datname, 'ordermill_')`);
  for (const name of names) await query('postgres', `drop database ${pg.escapeIdentifier(name)} with (force)`);
};

/** Production refuses a Stripe without TLS. */
const stripeWithTls = async (cwd: string): Promise<FakeStripe> => {
  const names = '-subj /CN=stand-in -addext subjectAltName=IP:127.0.0.1';
  await run('openssl', `req -x509 -newkey rsa:2048 -nodes ${names} -keyout stripe.key -out stripe.pem`.split(' '), { cwd });
  return FakeStripe.listen({ key: await readFile(join(cwd, 'stripe.key')), cert: await readFile(join(cwd, 'stripe.pem')) });
};
