import { archiveService } from '@ordermill/contracts/internal';
import {
  type Catalog,
  type DomainEvent,
  type Projection,
  type StoredEvent,
  toDomainEvent,
} from '@ordermill/eventing/event-sourcing';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { voucherModule } from '@ordermill/voucher-core';
import pg from 'pg';
import type { PublishedEvent } from './recorder.js';

/** The services that publish events of their own. */
export interface Module {
  readonly name: 'order' | 'payment' | 'voucher';
  readonly catalog: Catalog;
  readonly projections: readonly Projection[];
}

export const modules: readonly Module[] = [
  { ...orderModule, name: 'order' },
  { ...paymentModule, name: 'payment' },
  { ...voucherModule, name: 'voucher' },
];

export interface LoggedEvent extends StoredEvent {
  readonly stream: string;
  readonly version: number;
  readonly id: string;
  readonly subject: string;
  readonly data: object;
  readonly source: string;
  readonly internal: boolean;
}

/** The database of one service at one moment. */
export interface ServiceState {
  readonly module: Module;
  /** The service's own events, by stream and version. */
  readonly events: readonly LoggedEvent[];
  /** Events of other services that its log has recorded, in the same order. */
  readonly received: readonly LoggedEvent[];
  /** `SOURCE ID` of every message in the inbox. */
  readonly handled: ReadonlySet<string>;
  readonly unpublished: number;
  /** Keys of overdue timers. */
  readonly overdue: readonly string[];
  readonly changedRows: readonly ChangedRow[];
}

/** A row of a view that differs from the result of its events, as JSON. `null` where there is no row. */
export interface ChangedRow {
  readonly id: string;
  readonly kept: string | null;
  readonly rebuilt: string | null;
}

/** Counts the events in a database that are not published yet. */
export const unpublishedEvents = `
  select count(*)::int from eventing.event_log log join eventing.relays relay using (service)
  where not pg_visible_in_snapshot(log.transaction_id, relay.last)
    and not (log.position <= relay.position and pg_visible_in_snapshot(log.transaction_id, relay.next))`;

/** Runs `work` on a new connection to the database of a service. */
export const withServiceDatabase = async <Result>(
  serverUrl: string,
  service: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> => {
  const client = new pg.Client({ connectionString: databaseUrlOf(serverUrl, service), connectionTimeoutMillis: 5_000 });
  client.on('error', () => undefined);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};

/** Reads the databases of all services on a server. */
export const readServices = (serverUrl: string): Promise<readonly ServiceState[]> =>
  Promise.all(
    modules.map((module) =>
      withServiceDatabase(serverUrl, module.name, async (client) => {
        await client.query('begin isolation level repeatable read read only');
        return readService(client, module);
      }),
    ),
  );

/** Reads all events in the archive. */
export const readArchive = (serverUrl: string): Promise<readonly PublishedEvent[]> =>
  withServiceDatabase(serverUrl, archiveService, async (client) => {
    const { rows } = await client.query<{ event: PublishedEvent }>('select event from archive order by position');
    return rows.map(({ event }) => event);
  });

const readService = async (client: pg.Client, module: Module): Promise<ServiceState> => {
  const { rows: logged } = await client.query<LoggedEvent>(
    `select stream, version, id, type, schema_version as "schemaVersion", subject, time, data, metadata ->> 'source' as source,
            metadata ->> 'actor' as actor, internal from eventing.event_log where service = $1 order by stream, version`,
    [module.name],
  );
  const inbox = await client.query<{ key: string }>(`select source || ' ' || id as key from eventing.inbox where service = $1`, [
    module.name,
  ]);
  const unpublished = await client.query<{ count: number }>(`${unpublishedEvents} and service = $1`, [module.name]);
  const timers = await client.query<{ key: string }>('select key from eventing.timers where due < now() and service = $1', [
    module.name,
  ]);
  return {
    module,
    events: logged.filter(({ source }) => source === `/${module.name}`),
    received: logged.filter(({ source }) => source !== `/${module.name}`),
    handled: new Set(inbox.rows.map(({ key }) => key)),
    unpublished: unpublished.rows[0]?.count ?? 0,
    overdue: timers.rows.map(({ key }) => key),
    changedRows: await readChangedRows(client, module, logged),
  };
};

/** Builds the views again from the events, and compares them with the stored views, byte for byte. */
const readChangedRows = async (
  client: pg.Client,
  { catalog, projections }: Module,
  events: readonly LoggedEvent[],
): Promise<readonly ChangedRow[]> => {
  const changed = projections.map((projection) => compare(client, projection, rebuild(projection, catalog, events)));
  return (await Promise.all(changed)).flat();
};

const rebuild = ({ category, rowOf }: Projection, catalog: Catalog, events: readonly LoggedEvent[]): object[] => {
  const streams = new Map<string, DomainEvent[]>();
  for (const event of events.filter(({ stream }) => stream.startsWith(`${category}-`))) {
    const stream = streams.get(event.stream) ?? [];
    stream.push(toDomainEvent(catalog, event));
    streams.set(event.stream, stream);
  }
  return [...streams].flatMap(([name, stream]) => rowOf(stream, name.slice(category.length + 1)) ?? []);
};

const compare = async (client: pg.Client, { view }: Projection, rows: readonly object[]): Promise<ChangedRow[]> => {
  const { table, key, columns } = namesOf(view);
  const values = rows.map((row) =>
    Object.fromEntries(columns.map(([property, name]) => [name, Reflect.get(row, property) as unknown])),
  );
  const { rows: changed } = await client.query<ChangedRow>(
    `select coalesce(kept.${key}, rebuilt.${key})::text as id, to_jsonb(kept)::text as kept, to_jsonb(rebuilt)::text as rebuilt
     from ${table} kept full join jsonb_populate_recordset(null::${table}, $1::jsonb) rebuilt using (${key})
     where to_jsonb(kept)::text is distinct from to_jsonb(rebuilt)::text`,
    [JSON.stringify(values)],
  );
  return changed;
};

/** The names in the database. */
const namesOf = ({ options: { tableName, columns } }: Projection['view']) => {
  const named = Object.entries<{ name?: string; primary?: boolean } | undefined>(columns).map(([property, options]) => ({
    property,
    name: options?.name ?? property,
    primary: options?.primary ?? false,
  }));
  const key = named.find(({ primary }) => primary)?.name;
  if (tableName === undefined || key === undefined) throw new TypeError('a view needs a table and a key');
  return { table: tableName, key, columns: named.map(({ property, name }) => [property, name] as const) };
};

/** The database of a shop with DATABASE_LAYOUT=shared. The functions here take a URL with any other database for a shop with separate ones. */
const sharedDatabase = 'ordermill_shop';

/** Resolves with the shop's DATABASE_URL. */
export const createSharedDatabase = async (serverUrl: string): Promise<string> => {
  const client = new pg.Client(serverUrl);
  await client.connect();
  try {
    await client.query(`create database ${sharedDatabase}`);
  } finally {
    await client.end();
  }
  return sharedUrlOf(serverUrl);
};

export const sharedUrlOf = (serverUrl: string): string => new URL(`/${sharedDatabase}`, serverUrl).href;

export const databaseUrlOf = (serverUrl: string, service: string): string => {
  const url = new URL(serverUrl);
  if (url.pathname !== `/${sharedDatabase}`) url.pathname = `/ordermill_${service}`;
  return url.href;
};
