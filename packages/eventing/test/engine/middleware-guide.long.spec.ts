import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { countOf, Services } from '../support/services.js';

const guide = await readFile(new URL('../../../../../docs/guides/library/tenants-and-logs.md', import.meta.url), 'utf8');
const codeOf = (language: string): string =>
  [...guide.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\`$`, 'gm'))].map(([, code]) => code).join('\n');

const linesOf = (stream: Readable): readonly string[] => {
  const lines: string[] = [];
  createInterface(stream).on('line', (line) => lines.push(line));
  return lines;
};

describe('guide to tenants and logs', () => {
  const closing: (() => unknown)[] = [];
  after(async () => {
    for (const close of closing) await close();
  });

  it('writes each row as its tenant, logs attempts, and reports the event without a tenant', async function () {
    const services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    const { pool, namespace: role } = services;
    closing.unshift(() => services.close());
    await pool.query(`create role ${role} login password 'secret'; grant create on database ${services.namespace} to ${role};
                      grant create on schema public to ${role}`);
    closing.unshift(() => pool.query(`drop owned by ${role} cascade; drop role ${role}`));
    const url = Object.assign(new URL(services.url), { username: role, password: 'secret' }).href;
    const owner = new pg.Client(url);
    await owner.connect();
    closing.unshift(() => owner.end());
    await owner.query(codeOf('sql'));
    const program = spawn(process.execPath, ['--input-type=module', '--eval', codeOf('js')], {
      cwd: new URL('.', import.meta.url),
      env: { DATABASE_URL: url },
    });
    const exited = once(program, 'exit');
    closing.unshift(() => (program.kill('SIGKILL'), exited));
    const [logs, errors] = [linesOf(program.stdout), linesOf(program.stderr)];
    const entries = async (client: pg.Pool | pg.Client): Promise<string[]> =>
      (await client.query<{ line: string }>(`select tenant || ' ' || text as line from entry`)).rows.map(({ line }) => line);
    const reminders = (): readonly string[] => logs.filter((line) => line.includes('reminder'));
    const reports = (): readonly string[] => errors.filter((line) => line.includes('has no tenant'));
    await until(async () => {
      expect(program.exitCode, errors.join('\n')).to.equal(null);
      return (await entries(pool)).length >= 6 && reports().length >= 2 && reminders().length >= 2;
    });
    await until(async () => (await countOf(services, 'dead_letters')) === 2);

    const of = (tenant: string, id: string) => ['created', 'reported', 'reminded'].map((what) => `${tenant} ${what} ${id}`);
    expect(await entries(pool)).to.have.members([...of('north', 'invoice-1'), ...of('south', 'invoice-2')]);
    expect(await entries(owner)).to.deep.equal([]);
    await owner.query(`set app.tenant = 'south'`);
    expect(await entries(owner)).to.have.members(of('south', 'invoice-2'));
    expect(logs).to.include(JSON.stringify({ message: 'begins', consumer: 'billing', ids: ['invoice-1'], attempt: 1 }));
    expect(reminders().join()).to.include('"sends a reminder for north","consumer":"billing.mail"');
    const contexts = reports().map((line) => ({ ...(JSON.parse(line) as object), error: undefined }));
    expect(contexts).to.deep.include({
      part: 'handler',
      consumer: 'billing',
      attempt: 1,
      event: { id: 'invoice-3', type: 'invoice.created', source: '/billing', subject: 'invoice-3' },
      error: undefined,
    });
  });
});
