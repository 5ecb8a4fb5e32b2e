import type pg from 'pg';
import type { Eventing, HandlingOptions } from '../../src/index.js';
import { runScheduleNow } from '../../src/features/cron/schedule-rows.js';
import { Services } from '../support/services.js';

type Service = Eventing<pg.PoolClient>;
type Handler = (call: { subject: string; time: string; attempt: number; tx: pg.PoolClient }) => unknown;

/** One kind of waiting work, so that a rule can be tested against all of them. */
export interface Kind {
  readonly consumer: string;
  readonly table: string;
  /** Opens an instance that handles jobs with these subjects. */
  open(services: Services, options: HandlingOptions, subjects: readonly string[], handler: Handler): Service;
  /** Adds a job for each subject. */
  add(services: Services, instance: Service, subjects: readonly string[]): Promise<unknown>;
}

const withHandler =
  (consumer: string | undefined, more = {}): Kind['open'] =>
  (services, options, _subjects, handler) => {
    const instance = services.open(consumer ? {} : options);
    const target = consumer ? instance.consumer(consumer, { ...options, ...more }) : instance;
    target.on('thing.made', ({ subject, time }, tx, { attempt }) => handler({ subject, time, attempt, tx }));
    return instance;
  };

const publish: Kind['add'] = (services, instance, subjects) => services.publish(instance, subjects);

const schedule =
  (consumer: string | undefined): Kind['add'] =>
  (services, instance, subjects) =>
    services.database.transaction(async (tx) => {
      for (const subject of subjects)
        await instance.schedule(tx, { consumer, key: subject, inMs: 0, type: 'thing.made', subject, data: {} });
    });

export const kinds: Readonly<Record<string, Kind>> = {
  'an event': { consumer: 'shop.work', table: 'jobs', open: withHandler('work'), add: publish },
  'an ordered event': {
    consumer: 'shop.work',
    table: 'held_subjects',
    open: withHandler('work', { ordered: true }),
    add: publish,
  },
  'a timer without a consumer': { consumer: 'shop', table: 'timers', open: withHandler(undefined), add: schedule(undefined) },
  'a timer of a consumer': { consumer: 'shop.work', table: 'jobs', open: withHandler('work'), add: schedule('work') },
  'the run of a schedule': {
    consumer: 'shop.work',
    table: 'schedules',
    open: (services, options, subjects, handler) => {
      const instance = services.open();
      const consumer = instance.consumer('work', options);
      for (const name of subjects)
        consumer.cron(name, { pattern: '0 0 29 2 *' }, ({ subject, time }, tx, { attempt }) =>
          handler({ subject, time, attempt, tx }),
        );
      return instance;
    },
    add: (services, _instance, subjects) =>
      Promise.all(subjects.map((name) => runScheduleNow(services.database, 'shop.work', name))),
  },
  'the deadline of a saga': {
    consumer: 'shop.work',
    table: 'jobs',
    open: (services, options, _subjects, handler) => {
      const instance = services.open();
      let time = '';
      instance
        .saga('work', { steps: ['waiting'], ...options })
        .use(({ events }, next) => ((time = events[0].time), next()))
        .start('thing.made', (_, begin) => begin('waiting').deadline(0))
        .onDeadline(({ subject, attempt, tx }) => handler({ subject, time, attempt, tx }));
      return instance;
    },
    add: publish,
  },
};

export type Rule = (services: Services, kind: Kind) => Promise<void>;

/** The kinds run side by side, each in a database of its own, because most of their time is spent waiting. */
export const forEveryKind = (rule: Rule) =>
  async function (this: Mocha.Context) {
    const check = async ([name, kind]: [string, Kind]): Promise<void> => {
      const services = await Services.create(this, 'on PostgreSQL');
      try {
        await rule(services, kind);
      } catch (cause) {
        throw new Error(`${name}: ${String(cause)}`, { cause });
      } finally {
        await services.close();
      }
    };
    await Promise.all(Object.entries(kinds).map(check));
  };
