import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { type Projection, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Rebuilder } from '../../src/views/rebuilder.js';
import { type Accounts, accountStreams, accountCatalog as catalog } from '@ordermill/testbed/eventing';

/** A process that rebuilds views. Calls `onFold` before each stream is folded, with the number of earlier ones. */
export const rebuilderOf = ({ database }: Accounts, onFold: (folded: number) => void = () => undefined) => {
  let folded = 0;
  const projection = projectionOf(accountStreams);
  const watched: Projection = {
    ...projection,
    rowOf: (events, id) => {
      onFold(folded++);
      return projection.rowOf(events, id);
    },
  };
  const errors: unknown[] = [];
  const options = { database, catalog, projections: [watched], onError: (error: unknown) => void errors.push(error) };
  return { errors, rebuilder: new Rebuilder(options) };
};

interface Progress {
  readonly id: string;
  readonly status: string;
  readonly startedAt: Date | null;
  readonly finishedAt: Date | null;
  readonly eventsRead: number;
  readonly eventsTotal: number;
  readonly streams: number;
  readonly error: string | null;
}

/** Requests a rebuild of the accounts as the operations console does, and resolves with its id. */
export const requestRebuild = async ({ database }: Accounts): Promise<string> => {
  const id = randomUUID();
  await database.query({ text: 'delete from eventing.rebuilds' });
  await database.query({
    text: `insert into eventing.rebuilds (projection, id, status, requested_by) values ('account', $1, 'waiting', 'ann')`,
    values: [id],
  });
  return id;
};

export const cancelRebuild = ({ database }: Accounts): Promise<unknown> =>
  database.query({ text: `update eventing.rebuilds set status = 'cancelling'` });

export const progressOf = async ({ database }: Accounts): Promise<Progress | undefined> => {
  const [progress] = await database.query<Progress>({
    text: `select id, status, started_at as "startedAt", finished_at as "finishedAt", events_read::int as "eventsRead",
             events_total::int as "eventsTotal", streams::int as streams, error from eventing.rebuilds`,
  });
  return progress;
};

/** Waits until the rebuild has one of these statuses. */
export const reaching = async (service: Accounts, ...statuses: readonly string[]): Promise<Progress> => {
  const hasStatus = (progress: Progress | undefined) => progress !== undefined && statuses.includes(progress.status);
  return (await until(() => progressOf(service), hasStatus, { pauseMs: 5 })) as Progress;
};

/** Adds `perAccount` credits of 1 to each of `accounts` accounts, in the log only. */
export const fillLog = async ({ database }: Accounts, accounts: number, perAccount: number): Promise<void> => {
  await database.query({
    text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
           select 'account-a-' || lpad(account::text, 6, '0'), version, gen_random_uuid(), 'account.credited', 1, 'x', now(), '{"amount": 1}',
                  '{"source": "/account", "actor": "test", "correlationid": "c"}', false
           from generate_series(1, $1::int) account cross join generate_series(1, $2::int) version`,
    values: [accounts, perAccount],
  });
};

/** The expected view, computed from the log. */
export const truth = ({ database }: Accounts) =>
  database.query<{ id: string; balance: number }>({
    text: `select substring(stream from 9) as id, sum((data ->> 'amount')::int)::int as balance from eventing.event_log
           where starts_with(stream, 'account-') group by stream order by id`,
  });

/** Names of indexes and constraints of the view's table, and its privileges. */
export const structure = ({ database }: Accounts) =>
  database.query({
    text: `select relname, pg_get_indexdef(oid) as index, relacl::text, reloptions::text, null as check from pg_class
           where relname = 'accounts' or oid in (select indexrelid from pg_index where indrelid = 'accounts'::regclass)
           union all
           select attname, null, attacl::text, null, null from pg_attribute where attrelid = 'accounts'::regclass and attacl is not null
           union all
           select conname, null, null, null, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'accounts'::regclass
           order by 1, 2`,
  });
