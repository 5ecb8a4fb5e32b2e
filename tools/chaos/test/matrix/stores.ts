import { fileURLToPath } from 'node:url';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/testbed/eventing';
import { mainOf } from '@ordermill/testbed';
import pg from 'pg';
import { checkServices, type Finding, type FindingKind } from '../../src/checks.js';
import { checkDeadLetters, checkQueues, readDeadLetters } from '../../src/dead-letters.js';
import { deliveredWithVoucher } from '../../src/histories.js';
import { Recorder } from '../../src/recorder.js';
import { readArchive, readServices, unpublishedEvents, withServiceDatabase } from '../../src/stored-state.js';
import type { Case } from '../support/side-by-side.js';
import { answer, type Breakpoint, commit, statement } from './breakpoints.js';

export type MatrixServers = Readonly<Record<'database' | 'broker', { readonly url: string; readonly port: number }>>;

/** Cases that run one after another on the same system. */
export interface MatrixPart {
  readonly start: (servers: MatrixServers) => Promise<{ readonly stop: () => Promise<void> }>;
  readonly cases: readonly Case[];
}

/** A way to store events and effects, and a program that takes orders with it. */
export interface Store {
  readonly name: string;
  readonly program: string;
  readonly namespace: string;
  /** At the commit of the transaction that stores an event or a timer of this type. */
  readonly commit: (database: string, type: string, moment: 'before' | 'after') => Breakpoint;
  /** Words of the statements that write the checkpoint and claim timers. */
  readonly words: { readonly checkpoint: string; readonly claim: string };
  /** Called before the program starts. `check` finds lost and repeated effects. */
  readonly prepare: (servers: MatrixServers) => Promise<{
    readonly check: (accepted: readonly string[]) => Promise<readonly Finding[]>;
    readonly stop?: () => Promise<void>;
  }>;
  /** Statements by service that damage the order `$1`, and what `check` must then find. */
  readonly damage: { readonly statements: Readonly<Record<string, string>>; readonly findings: readonly FindingKind[] };
}

const shop: Store = {
  name: 'the shop',
  program: mainOf('standalone'),
  namespace: 'ordermill',
  commit: (database, type, moment) => (moment === 'before' ? statement : answer)(database, `"type":"${type}"`),
  words: { checkpoint: 'write-checkpoint', claim: 'claim-timers' },
  prepare: async ({ database, broker }) => {
    const recorder = await Recorder.start(broker.url);
    const check = async (accepted: readonly string[]): Promise<readonly Finding[]> => {
      // The whole check is expensive, and cannot pass before the newest order is delivered.
      const newest = accepted.at(-1) ?? '';
      const types = recorder.events.filter(({ subject }) => subject === newest).map(({ type }) => type);
      if (!types.includes('order.delivered'))
        return [{ kind: 'lost', about: 'the newest order', problem: `${newest} has published only [${types.join(', ')}]` }];

      const [services, archived, queues, letters] = await Promise.all([
        readServices(database.url),
        readArchive(database.url),
        checkQueues(broker.url),
        readDeadLetters(broker.url),
      ]);
      const expectations = { accepted, published: recorder.events, archived, expected: () => [deliveredWithVoucher] };
      return [...checkServices(services, expectations), ...queues, ...checkDeadLetters(letters, [])];
    };
    return { check, stop: () => recorder.stop() };
  },
  damage: {
    statements: {
      order: `update orders set status = 'sent' where id = $1`,
      voucher: 'delete from eventing.event_log where subject = $1',
    },
    findings: [
      'lost', // the end of its history
      'view',
      'view', // a voucher without an event
      'unfounded', // published
      'unfounded', // archived
      'unfounded', // recorded by the order service
    ],
  },
};

const effects = {
  order: ['order.created', 'order.confirmed', 'order.sent'],
  payment: ['payment.confirmed', 'booked', 'invoiced'],
};

const library: Store = {
  name: 'createEventing',
  program: fileURLToPath(new URL('../support/library-program.js', import.meta.url)),
  namespace: 'acme',
  commit,
  // Statements on the client of a service have no names.
  words: { checkpoint: 'update eventing.relays set last', claim: 'eventing.claim_timers' },
  prepare: async ({ database, broker }) => {
    const server = new pg.Pool({ connectionString: database.url });
    for (const service of Object.keys(effects)) {
      await server.query(`create database ordermill_${service}`);
      await withServiceDatabase(database.url, service, (client) =>
        client.query('create table effects (type text, subject text, data jsonb)'),
      );
    }
    await server.end();
    const check = async (accepted: readonly string[]): Promise<readonly Finding[]> => {
      const checking = Object.entries(effects).flatMap(([service, types]) => [
        withServiceDatabase(database.url, service, (client) => checkEffects(client, types, accepted)),
        checkEmpty(broker.url, service),
      ]);
      return (await Promise.all(checking)).flat();
    };
    return { check };
  },
  damage: {
    statements: {
      order: `delete from effects where subject = $1 and type = 'order.sent'`,
      payment: `insert into effects values ('booked', $1), ('refunded', $1)`,
    },
    findings: ['lost', 'repeated', 'unfounded'],
  },
};

export const stores: readonly Store[] = [shop, library];

/** Each accepted order has each effect once, there is no other effect, and no event or timer waits. */
const checkEffects = async (
  client: pg.Client,
  types: readonly string[],
  accepted: readonly string[],
): Promise<readonly Finding[]> => {
  const { rows } = await client.query<Finding>(
    `select case when expected.type is null then 'unfounded' when count is null then 'lost' else 'repeated' end as kind,
            subject as about, type as problem
     from (select * from unnest($1::text[]) type, unnest($2::text[]) subject) expected
     full join (select type, subject, count(*) from effects group by type, subject) found using (type, subject)
     where expected.type is null or count is distinct from 1
     union all select 'unfinished', subject, 'has a timer' from eventing.timers
     union all select 'unfinished', current_database(), 'has unpublished events' where (${unpublishedEvents}) > 0`,
    [types, accepted],
  );
  return rows;
};

const checkEmpty = (brokerUrl: string, service: string): Promise<readonly Finding[]> =>
  withChannel(brokerUrl, async (channel) => {
    const { queue, deadLetters, retryQueue } = namesOf(library.namespace, service);
    const names = [queue, deadLetters, ...defaultRetryPolicy.delays.map(retryQueue)];
    return (await Promise.all(names.map((name) => channel.checkQueue(name))))
      .filter(({ messageCount }) => messageCount > 0)
      .map((found): Finding => ({ kind: 'unfinished', about: found.queue, problem: `has ${found.messageCount} messages` }));
  });
