import type { CloudEvent, Schema } from '@ordermill/eventing';
import type { Service } from './handlers.js';
import { type EventData, sagaConsumers, sagaTypes } from './settings.js';

interface Step {
  readonly subject: string;
  readonly tx: unknown;
}

const { requested, reserved, charged, declined } = sagaTypes;
/** `count` is the number of steps so far. A copy of this folder has no schema library. */
const state: Schema<{ count: number }, { count: number }> = {
  '~standard': { version: 1, vendor: 'chaos', validate: (value) => ({ value: value as { count: number } }) },
};
/** More attempts than a step fails on purpose. */
const options = { concurrency: 3, retry: { attempts: 2, delays: [500, 500, 2_000] } };

/** A saga, and a consumer of the commands that it publishes. Each step and each command writes one row of `saga_effects`. */
export const addSaga = ({ eventing, client, journal, settings }: Service): void => {
  const write = ({ subject, tx }: Step, step: string | null, type: string, count: number | null): Promise<unknown> => {
    const values = `'${subject}', ${step === null ? null : `'${step}'`}, '${type}', ${count}, '${settings.process}', clock_timestamp()`;
    return client.run(tx, `insert into saga_effects (subject, step, type, count, process, at) values (${values})`);
  };
  /** Comes last in a step, so that a failure has to undo all of it. */
  const record = async (saga: Step, step: string, { type, data }: CloudEvent, count: number | null): Promise<void> => {
    await write(saga, step, type, count);
    const { key, saga: plan } = data as EventData;
    if (plan?.throws && journal.count(`saga ${key}`) === 1) throw new Error(`${key} throws`);
  };

  eventing
    .saga(sagaConsumers.saga, { steps: ['reserving', 'charging'], state, ...options })
    .start(requested, (event, begin) => {
      const saga = begin('reserving', { count: 1 })
        .undoWith('trip.cancel', {})
        .publish('seat.reserve', {})
        .deadline((event.data as EventData).saga?.deadlineMs ?? 0);
      return record(saga, 'none', event, 0);
    })
    .on('reserving', reserved, (event, saga) => {
      const { count } = saga.state;
      saga
        .undoWith('seat.release', {})
        .publish('card.charge', {})
        .goTo('charging', { count: count + 1 });
      return record(saga, 'reserving', event, count);
    })
    .on('charging', charged, (event, saga) => {
      saga.publish('trip.confirm', {}).done();
      return record(saga, 'charging', event, saga.state.count);
    })
    .on('charging', declined, (event, saga) => {
      saga.fail('declined');
      return record(saga, 'charging', event, saga.state.count);
    })
    .onDeadline((saga) => {
      const { step } = saga;
      saga.fail('too slow');
      return write(saga, step, 'deadline', saga.state.count);
    })
    .on('failed', reserved, (event, saga) => {
      saga.publish('seat.release', {});
      return record(saga, 'failed', event, null);
    })
    .on('failed', charged, (event, saga) => {
      saga.publish('card.refund', {});
      return record(saga, 'failed', event, null);
    })
    .on('failed', declined, (event, saga) => record(saga, 'failed', event, null));

  const partner = eventing.consumer(sagaConsumers.partner, options);
  for (const type of ['seat.reserve', 'seat.release', 'card.charge', 'card.refund', 'trip.confirm', 'trip.cancel'])
    partner.on(type, ({ subject }, tx) => write({ subject, tx }, null, type, null));
};
