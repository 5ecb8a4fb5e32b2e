import type pg from 'pg';
import { z } from 'zod';
import type { Eventing, NewEvent, SagaOptions } from '../../../src/index.js';
import type { Services } from '../../support/services.js';

type Service = Eventing<pg.PoolClient>;

export const never = 3_600_000;

/** Each handler writes its subject and its name into the table `effect`. The data of the start has the deadline. */
export const declareSignup = (
  eventing: Service,
  options: Omit<SagaOptions, 'steps' | 'state'> = {},
  inHandler: (name: string, subject: string) => unknown = () => undefined,
) => {
  const note = async <Saga extends { tx: pg.PoolClient; subject: string }>(name: string, saga: Saga): Promise<Saga> => {
    await saga.tx.query('insert into effect (text) values ($1)', [`${saga.subject} ${name}`]);
    await inHandler(name, saga.subject);
    return saga;
  };
  return eventing
    .saga('signup', { steps: ['reserving', 'charging'], state: z.object({ cents: z.number() }), ...options })
    .start('signup.requested', ({ data }, begin) =>
      note(
        'start',
        begin('reserving', { cents: 900 })
          .publish('seat.reserve', {})
          .deadline((data as { ms?: number }).ms ?? never),
      ),
    )
    .on('reserving', 'seat.reserved', (_, saga) =>
      note('reserved', saga.undoWith('seat.release', {}).publish('card.charge', saga.state).goTo('charging')),
    )
    .on('charging', 'card.charged', (_, saga) => note('charged', saga.publish('account.activate', {}).done()))
    .on('charging', 'card.declined', (_, saga) => note('declined', saga.fail('declined')))
    .onDeadline((saga) => note('deadline', saga.fail('too slow')))
    .on('failed', 'seat.reserved', (_, saga) => note('late-reserved', saga.publish('seat.release', {})))
    .on('failed', 'card.charged', (_, saga) => note('late-charged', saga.publish('card.refund', {})))
    .on('failed', 'card.declined', () => undefined);
};

/** Publishes an event of the subject `a`. */
export const send = (services: Services, eventing: Service, type: string, event: Partial<NewEvent> = {}): Promise<void> =>
  services.database.transaction((tx) => eventing.publish(tx, { type, subject: 'a', data: {}, ...event }));

export const column = async <Value = string>({ pool }: Services, text: string, ...values: unknown[]): Promise<Value[]> =>
  (await pool.query<[Value]>({ text, values, rowMode: 'array' })).rows.map(([value]) => value);

/** The types that the service `shop` has published for a subject. */
export const published = (services: Services, subject = 'a'): Promise<string[]> =>
  column(services, `select type from eventing.event_log where service = 'shop' and subject = $1 order by position`, subject);
