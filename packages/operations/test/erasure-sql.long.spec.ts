import { randomUUID } from 'node:crypto';
import { ServiceDatabase } from '@ordermill/console/internal';
import { eventStoreModule } from '@ordermill/event-store-core';
import { eraseEvents } from '@ordermill/event-store-core/operations';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { paymentModule } from '@ordermill/payment-core';
import { paymentData } from '@ordermill/payment-core/operations';
import { expect } from 'chai';
import { eraseIn } from '../src/shop/erasure-sql.js';

/** Text columns with one of these names hold a name, an id or a status. Every other text, JSON or binary column counts as a payload. */
const identifiers =
  `action actor category claim consumer deadline_id event_id event_type exchange fingerprint group_key id key leader letter_id missed
  name namespace outcome pattern postponed process projection requested_by service source status step stream subject time_zone transport type view
  waits_for body_hash secret`.split(/\s+/);

/** The payloads that erasure leaves alone, with the reason. A table's name stands for all of its columns. */
const exempt: Readonly<Record<string, string>> = {
  dead_letters: 'They block the erasure.',
  refused_subjects: 'They block the erasure.',
  timer_requests: 'Its rows never outlive their transaction.',
  personal_data_requests: 'The sender deletes its request. If the sender crashes, the service deletes it after a minute.',
  'personal_data.coverage': 'A status.',
  'answers.headers': 'The guide tells extensions to keep personal data out of them.',
  'job_results.state': 'A status.',
  'sagas.history': 'Only steps, times, and the types and ids of events.',
  bindings: 'Settings.',
  retries: 'The ids, sources and types of events, and times.',
  consumer_accounts: 'Positions in logs, times, and the ids of events.',
  consumers: 'Settings.',
  instances: 'Settings.',
  rates: 'Times of calls.',
  relays: 'Positions in the log.',
  schedules: 'A run has no subject and no data.',
  'replays.error': 'An error of the database or the broker.',
  'rebuilds.error': 'An error of a projection.',
  'rebuilds.built_to': 'The name of a stream.',
};

interface Column {
  readonly table: string;
  readonly name: string;
  readonly type: string;
  readonly isRequired: boolean;
}

describe('Erasure in the schema eventing', () => {
  const orderId = randomUUID();
  const data = { email: 'ada@example.org', customer: { contacts: [{ work: { address: 'ada@example.org }' } }] } };
  const payload = JSON.stringify({ specversion: '1.0', subject: orderId, data });
  let database: Database;
  let operated: ServiceDatabase;

  before(async () => {
    ({ database } = await openTestDatabase(eventStoreModule));
    operated = new ServiceDatabase('event-store', database.url);
  });
  after(() => Promise.all([database.close(), operated.close()]));

  const erase = () => eraseIn(operated, { userId: 'ada', pseudonym: 'erased-1', ids: [orderId] }, { erase: eraseEvents });
  const isPayload = ({ table, name, type }: Column) =>
    (['json', 'jsonb', 'bytea'].includes(type) || (type === 'text' && !identifiers.includes(name))) &&
    !Object.hasOwn(exempt, table) &&
    !Object.hasOwn(exempt, `${table}.${name}`);

  /** All ids are the order's, so the rows of different tables belong together. */
  const valueOf = (column: Column): string => {
    if (isPayload(column)) return payload;
    if (column.type === 'text' || column.type === 'uuid') return orderId;
    if (column.type === 'jsonb') return '{}';
    return column.type === 'timestamptz' ? 'now' : '1';
  };

  it('reaches every column that can hold a payload, also of a table that the library has just gained', async () => {
    const columns = await database.query<Column>({
      text: `select table_name as table, column_name as name, udt_name as type,
               udt_name = 'uuid' or column_name = 'subject' or (is_nullable = 'NO' and column_default is null and is_identity = 'NO') as "isRequired"
             from information_schema.columns where table_schema = 'eventing'`,
    });
    const payloads = columns.filter(isPayload);
    const tables = [...new Set(payloads.map(({ table }) => table))].toSorted(
      (a, b) => Number(b === 'sagas') - Number(a === 'sagas'),
    );
    for (const table of tables) {
      const filled = columns.filter((column) => column.table === table && (column.isRequired || isPayload(column)));
      await database.query({
        text: `insert into eventing.${table} (${filled.map(({ name }) => name).join()}) values (${filled.map((_, index) => `$${index + 1}`).join()})`,
        values: filled.map(valueOf),
      });
    }
    const findAddress = async (): Promise<readonly string[]> => {
      const found: string[] = [];
      for (const { table, name, type } of payloads) {
        const value = type === 'bytea' ? `convert_from(${name}, 'UTF8')` : `${name}::text`;
        const rows = await database.query({ text: `select from eventing.${table} where ${value} like '%ada@example.org%'` });
        if (rows.length > 0) found.push(`${table}.${name}`);
      }
      return found;
    };
    expect(await findAddress())
      .to.have.length(payloads.length)
      .and.to.include.members(['timers.data', 'saga_events.body', 'sagas.state']);
    await erase();
    expect(await findAddress(), 'Erase these in erasure-sql.ts, or exempt them here with a reason').to.deep.equal([]);
  });

  it('rewrites a stored response that is text but not JSON', async () => {
    await database.query({
      text: `insert into eventing.answers (id, fingerprint, status, headers, body) values ('lines', '', 200, $1, $2)`,
      values: [{ 'Content-Type': 'application/x-ndjson' }, `${payload}\n${payload}`],
    });
    await erase();
    const erased = payload.replace(JSON.stringify(data), JSON.stringify({ email: 'erased', customer: null }));
    expect(await database.query({ text: `select body from eventing.answers where id = 'lines'` })).to.deep.equal([
      { body: `${erased}\n${erased}` },
    ]);
  });
});

describe('Erasure of a failed debit', () => {
  it('reaches the words of the provider, even if an earlier release has removed their streams from the stored list', async () => {
    const { database, unitOfWork } = await openTestDatabase(paymentModule);
    const operated = new ServiceDatabase('payment', database.url);
    try {
      const orderId = randomUUID();
      const data = { userId: 'ada', amount: '20.00', currency: 'EUR', providerReason: 'Ada has no funds', expiresAt: null };
      const event = { type: 'payment.processing-failed', time: new Date().toISOString(), actor: 'payment', data };
      await unitOfWork.run(async (tx) =>
        unitOfWork.append(tx, await unitOfWork.stream(tx, `failure-${orderId}`), orderId, [event]),
      );
      await eraseIn(operated, { userId: 'ada', pseudonym: 'erased-1', ids: [orderId] }, paymentData);
      expect(await database.query({ text: 'select data from eventing.event_log' })).to.deep.equal([
        { data: { ...data, userId: 'erased-1', providerReason: null } },
      ]);
    } finally {
      await Promise.all([database.close(), operated.close()]);
    }
  });
});
