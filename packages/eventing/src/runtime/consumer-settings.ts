import type { Queryable } from '../core/database-client.js';
import { isAlive } from '../postgres/instances.js';

// A row of eventing.consumers has the settings of the newest live instance that has handlers for the consumer. Its jobs are tracked while any live
// instance tracks them, because an old instance can restart during a deploy.

export interface ConsumerSettings {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly delays: readonly number[];
  readonly ordered: boolean;
  readonly exchange: string | undefined;
  readonly inboxMs: number;
  /** How long the results of its jobs are kept. It is 0 without `trackJobs`. */
  readonly resultsMs: number;
}

/** An instance with `trackJobs` adds this text to the consumer's list in the column `schedules` of eventing.instances. */
export const tracksJobs = 'option: trackJobs';

const declared = `json_to_recordset($2::text::json) as declared (
  consumer text, namespace text, patterns jsonb, delays jsonb, ordered boolean, exchange text, "inboxMs" float8, "resultsMs" float8)`;

const isTrackedLive = `exists (
  select from eventing.instances where schedules -> consumers.consumer @> '"${tracksJobs}"' and ${isAlive})`;

/**
 * Call it when an instance starts. If it has only schedules for a consumer (no patterns), it keeps the settings of instances with handlers.
 */
export const storeSettings = async (
  database: Queryable,
  service: string,
  settings: readonly ConsumerSettings[],
): Promise<void> => {
  await database.query({
    text: `insert into eventing.consumers (service, consumer, namespace, patterns, delays, ordered, exchange, inbox_ms, results_ms)
           select $1::text, declared.* from ${declared} order by consumer
           on conflict (consumer) do update set namespace = excluded.namespace, patterns = excluded.patterns, delays = excluded.delays,
             ordered = excluded.ordered, exchange = excluded.exchange, inbox_ms = excluded.inbox_ms, started_at = now(),
             results_ms = case when excluded.results_ms = 0 and ${isTrackedLive} then consumers.results_ms else excluded.results_ms end
           where excluded.patterns <> '[]' or consumers.patterns = '[]'`,
    values: [service, JSON.stringify(settings)],
  });
};

/**
 * Call it after each heartbeat, so that the settings of an instance that has stopped are replaced. It writes only outdated rows.
 */
export const refreshSettings = async (
  database: Queryable,
  instanceId: string,
  settings: readonly ConsumerSettings[],
): Promise<void> => {
  const handled = settings.filter(({ patterns }) => patterns.length > 0);
  if (handled.length === 0) return;
  const values = [instanceId, JSON.stringify(handled)];
  const instances = `select id from eventing.instances where instances.consumers -> declared.consumer <> '[]' and ${isAlive}`;
  await database.query({
    text: `update eventing.consumers stored
           set namespace = declared.namespace, patterns = declared.patterns, delays = declared.delays, ordered = declared.ordered,
             exchange = declared.exchange, inbox_ms = "inboxMs"
           from ${declared}
           where stored.consumer = declared.consumer and $1::text = (${instances} order by started_at desc, id desc limit 1)
             and (stored.namespace, stored.patterns, stored.delays, stored.ordered, stored.exchange, stored.inbox_ms)
               is distinct from (declared.namespace, declared.patterns, declared.delays, declared.ordered, declared.exchange, "inboxMs")`,
    values,
  });
  await database.query({
    text: `update eventing.consumers stored set results_ms = "resultsMs" from ${declared}
           where stored.consumer = declared.consumer and stored.results_ms is distinct from "resultsMs" and $1::text = (
             ${instances} order by schedules -> declared.consumer @> '"${tracksJobs}"' desc nulls last, started_at desc, id desc limit 1)`,
    values,
  });
};
