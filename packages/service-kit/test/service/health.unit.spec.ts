import type { Database } from '@ordermill/eventing/event-sourcing';
import { createApp, createLogger, HttpServer } from '@ordermill/http-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { linkRoutes } from '../../src/service/health.js';

describe('The check of the links of a new instance', () => {
  afterEach(() => sinon.restore());

  const check = async (attachesAfterMs: number, askedAfterMs = 0): Promise<readonly (number | string)[]> => {
    let now = 0;
    sinon.stub(performance, 'now').callsFake(() => now);
    const database = { query: sinon.fake.resolves([]), hasPendingMigrations: sinon.fake.resolves(false) } as unknown as Database;
    const links = linkRoutes('order', database, { stopping: new AbortController().signal }, () => {
      now += 2_000;
      return Promise.resolve({ attached: now >= attachesAfterMs, problems: [] });
    });
    now = askedAfterMs;
    const ready = () => Promise.resolve({ ok: true, checks: {} });
    const server = new HttpServer(createApp({ service: 'order', log: createLogger('silent'), ready, middleware: [links] }));
    try {
      const answer = await fetch(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}/health/links`);
      const { problems } = (await answer.json()) as { problems: { code: string }[] };
      return [answer.status, ...problems.map(({ code }) => code)];
    } finally {
      await server.drain(0);
    }
  };

  it('waits while the instance attaches to its queues', async () => expect(await check(4_000)).to.deep.equal([200]));

  it('says that an instance is still starting if it takes longer', async () =>
    expect(await check(20_000)).to.deep.equal([503, 'consumer_detached']));

  it('reports an instance that does not attach', async () =>
    expect(await check(Infinity, 30_000)).to.deep.equal([200, 'consumer_detached']));
});
