import { type CloudEvent, type ConsumerOptions, createEventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import type { Pool } from 'pg';
import {
  batchSize,
  callOut,
  concurrency,
  type Contender,
  type Message,
  openDataSource,
  poolSize,
  type Producer,
  type Setup,
  type Stop,
  waits,
  write,
} from './contender.js';

const type = 'invoice.created';

/** A message with a negative number becomes a dead letter. */
const messageOf = ({ data }: CloudEvent<Message>): Message => {
  if (data.n < 0) throw new PermanentError('held on purpose');
  return data;
};

const onError = (error: unknown): void => {
  if (!String(error).includes('held on purpose')) process.emitWarning(String(error));
};

const features = {
  group: { group: { by: 'subject', concurrency: 1 } },
  priority: { priorityBy: 'priority' },
  tracking: { trackJobs: true },
} as const;

const optionsOf = ({ ordered = false, feature, slots }: Setup): Omit<ConsumerOptions, 'transaction'> => ({
  ordered,
  ...(feature && features[feature]),
  ...(slots && { concurrency: slots }),
});

const consumeWithTypeOrm = async (setup: Setup, broker: string): Promise<Stop> => {
  const dataSource = await openDataSource(setup);
  const database = fromTypeOrm(dataSource);
  const eventing = createEventing({ service: 'billing', namespace: setup.name, broker, database, onError });
  eventing.consumer('work', optionsOf(setup)).on(type, async (event: CloudEvent<Message>, manager) => {
    await write(manager, [event.data]);
  });
  await eventing.start();
  return async () => {
    await eventing.stop();
    await dataSource.destroy();
  };
};

const contenderOn = (brokerOf: (setup: Setup) => string): Contender => ({
  consume: async (setup, pool) => {
    const { name: namespace, handler, connections = poolSize } = setup;
    const broker = brokerOf(setup);
    const options = optionsOf(setup);
    if (setup.client === 'typeorm') return consumeWithTypeOrm(setup, broker);
    if (setup.leads) return (await startProducer(namespace, broker, pool)).stop;
    const eventing = createEventing({
      service: 'billing',
      namespace,
      broker,
      database: fromPg(pool),
      maxTransactions: connections - 2,
      onError,
    });
    if (setup.timers === 'default') eventing.on(type, (event: CloudEvent<Message>, tx) => write(tx, [event.data]));
    else if (waits(setup))
      eventing
        .consumer('work', { transaction: false, concurrency, ...options })
        .on(type, async (event: CloudEvent<Message>, context) => {
          const started = await callOut(setup, event.data);
          await context.transaction((tx) => write(tx, [event.data], started));
        });
    else if (handler === 'batch')
      eventing.consumer('work', { batchSize, ...options }).onBatch(type, (events, tx) => write(tx, events.map(messageOf)));
    else
      eventing.consumer('work', options).on(type, async (event: CloudEvent<Message>, tx) => {
        // The result of the query is not returned, because `trackJobs` would store it.
        await write(tx, [messageOf(event)]);
      });
    await eventing.start();
    return () => eventing.stop();
  },

  produce: (setup, pool) =>
    setup.timers
      ? Promise.resolve(producerOfTimers(setup, brokerOf(setup), pool))
      : startProducer(setup.name, brokerOf(setup), pool),
});

export const contender = contenderOn(({ brokerUrl }) => brokerUrl);
export const onPostgres = contenderOn(() => 'postgres');

const startProducer = async (namespace: string, broker: string, pool: Pool): Promise<Producer> => {
  const eventing = createEventing({ service: 'shop', namespace, broker, database: fromPg(pool), onError });
  await eventing.start();
  return {
    add: (tx, data) => eventing.publish(tx, { type, subject: data.subject, data }),
    addAll: (tx, messages) =>
      eventing.publish(
        tx,
        messages.map((data) => ({ type, subject: data.subject, data, extensions: { priority: data.n % 10 } })),
      ),
    stop: () => eventing.stop(),
  };
};

/** All its timers are due at the same time, which is now. */
const producerOfTimers = ({ name: namespace, timers }: Setup, broker: string, pool: Pool): Producer => {
  const eventing = createEventing({ service: 'billing', namespace, broker, database: fromPg(pool), onError });
  const timer = { type, at: new Date(), ...(timers === 'named' && { consumer: 'work' }) };
  return {
    add: (tx, data) => eventing.schedule(tx, { ...timer, key: `${data.n}`, subject: data.subject, data }),
    stop: () => eventing.stop(),
  };
};
