import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { ShellCommand } from '../../../src/shell-command.js';
import { npmSettings } from '../../support/newcomer.js';
import { tarballOf } from '../support.js';

const guides = ['use-eventing', 'consumers', 'timers-and-schedules', 'test-your-handlers'].map(
  (name) => new URL(`../../../../../../docs/guides/library/${name}.md`, import.meta.url),
);

/** What the snippets of the guide use without saying where it comes from. */
const inService = (snippet: string): string => `
  import { createEventing, PermanentError } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import pg from 'pg';
  import { z } from 'zod';
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  const database = fromPg(pool);
  const eventing = createEventing({ service: 'snippets', database });
  {
    ${snippet}
  }
  await eventing.start();
  await eventing.stop();
  await pool.end();`;

/** Checks the adapter for `typeorm-transactional`: a handler that writes without `tx` and fails once must leave one row. */
const inTransactionalService = (snippet: string): string => `
  import assert from 'node:assert/strict';
  import { createEventing } from '@ordermill/eventing';
  import { fromTypeOrm } from '@ordermill/eventing/typeorm';
  import { DataSource } from 'typeorm';
  import { addTransactionalDataSource, initializeTransactionalContext, runInTransaction, StorageDriver } from 'typeorm-transactional';
  const dataSource = new DataSource({ type: 'postgres', url: process.env.DATABASE_URL });
  ${snippet}
  await dataSource.query('create table booking (invoice text)');
  const eventing = createEventing({ service: 'ledger', database });
  eventing.on('invoice.paid', async (event, tx, { attempt }) => {
    await dataSource.query('insert into booking values ($1)', [event.subject]);
    if (attempt === 1) throw new Error('The first attempt fails');
  });
  await eventing.start();
  await runInTransaction(() => eventing.publish(dataSource.manager, { type: 'invoice.paid', subject: 'A-1', data: {} }));
  await eventing.idle();
  assert.equal((await dataSource.query('select from booking')).length, 1);
  await eventing.stop();
  await dataSource.destroy();`;

describe('guide to eventing', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  let directory: string;
  let env: NodeJS.ProcessEnv;

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ordermill-guide-'));
    env = { ...npmSettings, DATABASE_URL: await createEmptyDatabase() };
  });
  after(() => rm(directory, { recursive: true, force: true }));

  const run = (command: string): Promise<void> => new ShellCommand(command, { cwd: directory, env }).succeeded();

  const runners: Readonly<Record<string, (code: string) => Promise<void>>> = {
    sh: async (code) => {
      // The package comes from this repository, and the others are what the reader has.
      const packed = `${await tarballOf('eventing')} zod typeorm@0.3 typeorm-transactional`;
      for (const command of code.trim().split('\n')) await run(command.replace(/\$\(node \S+pack\.mjs eventing\)/, packed));
    },
    js: async (code) => {
      const file = /^\/\/ (\S+\.mjs)\n/.exec(code)?.[1];
      const wrap = code.includes('runInTransaction') ? inTransactionalService : inService;
      await writeFile(join(directory, file ?? 'snippet.mjs'), file ? code : wrap(code));
      if (!file) await run('node snippet.mjs');
    },
    console: async (code) => {
      for (const session of code.split(/^\$ /m).slice(1)) {
        const [command = '', ...lines] = session.trim().split('\n');
        const program = new ShellCommand(command, { cwd: directory, env });
        for (const line of lines) await program.printed(line);
        await program.end('SIGINT');
      }
    },
  };

  it('has commands and code that work in the order in which they are read', async () => {
    const blocks = [
      ...(await Promise.all(guides.map((guide) => readFile(guide, 'utf8'))))
        .join('\n')
        .matchAll(/^( *)```(\w+)\n([^]*?)^\1```$/gm),
    ];
    expect(blocks).to.have.length.above(5);
    for (const [, indentation = '', language = '', code = ''] of blocks) {
      const runner = runners[language];
      if (!runner) throw new Error(`No test runs code blocks of "${language}"`);
      await runner(code.replaceAll(new RegExp(`^${indentation}`, 'gm'), ''));
    }
  });
});
