import { randomBytes } from 'node:crypto';
import { readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort, startProgram, temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { atEnd, cleanUp } from '../support/clean-up.js';
import { type Client, clientOf } from '../support/client.js';
import { sharedPostgres, startStandalone, tokens } from '../support/system.js';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const address = { name: 'Ada', line1: '1 Mill Lane', city: 'Leeds', country: 'GB' };

/** Prints what it buys and voids. While it makes a label for York, an admin moves the order to Hull. */
const fakeCarrier = `
export const buyLabel = async ({ key, address }: { key: string; address: { city: string } }) => {
  if (address.city === 'York')
    await fetch(process.env.ORDERMILL_URL + '/api/orders/' + key.slice(0, 36) + '/address', {
      method: 'POST',
      headers: { Authorization: 'Bearer ${tokens.admin}', 'Content-Type': 'application/json' },
      body: '${JSON.stringify({ ...address, city: 'Hull' })}',
    });
  console.log('bought', address.city);
  return { trackingNumber: address.city };
};
export const voidLabel = async (trackingNumber: string) => console.log('voided', trackingNumber);`;

const runTool = async (file: string, args: readonly string[]): Promise<void> => {
  const tool = startProgram(join(root, 'node_modules', file), {}, args);
  expect(await tool.exited, tool.stdout() + tool.stderr()).to.equal(0);
};

/** Compiles the guide's code against the types of this shop, and returns the program. */
const compileGuide = async (shopUrl: string): Promise<string> => {
  const guide = await readFile(join(root, 'docs/guides/extending/connect-a-carrier.md'), 'utf8');
  const [sendOrder = '', main = ''] = [...guide.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code);
  const folder = await temporaryDirectory('ordermill-carrier-');
  atEnd(() => rm(folder, { recursive: true }));
  await symlink(join(root, 'node_modules'), join(folder, 'node_modules'));
  const compilerOptions = { strict: true, module: 'nodenext', lib: ['es2023'], types: ['node'], skipLibCheck: true };
  const files = {
    'package.json': '{"type":"module"}',
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'carrier.ts': fakeCarrier,
    'send-order.ts': sendOrder,
    'main.ts': main,
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
  const output = ['--default-non-nullable=false', '--output', join(folder, 'ordermill.d.ts')];
  await runTool('openapi-typescript/bin/cli.js', [`${shopUrl}/openapi.json`, ...output]);
  await runTool('typescript-native/bin/tsc', ['--project', folder]);
  return join(folder, 'main.js');
};

describe('The carrier service of the guide', () => {
  let admin: Client;
  let carrier: ReturnType<typeof startProgram>;

  const post = async (path: string, body: object = {}): Promise<void> => {
    const answer = await admin.call(path, { method: 'POST', body: JSON.stringify(body) });
    expect(answer.status, await answer.text()).to.equal(200);
  };
  const place = async (city: string, paymentMode = 'auto'): Promise<string> =>
    (await admin.place({ items: [{ name: 'Mug', price: '10.00' }], shippingAddress: { ...address, city }, paymentMode })).id;
  const trackingNumberOf = async (id: string) => (await admin.reaching(id, new Set(['sent']))).shipment?.trackingNumber;

  before(async () => {
    const PORT = String(await freePort());
    const WEBHOOK_SECRET = `whsec_${randomBytes(32).toString('base64')}`;
    const { url } = await startStandalone({
      DATABASE_URL: await sharedPostgres(),
      AUTH_STATIC_TOKENS: `${tokens.admin}=admin:admin,packing=carrier:warehouse`,
      FULFILMENT: 'manual',
      PAYMENT_POLICY: 'always',
      WEBHOOK_URL: `http://127.0.0.1:${PORT}/webhooks`,
      WEBHOOK_SECRET,
    });
    admin = clientOf(url, tokens.admin);
    carrier = startProgram(await compileGuide(url), { PORT, WEBHOOK_SECRET, ORDERMILL_URL: url, WAREHOUSE_KEY: 'packing' });
    await carrier.says(/carrier ready/);
  });
  after(cleanUp);

  it('buys no label for a held order until it is released', async () => {
    const id = await place('Bath', 'manual');
    await post(`/api/orders/${id}/hold`);
    await post(`/api/payments/${id}/confirm`, { reference: 'transfer' });
    await admin.reaching(id, new Set(['confirmed']));
    expect(await trackingNumberOf(await place('Leeds'))).to.equal('Leeds');
    await post(`/api/orders/${id}/address`, { ...address, city: 'Ely' });
    await post(`/api/orders/${id}/release`);
    expect(await trackingNumberOf(id)).to.equal('Ely');
    await carrier.says(/bought Ely/);
    expect(carrier.stdout().match(/bought .*/g)).to.deep.equal(['bought Leeds', 'bought Ely']);
  });

  it('voids the label of an order that has changed meanwhile, and buys another', async () => {
    expect(await trackingNumberOf(await place('York'))).to.equal('Hull');
    await carrier.says(/bought York\nvoided York\nbought Hull/);
  });
});
