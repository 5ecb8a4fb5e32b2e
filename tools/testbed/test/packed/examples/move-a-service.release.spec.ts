import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { ShellCommand, skipWithoutRabbitmq } from '../../../src/index.js';
import { sharedBroker, tarballOf } from '../support.js';

const guide = await readFile(new URL('../../../../../../docs/guides/library/move-a-service.md', import.meta.url), 'utf8');

describe('guide to moving a service', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  const closing: (() => Promise<void>)[] = [];
  let cwd: string;
  let env: { readonly DATABASE_URL: string; readonly AMQP_URL: string };

  const run = (command: string): Promise<void> => new ShellCommand(command, { cwd, env }).succeeded();
  const start = async (command: string): Promise<ShellCommand> => {
    expect(guide).to.include(`\`${command}\``);
    const program = new ShellCommand(`exec ${command}`, { cwd, env });
    closing.unshift(() => program.end('SIGKILL'));
    await program.printed('Ready');
    return program;
  };

  before(async function () {
    skipWithoutRabbitmq(this);
    cwd = await mkdtemp(join(tmpdir(), 'ordermill-move-'));
    closing.unshift(() => rm(cwd, { recursive: true, force: true }));
    const broker = await sharedBroker();
    env = { DATABASE_URL: await createEmptyDatabase(), AMQP_URL: broker.url };
    await run(`npm init --yes && npm install ${await tarballOf('eventing')}`);
    for (const [, code = '', file] of guide.matchAll(/^```\w+\n((?:\/\/ (\S+)\n)?[^]*?)^```$/gm))
      await (file ? writeFile(join(cwd, file), code) : run(`set -e\n${code}`));
  });
  after(async () => {
    for (const close of closing) await close();
  });

  it('bills each order once, before, during and after the switch, in the old format', async () => {
    const [mail, oldBilling] = await Promise.all([start('node store.mjs mail'), start('node store.mjs billing')]);
    const place = (order: string) => run(`node store.mjs checkout ${order}`);
    const mailed = (order: string) => mail.printed(`Mailed the invoice of ${order}: 207.00`);

    await place('before');
    await mailed('before');
    await oldBilling.end('SIGTERM');
    await place('in-old-queue');
    const billing = await start('node billing.mjs');
    await place('in-both-queues');
    await run('node move.mjs');
    await place('');
    await billing.printed('orderId is missing');
    await place('after');

    const moved = ['in-old-queue', 'in-both-queues', 'after'];
    for (const order of moved) await mailed(order);
    const pool = new pg.Pool({ connectionString: env.DATABASE_URL });
    closing.unshift(() => pool.end());
    const { rows } = await pool.query<{ order_id: string }>('select order_id from invoice');
    expect(rows.map((row) => row.order_id)).to.have.members(moved);
  });
});
