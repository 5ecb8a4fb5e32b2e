import type { Database } from '@ordermill/eventing/event-sourcing';
import { createApp, createLogger, HttpServer } from '@ordermill/http-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { linkRoutes } from '../../src/service/health.js';

describe('The check of the links of a new instance', () => {
  afterEach(() => sinon.restore());

  const readCodes = async (attachesAfterMs: number): Promise<readonly string[]> => {
    let now = 0;
    sinon.stub(performance, 'now').callsFake(() => now);
    const database = { query: sinon.fake.resolves([]), hasPendingMigrations: sinon.fake.resolves(false) } as unknown as Database;
    const links = linkRoutes('order', database, { stopping: new AbortController().signal }, () => {
      now += 2_000;
      return Promise.resolve({ attached: now >= attachesAfterMs, problems: [] });
    });
    const ready = () => Promise.resolve({ ok: true, checks: {} });
    const server = new HttpServer(createApp({ service: 'order', log: createLogger('silent'), ready, middleware: [links] }));
    try {
      const answer = await fetch(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}/health/links`);
      return ((await answer.json()) as { problems: { code: string }[] }).problems.map(({ code }) => code);
    } finally {
      await server.drain(0);
    }
  };

  it('waits while the instance attaches to its queues', async () => expect(await readCodes(4_000)).to.deep.equal([]));

  it('reports an instance that does not attach', async () =>
    expect(await readCodes(Infinity)).to.deep.equal(['consumer_detached']));
});
