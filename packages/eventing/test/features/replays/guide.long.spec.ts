import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { Services } from '../../support/services.js';

const guide = await readFile(new URL('../../../../../../docs/guides/library/replay-events.md', import.meta.url), 'utf8');
const [publisher, ...steps] = [...guide.matchAll(/^```js\n([^]*?)^```$/gm)].map(([, code]) => code);
const command = /^npx @ordermill\/eventing (.*) \S+$/m.exec(guide)?.[1]?.split(' ') ?? [];

describe('guide to replays', () => {
  const closing: (() => unknown)[] = [];
  after(async () => {
    for (const close of closing) await close();
  });

  it('fills a new consumer, reads an old schema, and replays from the command line', async function () {
    const services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    closing.unshift(() => services.close());
    await services.pool.query(/^create table .*/m.exec(guide)?.[0] ?? '');
    const env = { DATABASE_URL: services.url };
    // The event has left before a consumer exists, and the first consumer finishes before it is replaced.
    const code = [publisher, ...steps].join('\nawait catalog.idle();\n');
    const program = spawn(process.execPath, ['--input-type=module', '--eval', code], {
      cwd: new URL('.', import.meta.url),
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    closing.unshift(() => program.kill('SIGKILL'));
    let output = '';
    program.stdout.on('data', (chunk) => (output += String(chunk)));
    await until(() => output.split('\n').length > 2);
    expect(output).to.equal([...guide.matchAll(/console\.log.* \/\/ (.*\n)/g)].map(([, line]) => line).join(''));
    expect((await services.pool.query('select name from search_index')).rows).to.deep.equal([{ name: 'Green tea' }]);

    const run = async (...args: readonly string[]): Promise<string> => {
      const cli = startProgram(fileURLToPath(new URL('../../../src/cli.js', import.meta.url)), env, args);
      return `${await cli.exited} ${cli.stdout()}${cli.stderr()}`;
    };
    await services.pool.query(`insert into eventing.deleted_events values ('inbox:search.index', '2021-01-01Z')`);
    expect(await run(...command, '2020-01-01')).to.match(/^1 since: the inbox of search.index has forgotten events up to 2021/);
    expect(await run(...command, '2020-01-01', '--force')).to.match(
      /^0 [^]*catalog: sent 1 event to search.index, the oldest from/,
    );
    expect(await run('republish', '--type', 'product.saved', '--since', '2020-01-01')).to.match(/^1 --to and --type belong/);

    program.kill('SIGKILL');
    await new Promise((resolve) => program.once('exit', resolve));
    await services.pool.query('delete from eventing.instances');
    const waiting = await run(...command, '2020-01-01', '--force');
    expect(waiting).to.match(/^0 [^]*it begins when an instance of catalog starts/);
    const id = /replay (\S+)/.exec(waiting)?.[1] ?? '';
    expect(await run('replays', 'stop', id)).to.equal('0 Stopped the replay to search.index after 0 of 1 event.\n');
    expect(await run('replays')).to.match(new RegExp(`${id}.*"cancelled"`));
  });
});
