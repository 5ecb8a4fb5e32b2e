import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { eventually, freePorts, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';

const program = fileURLToPath(new URL('support/embedding-program.js', import.meta.url));
const root = new URL('../../../../', import.meta.url);

/** A new database in which the host application has a table `orders` of its own, and a schema for the service. */
const createDatabase = async (): Promise<string> => {
  const url = new URL(testServerUrl());
  const name = `test_${randomUUID().replaceAll('-', '')}`;
  const run = async (...statements: string[]): Promise<void> => {
    const client = new pg.Client({ connectionString: url.href });
    await client.connect();
    for (const text of statements) await client.query(text);
    await client.end();
  };
  await run(`create database ${name}`);
  url.pathname = `/${name}`;
  await run('create table orders (number integer)', 'create schema ordermill');
  url.searchParams.set('options', '-csearch_path=ordermill');
  return url.href;
};

describe('The order service in a Koa application', () => {
  it('is the program in its guide', async () => {
    const guide = await readFile(new URL('docs/guides/extending/embed-the-order-service.md', root), 'utf8');
    const source = new URL('packages/standalone/test/support/embedding-program.ts', root);
    expect(/```ts\n(.*?)```/s.exec(guide)?.[1]).to.equal(await readFile(source, 'utf8'));
  });

  it("delivers an order behind the application's own body parser and authentication", async () => {
    const [port] = await freePorts(1);
    const { child, exited, stderr } = startProgram(program, {
      PORT: String(port),
      SHOP_DATABASE: await createDatabase(),
      PAYMENT_DATABASE: await createDatabase(),
      PAYMENT_POLICY: 'always',
      DISPATCH_DELAY_MS: '10',
      DELIVERY_DELAY_MS: '10',
    });
    const call = async (path: string, user: string, body?: object) => {
      const headers = { 'X-Forwarded-User': user, 'Content-Type': 'application/json' };
      const options = body ? { method: 'POST', body: JSON.stringify(body) } : {};
      const answer = await fetch(`http://127.0.0.1:${port}${path}`, { headers, ...options });
      return { status: answer.status, body: (await answer.json().catch(() => ({}))) as Readonly<Record<string, unknown>> };
    };
    await eventually(() => call('/', ''));

    expect((await call('/api/orders', '', { amount: '207.00' })).status).to.equal(401);
    const placed = await call('/api/orders', 'ann', { amount: '207.00' });
    expect(placed).to.deep.include({ status: 201 }).and.to.have.nested.property('body.userId', 'ann');
    const path = `/api/orders/${String(placed.body['id'])}`;
    await until(
      () => call(path, 'ann'),
      ({ body }) => body['status'] === 'delivered',
    );
    expect((await call(path, 'bob')).status).to.equal(404);
    const ownPath = `/my-order?id=${String(placed.body['id'])}`;
    expect((await call(ownPath, 'ann')).status).to.equal(200);
    expect(await call(ownPath, 'bob')).to.deep.equal(await call(path, 'bob'));
    expect(await call(ownPath, '')).to.nested.include({ status: 401, 'body.code': 'unauthenticated' });
    expect((await call('/of-the-application', 'ann')).status).to.equal(404);
    child.kill('SIGTERM');
    expect([await exited, stderr()]).to.deep.equal([0, '']);
  });
});
