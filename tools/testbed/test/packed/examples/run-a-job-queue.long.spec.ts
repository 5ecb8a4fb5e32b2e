import { exec } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { freePort, ShellCommand, until } from '../../../src/index.js';
import { npmSettings } from '../../support/newcomer.js';
import { installedExample } from '../support.js';

const guide = await readFile(new URL('../../../../../../docs/guides/library/run-a-job-queue.md', import.meta.url), 'utf8');
const blocksOf = (language: string): readonly string[] =>
  [...guide.matchAll(/^```(\w+)\n([^]*?)^```$/gm)].filter((block) => block[1] === language).map(([, , code = '']) => code);

describe('guide to a job queue', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  const programs: ShellCommand[] = [];
  let cwd: string;
  let env: NodeJS.ProcessEnv;
  let pool: pg.Pool | undefined;

  const start = (command: string, text: string): Promise<void> => {
    expect(guide).to.include(`\`${command}\``);
    const program = new ShellCommand(`exec ${command}`, { cwd, env });
    programs.push(program);
    return program.printed(text);
  };
  const outputOf = async (command: string): Promise<string> =>
    (await promisify(exec)(command.replaceAll('localhost:8105', `127.0.0.1:${env['PORT']}`), { cwd, env })).stdout;

  before(async () => {
    cwd = await installedExample('converter');
    env = {
      ...process.env,
      ...npmSettings,
      DATABASE_URL: await createEmptyDatabase(),
      PORT: `${await freePort()}`,
    };
    pool = new pg.Pool({ connectionString: env['DATABASE_URL'] });
    await new ShellCommand('npm run build', { cwd }).succeeded();
  });
  after(async () => {
    await Promise.all(programs.map((program) => program.end('SIGKILL')));
    await pool?.end();
  });

  it("quotes the example's code", async () => {
    const sources = await Promise.all(['worker', 'documents'].map((name) => readFile(join(cwd, `src/${name}.ts`), 'utf8')));
    const compact = (code: string): string => code.replaceAll(/[\s;]/g, '');
    expect(blocksOf('ts')).to.not.deep.equal([]);
    for (const code of blocksOf('ts')) expect(compact(sources.join(''))).to.include(compact(code));
  });

  it('prints what the guide shows, and leaves nothing of the erased tenant', async () => {
    await Promise.all([
      start('node dist/web.js', 'listens on'),
      start('node dist/worker.js', 'has started'),
      start('node dist/worker.js', 'has started'),
    ]);
    for (const step of blocksOf('console').join('').split(/^\$ /m).slice(1)) {
      const [command = '', ...lines] = step.split('\n');
      const expected = lines.join('\n');
      // Books outlast the test, so every state that the guide shows stays until the next command, and a GET can wait for it.
      if (command.includes('curl localhost'))
        await until(
          () => outputOf(command),
          (output) => output === expected,
          { goal: `${command} prints ${expected}` },
        );
      else expect(await outputOf(command), command).to.equal(expected);
    }

    const stored = await pool?.query<{ tenant: string }>(
      `select metadata -> 'extensions' ->> 'tenant' as tenant from eventing.event_log
       union select group_key from eventing.jobs where group_key is not null
       union select extensions ->> 'tenant' from eventing.job_results where extensions is not null`,
    );
    expect(stored?.rows.map(({ tenant }) => tenant)).to.have.members(['globex', 'initech', 'umbrella']);
  });
});
