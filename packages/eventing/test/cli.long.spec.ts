import { fileURLToPath } from 'node:url';
import { startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RefusedEvent } from '../src/core/ports.js';
import { RecordingBus } from './support/recording-bus.js';
import { idsOf, TestLog } from './support/test-log.js';

describe('The command line of eventing', () => {
  let log: TestLog;
  beforeEach(async () => {
    log = await TestLog.create();
  });
  afterEach(() => log.close());

  const run = async (...args: readonly string[]): Promise<string> => {
    const program = startProgram(fileURLToPath(new URL('../src/cli.js', import.meta.url)), { DATABASE_URL: log.url }, args);
    return `${await program.exited} ${program.stdout()}${program.stderr()}`;
  };

  it('lists and discards a refused event', async () => {
    await log.migrate();
    expect(await run('refused')).to.match(/^0 No service has published/);
    await log.append('a-1');
    await log.relayTo(new RecordingBus(() => Promise.reject(new RefusedEvent('forbidden')))).drain();
    expect(await run('refused')).to.match(/^0 shop: .*"a-1".*forbidden/);
    expect(await run('discard', '--service', 'shpo', '--id', 'a-1')).to.match(/^1 .*Its services: shop/);
    expect(await run('discard', '--id', 'a-1')).to.match(/^0 /);
    expect(await run('discard', '--id', 'a-1')).to.match(/^1 No refused event/);
    expect(await log.sql('select action, event_id from eventing.operations')).to.deep.equal([
      { action: 'discard', event_id: 'a-1' },
    ]);
  });

  it('republishes from a checkpoint of schema version 2, once the schema is migrated', async () => {
    await log.createVersion2();
    await log.append('old');
    await log.sql(`update eventing.event_log set appended_at = 'epoch', time = 'epoch'`);
    await log.append('recent');
    await log.sql(`insert into eventing.relays select 'shop', at, at, 0
      from (select format('%1$s:%1$s:', pg_current_xact_id())::pg_snapshot as at) now`);
    const republish = () => run('republish', '--since', new Date(Date.now() - 3_600_000).toISOString());
    expect(await republish()).to.match(/^1 The schema eventing has version 2, .* migrate\n$/);
    await log.migrate();
    expect(await republish()).to.match(/^0 shop: 1 event /);
    const bus = new RecordingBus();
    await log.relayTo(bus).drain();
    expect(idsOf(bus.published)).to.deep.equal(['recent']);
  });

  it('suggests that an empty database may be the wrong one', async () => {
    expect(await run('status')).to.match(/^1 The schema eventing has version 0,.*\n.*check that the URL names/);
    await log.migrate();
    expect(await run('status')).to.match(/^0 The schema eventing has version \d+\.\n$/);
  });

  it('notices a missing function, and restores it', async () => {
    await log.migrate();
    await log.sql('drop function eventing.claim_lanes');
    expect(await run('status')).to.match(/^1 .* it lacks function eventing\.claim_lanes\. .*eventing migrate\n$/);
    expect(await run('migrate')).to.match(/^0 /);
    expect(await run('status')).to.match(/^0 /);
  });

  it('names what a damaged schema lacks, as the relay does', async () => {
    await log.migrate();
    await log.sql(
      'drop table eventing.inbox; drop trigger check_positions on eventing.event_log; alter table eventing.relays drop leader',
    );
    expect(await run('status')).to.include(
      '1 The schema eventing is damaged: it lacks table eventing.inbox, trigger check_positions.',
    );
    log.relayTo(new RecordingBus());
    await until(() => log.errors.length > 0);
    expect(String(log.errors[0])).to.include('The schema eventing is damaged: column "leader"');
    await log.sql('drop table eventing.schema_versions');
    expect(await run('migrate')).to.include('1 The schema eventing is damaged: relation "event_log" already exists');
  });
});
