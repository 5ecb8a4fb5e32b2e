import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { fromCondaForge, ShellCommand } from '../../src/index.js';
import { deliverOrder, env, shell } from '../support/newcomer.js';
import { Clone } from './clone.js';

/** Places an order, waits for the order core to handle its payment, and prints the spans of the request's trace. */
const tracedApplication = `
import { HttpInstrumentation } from '@opentelemetry/instrumentation-http';
import { NodeSDK } from '@opentelemetry/sdk-node';

const spans = [];
const { promise: handled, resolve } = Promise.withResolvers();
const onEnd = (span) => {
  spans.push(span);
  if (span.name.startsWith('process payment.') && span.attributes['ordermill.service'] === 'order') resolve();
};
const spanProcessors = [{ onStart() {}, onEnd, async forceFlush() {}, async shutdown() {} }];
new NodeSDK({ spanProcessors, instrumentations: [new HttpInstrumentation()] }).start();

const { default: Koa } = await import('koa');
const { orderModule } = await import('@ordermill/order-core');
const { paymentModule } = await import('@ordermill/payment-core');
const { startServices } = await import('@ordermill/service-kit');

const ordermill = await startServices({
  services: [orderModule, paymentModule].map((module) => ({ module, database: process.env.SHOP_DATABASE })),
  env: { DATABASE_LAYOUT: 'shared', PAYMENT_POLICY: 'always', LOG_LEVEL: 'error' },
  authenticate: () => ({ userId: 'ada', roles: [] }),
});
const server = new Koa().use(ordermill.middleware).listen(Number(process.env.PORT), '127.0.0.1');
const order = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"amount":"20.00"}' };
await fetch('http://127.0.0.1:' + process.env.PORT + '/api/orders', order);
await handled;
await ordermill.stop();
server.close();

const { traceId } = spans.find((span) => span.name === 'POST').spanContext();
for (const span of spans) if (span.spanContext().traceId === traceId) console.log(span.name);
`;

const tracedService = `
import { createLogger, serve } from '@ordermill/http-kit';
import { startSpan } from '@ordermill/eventing/internal';

const options = { host: '127.0.0.1', port: Number(process.env.PORT), log: createLogger('warn'), stopping: AbortSignal.abort(), steps: [] };
await serve(options, async () => console.log('traces:', Boolean(startSpan('test', { kind: 'INTERNAL', attributes: {} }))));
`;

describe("The manual's ways to install, on Node 26 with npm 12", function () {
  this.timeout(900_000);
  let clone: Clone;
  let settings: NodeJS.ProcessEnv;

  before(async () => {
    clone = await Clone.create();
    await symlink(clone.folder, clone.path('../ordermill'));
    await clone.run('npm install --prefix ../npm npm@12');
    const PATH = [clone.path('../npm/node_modules/.bin'), fromCondaForge('nodejs=26'), env.PATH].join(delimiter);
    settings = { ...env, PATH, PORT: String(clone.port) };
    expect(await run('node --version; npm --version', clone.folder)).to.match(/^v26\..*\n12\./);
  });
  after(() => clone.remove());

  const run = (command: string, cwd: string) => shell(command, cwd, settings);

  /** A new folder beside the clone. */
  const createFolder = async (name: string): Promise<string> => {
    await mkdir(clone.path(`../${name}`));
    return clone.path(`../${name}`);
  };

  const findCommand = async (page: string, pattern: RegExp): Promise<string> =>
    pattern.exec(await readFile(clone.path(page), 'utf8'))?.[0] ?? expect.fail(`${page} has no command like ${pattern}`);

  const earnVoucher = async (command: string, cwd: string, amount?: string): Promise<void> => {
    const shop = new ShellCommand(command, { cwd, env: settings });
    try {
      await shop.printed('ready on');
      await deliverOrder(clone.url, amount);
    } finally {
      await shop.end('SIGTERM');
    }
  };

  it('run the built-in shop of "Go live"', async () => {
    const folder = await createFolder('built-in');
    await run(await findCommand('docs/guides/shop/go-live.md', /^npm install .*npm pack.*/m), folder);
    await earnVoucher('npx ordermill start', folder);
  });

  it('run the shop in the clone', () => earnVoucher('npm start', clone.folder));

  it('run the minimal project of the README, also after it has added the current OpenTelemetry', async () => {
    await run(await findCommand('README.md', /npm run new -- \.\.\/my-shop[^`]*/), clone.folder);
    const project = clone.path('../my-shop');
    await run('npm install', project);
    await run(await findCommand('docs/guides/operating/monitor-a-system.md', /npm install @opentelemetry[^`]*/), project);
    await earnVoucher('npm ci && npm start', project, '10.00');
  });

  it('add the cores to an application with the current OpenTelemetry, whose trace shows its request and our handlers', async () => {
    const folder = await createFolder('traced');
    await run('npm install @opentelemetry/sdk-node @opentelemetry/instrumentation-http', folder);
    await run(await findCommand('docs/guides/extending/embed-the-order-service.md', /^npm install .*/m), folder);
    await writeFile(join(folder, 'main.mjs'), tracedApplication);
    const url = await createEmptyDatabase();
    const spans = await run(`SHOP_DATABASE='${url}' node main.mjs`, folder);
    expect(spans.split('\n')).to.include.members(['POST', 'process order.created', 'process payment.confirmed']);
  });

  it('give a service its SDK with the command of its warning', async () => {
    const folder = await createFolder('advised');
    await run('npm install $(node ../ordermill/scripts/pack.mjs http-kit)', folder);
    await writeFile(join(folder, 'main.mjs'), tracedService);
    const start = `OTEL_EXPORTER_OTLP_ENDPOINT=${clone.url} node main.mjs 2>&1`;
    const [advice] = /npm install [^"]+/.exec(await run(start, folder)) ?? expect.fail('there was no warning');
    await run(advice, folder);
    expect(await run(start, folder)).to.equal('traces: true');
  });
});
