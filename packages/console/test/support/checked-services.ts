import { randomUUID } from 'node:crypto';
import { type ConsumerOptions, createEventing, type Eventing, type EventingOptions } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { connect } from 'amqplib';
import { expect } from 'chai';
import pg from 'pg';
import { LossChecker } from '../../src/lost-events/loss-checker.js';
import { listLostEvents } from '../../src/lost-events/findings.js';
import { checksUntilWarning } from '../../src/lost-events/missing-events.js';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { ServiceDatabase } from '../../src/database/service-database.js';
import { openConsole } from './console.js';

type Service = Eventing<pg.PoolClient>;
type Options = Partial<Pick<EventingOptions<pg.PoolClient, undefined>, 'broker' | 'encode' | 'retention' | 'namespace'>>;

export type CheckedServices = Awaited<ReturnType<typeof openCheckedServices>>;

/** The publisher `crm` and the consumer `mail.send` on RabbitMQ, each with its own database. An event's id is also its subject. */
export const openCheckedServices = async (brokerUrl: string, otherHostUrl: string) => {
  const namespace = `team-${randomUUID()}`;
  const urls = { crm: await createEmptyDatabase(), mail: await createEmptyDatabase() };
  const pools = { crm: new pg.Pool({ connectionString: urls.crm }), mail: new pg.Pool({ connectionString: urls.mail }) };
  const databases = [new ServiceDatabase('crm', urls.crm), new ServiceDatabase('mail', urls.mail)] as const;
  const broker = new RabbitMqBroker([brokerUrl], namespace);
  const model = await connect(brokerUrl);
  const channel = await model.createConfirmChannel();
  const ops = await openConsole({ databases: urls, broker });
  const queue = `${namespace}.mail.send`;
  const exchange = `${namespace}.events`;
  const started: Service[] = [];
  const handled: string[] = [];

  const create = (service: 'crm' | 'mail', options?: Options): Service => {
    const database = fromPg(pools[service]);
    const eventing = createEventing({ service, namespace, database, broker: brokerUrl, onError: () => undefined, ...options });
    started.push(eventing);
    return eventing;
  };
  let crm = create('crm');
  await crm.start();

  const restartPublisher = async (options?: Options): Promise<void> => {
    await crm.stop();
    crm = create('crm', options);
    await crm.start();
  };
  const untilPublished = () => until(async () => (await databases[0].relay()).pending === 0);
  const append = (ids: readonly string[], type = 'user.created') =>
    fromPg(pools.crm).transaction((tx) =>
      crm.publish(
        tx,
        ids.map((id) => ({ type, subject: id, eventId: id, data: {} })),
      ),
    );
  const publish = async (ids: readonly string[], type?: string): Promise<void> => {
    await append(ids, type);
    await untilPublished();
  };
  const openChecker = (readOnly = false): LossChecker =>
    new LossChecker({ databases, broker, namespace, readOnly, intervalMs: 0 });
  const lengthOf = async (suffix = ''): Promise<number> => (await channel.checkQueue(queue + suffix)).messageCount;

  return {
    pools,
    databases,
    broker,
    model,
    channel,
    ops,
    queue,
    exchange,
    handled,
    create,
    append,
    publish,
    untilPublished,
    openChecker,
    lengthOf,
    crm: () => crm,
    restartPublisher,
    /** Starts an instance of the consumer. */
    consume: async (options?: ConsumerOptions, handle?: (id: string) => unknown, types = ['user.created']): Promise<Service> => {
      const mail = create('mail');
      const consumer = mail.consumer('send', options as Parameters<Service['consumer']>[1]);
      for (const type of types)
        consumer.on(type, async ({ id }: { readonly id: string }) => {
          await handle?.(id);
          handled.push(id);
        });
      await mail.start();
      return mail;
    },
    /** Publishes events to another virtual host. A deleted binding would not do, because a running consumer restores it. */
    lose: async (...ids: string[]): Promise<void> => {
      await restartPublisher({ broker: otherHostUrl });
      await publish(ids);
      await restartPublisher();
    },
    untilLength: (suffix: string, length: number) => until(async () => (await lengthOf(suffix)) === length),
    /** Waits until a table of the consumer has a row. */
    untilRow: (from: string) => until(async () => (await pools.mail.query(`select from eventing.${from}`)).rows.length > 0),
    /** Runs more checks than a loss needs, by default in a console that has just started. Resolves with the ids of the lost events. */
    findLost: async (checker = openChecker()): Promise<readonly string[]> => {
      for (let check = 0; check < checksUntilWarning + 1; check += 1) {
        await checker.check();
        expect([...checker.failures]).to.deep.equal([]);
      }
      return (await listLostEvents(checker, { limit: 100 })).data.map(({ eventId }) => eventId);
    },
    close: async (): Promise<void> => {
      await Promise.all(started.map((service) => service.stop()));
      await Promise.all([
        ops.close(),
        model.close(),
        pools.crm.end(),
        pools.mail.end(),
        ...databases.map((each) => each.close()),
      ]);
    },
  };
};
