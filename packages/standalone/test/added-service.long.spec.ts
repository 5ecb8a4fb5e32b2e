import { fileURLToPath } from 'node:url';
import { eventually, startProgram, stopPrograms } from '@ordermill/testbed';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { createConfig, lintFromString } from '@redocly/openapi-core';
import { expect } from 'chai';
import pg from 'pg';

describe('An added service', () => {
  let url: string;
  let pool: pg.Pool;

  before(async () => {
    const DATABASE_URL = await createEmptyDatabase();
    pool = new pg.Pool({ connectionString: DATABASE_URL });
    const program = startProgram(fileURLToPath(new URL('support/loyalty-shop-program.js', import.meta.url)), {
      DATABASE_URL,
      DATABASE_LAYOUT: 'shared',
      PORT: '0',
      AUTH_STATIC_TOKENS: 'admin=root:admin,ada=ada,bob=bob,cy=cy',
      PAYMENT_POLICY: 'always',
      DISPATCH_DELAY_MS: '0',
      DELIVERY_DELAY_MS: '0',
    });
    url = await program.says(/ready on (\S+)/);
  });
  after(() => Promise.all([stopPrograms(), pool.end()]));

  const call = async (method: string, path: string, token?: string, body?: object) => {
    const headers = { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) };
    const response = await fetch(url + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
    const text = await response.text();
    return { status: response.status, text, body: (text.startsWith('{') ? JSON.parse(text) : {}) as Record<string, unknown> };
  };
  const rowsOf = async (text: string) => (await pool.query<Record<string, unknown>>(text)).rows;

  const erase = async (user: string) => {
    // An erasure waits until the last change is two minutes old.
    await pool.query(`update eventing.inbox set handled_at = handled_at - interval '3 minutes';
      update eventing.event_log set appended_at = appended_at - interval '3 minutes';
      update eventing.bindings set since = since - interval '3 minutes';
      update archive set archived_at = archived_at - interval '3 minutes'`);
    return (await call('DELETE', `/api/ops/users/${user}`, 'admin')).body;
  };

  const readValidDocument = async (path: string) => {
    const { text, body } = await call('GET', path);
    const config = await createConfig({ rules: { struct: 'error', 'no-unresolved-refs': 'error' } });
    expect((await lintFromString({ source: text, config })).map(({ message }) => message)).to.deep.equal([]);
    return body;
  };

  it('serves its operations with their access, schemas and statuses', async () => {
    const put = (name: string, token: string, body: object) => call('PUT', `/api/loyalty/tiers/${name}`, token, body);
    expect(await put('gold', 'admin', { name: 'Gold' })).to.deep.include({ status: 200, body: { name: 'gold' } });
    expect(await put('unknown', 'admin', { name: 'Gold' })).to.include({ status: 404 });
    expect(await put('gold', 'admin', { name: 7 })).to.include({ status: 400 });
    expect(await put('gold', 'ada', { name: 'Gold' })).to.include({ status: 403 });
    expect(await call('POST', '/api/loyalty/members')).to.include({ status: 401 });
    const question = { text: 'How?' };
    expect(await call('PATCH', '/api/loyalty/questions', undefined, question)).to.deep.include({ status: 202, body: question });
  });

  it('has its operations in the OpenAPI document, without the promise of a stored response', async () => {
    const document = await readValidDocument('/openapi.json');
    expect(document['tags']).to.deep.include({ name: 'Loyalty' });
    expect(document['paths']).to.nested.include({
      '/api/loyalty/tiers/{name}.put.parameters[0].schema.maxLength': 10,
      '/api/loyalty/tiers/{name}.put.requestBody.content.application/json.schema.required[0]': 'name',
      '/api/loyalty/tiers/{name}.put.description': 'Needs the role `marketing` or `admin`.',
      '/api/loyalty/members.post.parameters.length': 0,
      '/api/loyalty/members.get.parameters[0].name': 'tier',
      '/api/loyalty/questions.patch.security.length': 0,
    });
  });

  it('has its events in the AsyncAPI document and on their page', async () => {
    const document = await readValidDocument('/asyncapi.json');
    expect(document).to.nested.include({
      'components.schemas.loyalty\\.earned.properties.data.properties.points.type': 'integer',
    });
    expect(document['channels']).to.include.keys('loyalty.earned', 'erp.synced');
    expect(document['operations']).to.include.keys('send.loyalty.earned').and.not.to.include.keys('send.erp.synced');
    expect((await call('GET', '/docs/events')).text).to.include('Points &lt;b&gt;were&lt;/b&gt; earned.');
  });

  it("exports and erases a user's rows, and an erasure is not done while that fails", async () => {
    const { id } = (await call('POST', '/api/orders', 'ada', { amount: '20.00' })).body;
    await eventually(async () =>
      expect((await call('GET', `/api/orders/${String(id)}`, 'ada')).body['status']).to.equal('delivered'),
    );
    await eventually(async () =>
      expect((await call('GET', '/api/ops/users/ada', 'admin')).body).to.deep.include({
        loyalty: { orderIds: [id], rows: [{ user_id: 'ada', order_id: id }] },
        uncoveredServices: ['forgetful'],
      }),
    );

    await pool.query(`insert into points values ('broken', null)`);
    await eventually(async () => expect((await erase('ada'))['detail']).to.match(/loyalty has not erased.*the table is broken/));
    expect(await rowsOf(`select from points where user_id = 'ada'`)).to.have.length(1);

    await pool.query(`delete from points where user_id = 'broken'`);
    expect(await erase('ada')).to.deep.equal({ orders: 1, uncoveredServices: ['forgetful'] });
    const [order] = await rowsOf('select user_id from orders');
    expect(order?.['user_id']).to.match(/^erased-/);
    expect(await rowsOf('select user_id from points where order_id is not null')).to.deep.equal([order]);
    expect(await rowsOf('select from eventing.personal_data_requests')).to.deep.equal([]);
  });

  it('erases a user who has no orders', async () => {
    expect(await call('POST', '/api/loyalty/members', 'bob')).to.include({ status: 204 });
    expect((await call('DELETE', '/api/ops/users/bob', 'admin')).body).to.include({ orders: 0 });
    expect(await rowsOf(`select from points where user_id = 'bob'`)).to.deep.equal([]);
  });

  it('blocks an erasure while it is still handling an event of the user', async () => {
    const client = await pool.connect();
    try {
      await client.query('select pg_advisory_lock(7)');
      await call('POST', '/api/orders', 'cy', { amount: '20.00' });
      await eventually(async () => expect((await erase('cy'))['detail']).to.include('"loyalty" has not handled'));
    } finally {
      client.release(true);
    }
    await eventually(async () => expect(await erase('cy')).to.include({ orders: 1 }));
    expect(await rowsOf(`select from points where user_id = 'cy'`)).to.deep.equal([]);
  });

  it('is named by an erasure after the shop has stopped listing it', async () => {
    await pool.query(`insert into eventing.personal_data values ('removed', 'answers')`);
    expect((await erase('bob'))['uncoveredServices']).to.deep.equal(['forgetful', 'removed']);
  });
});
