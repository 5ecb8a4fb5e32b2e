import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { tarballOf } from './support.js';

/** Prints the data of an event and of a timer, after the CloudEvents SDK has checked both. */
const service = `
const { createEventing } = require('@ordermill/eventing');
const { fromPg } = require('@ordermill/eventing/pg');
const { CloudEvent } = require('cloudevents');
const pg = require('pg');

module.exports = async () => {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  const database = fromPg(pool);
  const eventing = createEventing({ service: 'loaded', database });
  const handled = ['crate packed', 'crate due'].map((type) => new Promise((resolve) => eventing.on(type, resolve)));
  await eventing.start();
  await database.transaction(async (tx) => {
    await eventing.publish(tx, { type: 'crate packed', subject: 'c', data: { from: 'event' } });
    await eventing.schedule(tx, { key: 'c', at: new Date(), type: 'crate due', subject: 'c', data: { from: 'timer' } });
  });
  const events = await Promise.all(handled);
  await eventing.stop();
  await pool.end();
  process.stdout.write(events.map((event) => new CloudEvent(event).data.from).join(' and '));
};`;

const files = {
  'package.json': '{}',
  'service.js': service,
  'service.test.js': `test('runs', require('./service.js'), 120000);`,
  'main.mjs': `
    import { PermanentError } from '@ordermill/eventing';
    import required from './required.js';
    import run from './service.js';
    if (required.PermanentError !== PermanentError) throw new Error('import and require load two copies');
    run();`,
  'required.js': `exports.PermanentError = require('@ordermill/eventing').PermanentError;`,
};

// amqplib and pg need `require`, which esbuild does not define in an ES module.
const banner = `--banner:js="const require = (await import('node:module')).createRequire(import.meta.url);"`;

/** Bundles run outside the project, where they find no packages. */
const commands = {
  Node: 'node main.mjs',
  'Jest with CommonJS and no settings': 'npx jest --runInBand',
  'a CommonJS bundle of esbuild': 'npx esbuild main.mjs --bundle --minify --platform=node --outfile=../a.cjs && node ../a.cjs',
  'an ES bundle of esbuild': `npx esbuild main.mjs --bundle --platform=node --format=esm ${banner} --outfile=../b.mjs && node ../b.mjs`,
  'a bundle of webpack': 'npx webpack ./main.mjs --target node --mode none --stats errors-only -o .. && node ../main.js',
};

describe('The packed library', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  let directory: string;
  let env: NodeJS.ProcessEnv;

  const run = async (command: string): Promise<string> =>
    (await promisify(execFile)('sh', ['-c', command], { cwd: join(directory, 'project'), env })).stdout;

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ordermill-loaders-'));
    env = { ...process.env, DATABASE_URL: await createEmptyDatabase() };
    await mkdir(join(directory, 'project'));
    for (const [name, text] of Object.entries(files)) await writeFile(join(directory, 'project', name), text);
    const others = 'pg cloudevents@10 jest@30 esbuild@0.28 webpack@5 webpack-cli@6';
    await run(`npm install --no-audit --no-fund --prefer-offline ${await tarballOf('eventing')} ${others}`);
  });
  after(() => rm(directory, { recursive: true, force: true }));

  for (const [loader, command] of Object.entries(commands))
    it(`hands over valid CloudEvents in ${loader}`, async () => {
      expect(await run(command)).to.equal('event and timer');
    });

  it('names a missing package for each entry that needs one', async () => {
    const needs = { kysely: /'kysely'/, drizzle: /'drizzle-orm'/, 'event-sourcing': /'(@ordermill\/kernel|typeorm)'/ };
    for (const [entry, name] of Object.entries(needs))
      expect(await run(`node --eval "import('@ordermill/eventing/${entry}').catch(console.log)"`)).to.match(name);
  });
});
