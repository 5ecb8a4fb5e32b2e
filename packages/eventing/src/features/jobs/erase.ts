import { type Queryable, type Statement, withDeadlines } from '../../core/database-client.js';
import { statementOf } from '../../postgres/sql.js';
import { type BrokerAccess, eraseBrokerLetters } from './erase-broker-letters.js';
import { type EraseFilter, type Filter, hasAll, hasSubject, isMatch, isOwn, parseFilter } from './erase-filter.js';
import { eraseOrdered } from './erase-ordered.js';
import { type Step, sweepTables } from './erase-rows.js';
import { inBody, outcomeTables, type Target, waitingTablesOf } from './erase-tables.js';

/** What `erase` resolves with. Both numbers count stored rows and dead letters, so one event can count several times. */
export interface EraseResult {
  readonly deleted: number;
  /** Rows that are still in use, or were stored meanwhile. Call `erase` again until this is 0. */
  readonly remaining: number;
}

/** The last count reads all waiting work in one statement, which takes long under a large backlog. */
const countTimeoutMs = 600_000;

/** Deletes what a service has stored about the matching events, in steps that each read a bounded number of rows. */
export const eraseEvents = async (
  client: Queryable,
  service: string,
  given: EraseFilter,
  broker: BrokerAccess,
): Promise<EraseResult> => {
  const filter = parseFilter(service, given);
  const { deleted, remaining } = await addUp(eraseEverywhere(withDeadlines(client), filter));
  if (remaining > 0) return { deleted, remaining };
  const stored = await countStored(client, filter);
  if (stored > 0) return { deleted, remaining: stored };
  // This comes last, because it reads every dead letter, and callers repeat the call while work is running.
  const letters = await addUp(eraseBrokerLetters(withDeadlines(client), filter, broker));
  return { deleted: deleted + letters.deleted, remaining: letters.remaining };
};

/** Follows the order in which work moves, so that a job which moves on during the erasure is found in a later table. */
async function* eraseEverywhere(database: Queryable, filter: Filter): AsyncGenerator<Step> {
  yield* sweepTables(database, waitingTablesOf(filter.service), filter, 'delete');
  yield* eraseOrdered(database, filter);
  yield* sweepTables(database, outcomeTables, filter, 'delete');
}

const addUp = async (steps: AsyncIterable<Step>): Promise<EraseResult> => {
  let deleted = 0;
  let matching = 0;
  for await (const step of steps) {
    deleted += Number(step.deleted);
    matching += Number(step.matching);
  }
  return { deleted, remaining: matching - deleted };
};

/**
 * A handler can store its next step in a table that a sweep has passed, and its own row can be gone before the sweep arrives. So the tables of work
 * are counted in one snapshot. Whatever had left them by then is in the other tables, where it stays.
 */
const countStored = async (client: Queryable, filter: Filter): Promise<number> => {
  const targets = [...waitingTablesOf(filter.service), ...outcomeTables];
  const work = targets.filter(({ isWork }) => isWork);
  const others = targets.filter(({ isWork }) => !isWork);
  const [row] = await withDeadlines(client, countTimeoutMs).query<{ count: number | string }>(countWork(work, filter));
  const { remaining } = await addUp(sweepTables(withDeadlines(client), others, filter, 'count'));
  return Number(row?.count) + remaining;
};

/** One statement has one snapshot. A transaction would not do, because an adapter may join the caller's, as with typeorm-transactional. */
const countWork = (targets: readonly Target[], filter: Filter): Statement =>
  statementOf((parameter) => {
    const counts = targets.map(
      (target) => `(select count(*) from eventing.${target.table} where ${isMatch(target, filter, parameter)})`,
    );
    return `select (${counts.join(' + ')} + (
              select count(*) from eventing.held_subjects
              join (select subject_id, body from eventing.held_events) event on subject_id = id
              where ${isOwn('consumer', filter)} and ${hasSubject(filter, parameter)} and ${hasAll(filter, parameter, inBody)}))::integer as count`;
  });
