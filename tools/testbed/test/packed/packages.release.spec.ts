import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { freePorts, startProgram, temporaryDirectory } from '../../src/index.js';
import { consolePackages, Project } from './project.js';
import { sharedBroker } from './support.js';

/** Creates a database on the test server. Returns its URL. */
const newDatabase = async (sql: string): Promise<string> => {
  const url = await createEmptyDatabase();
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  await client.query(sql);
  await client.end();
  return url;
};

// The suites install more and more packages into one project, so they must stay in the order from the smallest to the largest.
describe('the published packages, installed outside of the repository', () => {
  let cwd: string;
  let project: Project;

  before(async () => {
    cwd = await temporaryDirectory('ordermill-packed-');
    project = new Project(cwd);
    await project.write('package.json', {});
  });
  after(() => rm(cwd, { recursive: true }));

  describe('@ordermill/operations', () => {
    const cores = ['order-core', 'payment-core', 'voucher-core', 'event-store-core'];
    before(() => project.install(...consolePackages, ...cores, 'operations', 'service-kit'));

    it('opens the console with its pages, in at most 56 MB beside the SDK of Stripe, of which at most 9 MB are ours', async () => {
      // It comes with payment-core, and the console does not load it.
      const stripe = await project.sizeOf('node_modules/stripe');
      expect((await project.sizeOf('node_modules')) - stripe).to.be.below(56_000_000);
      expect(await project.sizeOf('node_modules/@ordermill')).to.be.below(9_000_000);

      const database = await newDatabase(await project.run('npx', '@ordermill/eventing', 'sql'));
      const [rabbitmq, [port]] = await Promise.all([sharedBroker(), freePorts(1)]);
      const options = ['--database', `packed=${database}`, '--broker', rabbitmq.url, '--port', String(port)];
      const { child, exited, says } = startProgram(join(cwd, 'node_modules/.bin/ordermill-operations'), {}, options);
      try {
        await says(/is open on/);
        const get = async (path: string) => (await fetch(`http://localhost:${port}${path}`)).text();
        expect(await get('/')).to.contain('<div id="root">');
        expect(JSON.parse(await get('/api/ops/relay'))).to.have.nested.property('data[0].service', 'packed');
        expect(JSON.parse(await get('/api/ops/queues'))).to.deep.equal({ data: [], unavailable: [] });
      } finally {
        child.kill();
        await exited;
      }
    });
  });

  describe('all together', () => {
    before(async () => {
      await project.installAll();
      await project.writeSources();
    });

    it('give require and import the same types with --module commonjs', () =>
      project.runMixedModules('commonjs --moduleResolution node10 --ignoreDeprecations 6.0'));

    it('type-check with TypeScript 6', () => project.compile(6, '--noEmit'));
  });
});
