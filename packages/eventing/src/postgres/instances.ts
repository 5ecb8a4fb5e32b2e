import { randomUUID } from 'node:crypto';
import type { Queryable } from '../core/database-client.js';

// Every running instance of a service has a row in eventing.instances, which its `Presence` keeps up to date.

export interface Instance {
  readonly service: string;
  readonly process: string;
  /** `own`: the caller brings its bus, as the shop does. Such an instance only shows that it runs. */
  readonly transport: 'process' | 'postgres' | 'rabbitmq' | 'own';
  /** Patterns by consumer. */
  readonly consumers: Readonly<Record<string, readonly string[]>>;
  readonly isLeader: boolean;
}

export const thisProcess: string = randomUUID();

export const heartbeatMs = 10_000;

/** SQL: an instance counts as ended once it has missed three heartbeats. */
export const isAlive = `seen_at > now() - interval '${3 * heartbeatMs} milliseconds'`;

/** The instances that run in a namespace, or in any. */
export const readInstances = async (database: Queryable, namespace?: string): Promise<readonly Instance[]> => {
  const rows = await database.query<{ instance: string }>({
    text: `select json_build_object('service', service, 'process', process, 'transport', transport, 'consumers', consumers,
             'isLeader', exists (select from eventing.relays where service = instances.service and leader = instances.id))::text as instance
           from eventing.instances where namespace = coalesce($1::text, namespace) and ${isAlive} limit 1000`,
    values: [namespace ?? null],
  });
  return rows.map(({ instance }) => JSON.parse(instance) as Instance);
};

/** SQL: a live instance has handlers for the consumer that an expression names, and meets a condition. */
export const isHandledLive = (consumer: string, condition = 'true'): string =>
  `exists (select from eventing.instances where instances.consumers -> ${consumer} <> '[]' and ${isAlive} and ${condition})`;
