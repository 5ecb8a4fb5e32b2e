import { readFile } from 'node:fs/promises';
import Router from '@koa/router';
import { freePort } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { defineTypeOrmService, type PrincipalState, TypeOrmUnitOfWork } from '../../src/index.js';
import { failureOf, startHost, stopHosts } from '../support/host.js';

describe('A failing route of an added service', () => {
  let host: Awaited<ReturnType<typeof startHost>>;
  let work: (unitOfWork: TypeOrmUnitOfWork) => Promise<unknown>;

  const answerTo = async (failing: typeof work) => {
    work = failing;
    return JSON.parse((await host.request('/api/labels')).text) as unknown;
  };

  before(async () => {
    const service = defineTypeOrmService({
      name: 'labels',
      adapters: (get) => ({ openRouter: new Router<PrincipalState>().get('/api/labels', () => work(get(TypeOrmUnitOfWork))) }),
    });
    host = await startHost([service]);
  });
  after(stopHosts);

  for (const [name, failing] of Object.entries<typeof work>({
    'a missing file': () => readFile(new URL('missing-label.pdf', import.meta.url)),
    "another server's closed port": async () => fetch(`http://127.0.0.1:${await freePort()}/`),
    'a mistake in SQL': ({ manager }) => manager.query('select from nowhere'),
  }))
    it(`does not blame the database for ${name}`, async () => {
      expect(await answerTo(failing)).to.include({ status: 500, code: 'internal_error' });
      expect(await answerTo((unitOfWork) => unitOfWork.run(() => failing(unitOfWork)))).to.include({ status: 500 });
    });

  it('blames the database for a connection that is lost or refused', async () => {
    const outage = { status: 503, code: 'store_unavailable' };
    const name = new URL(host.services[0]?.database ?? '').pathname.slice(1);
    const server = new pg.Client(testServerUrl());
    await server.connect();
    try {
      await server.query(`alter database "${name}" allow_connections false`);
      // Each of these requests ends a connection of the pool, until it has none left.
      for (let count = 0; count < 15; count += 1)
        expect(await answerTo(({ manager }) => manager.query('select pg_terminate_backend(pg_backend_pid())'))).to.include(
          outage,
        );
      expect(
        await answerTo((unitOfWork) =>
          unitOfWork.run(() => unitOfWork.manager.query('select pg_terminate_backend(pg_backend_pid())')),
        ),
      ).to.include(outage);
    } finally {
      await server.query(`alter database "${name}" allow_connections true`);
      await server.end();
    }
  });
});

describe('A router of an added service', () => {
  afterEach(stopHosts);

  for (const options of [{ host: 'staff.example.com' }, { exclusive: true }])
    it(`stops the start with the option ${Object.keys(options).join()}, which would be ignored`, async () => {
      const service = defineTypeOrmService({ name: 'labels', adapters: () => ({ router: new Router<PrincipalState>(options) }) });
      expect(await failureOf(() => startHost([service]))).to.contain('remove the options host and exclusive from router');
    });
});
