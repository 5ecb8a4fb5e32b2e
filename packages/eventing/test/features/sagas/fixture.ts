import { until } from '@ordermill/testbed';
import type { NewEvent } from '../../../src/index.js';
import { moveLettersToJobs } from '../../../src/queue/dead-letters.js';
import { readSaga } from '../../../src/features/sagas/stored-sagas.js';
import { Services } from '../../support/services.js';
import { column, send } from './signup.js';

export const once = { retry: { attempts: 1, delays: [] } };
export const day = 86_400_000;

export type Instance = ReturnType<Services['open']>;

/**
 * Adds hooks that give a suite one database and the service `world`, which sends the events. After each test, the hooks
 * stop the instances in `opened` and delete their sagas.
 */
export const useSagaFixture = () => {
  let services: Services;
  let world: Instance;
  const opened: { stop(): Promise<void> }[] = [];

  before(async function () {
    services = await Services.create(this);
    world = services.open({ service: 'world', reportUnrouted: false });
    await world.start();
  });
  after(() => services.close());

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((eventing) => eventing.stop()));
    await services.pool
      .query(`delete from effect; delete from eventing.sagas; delete from eventing.jobs; delete from eventing.dead_letters;
      delete from eventing.event_log where service = 'shop'`);
  });

  const errors: string[] = [];
  const open = (options: Parameters<Services['open']>[0] = {}) => {
    errors.length = 0;
    const eventing = services.open({ reportUnrouted: false, onError: (error) => errors.push(String(error)), ...options });
    opened.push(eventing);
    return eventing;
  };

  /** An instance handles one event of a subject at a time. So this sends an event to a second one, through a namespace of their own. */
  const sendToOther = async (declare: (other: Instance) => unknown, type: string): Promise<void> => {
    const namespace = `${services.namespace}_2`;
    const [other, sender] = [open({ namespace }), open({ namespace, service: 'sender' })];
    declare(other);
    await other.start();
    await sender.start();
    await send(services, sender, type);
  };

  /** Sends the events one after the other, each when all is handled. */
  const play = async (...events: (string | [string, Partial<NewEvent>])[]): Promise<void> => {
    for (const event of events) {
      const [type, fields] = typeof event === 'string' ? [event] : event;
      await send(services, world, type, fields);
      await world.idle();
    }
  };
  const details = (subject = 'a') => readSaga(services.database, 'shop.signup', subject);
  const letters = () => column(services, 'select error from eventing.dead_letters order by id');
  const redrive = async () =>
    moveLettersToJobs(services.database, 'shop.signup', await column(services, 'select letter_id from eventing.dead_letters'));
  const waitsForLock = () =>
    until(async () => {
      const text = `select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock' and query like '%eventing.sagas%'`;
      return (await column(services, text)).length > 0;
    });

  return {
    started: () => ({ services, world }),
    opened,
    errors,
    open,
    sendToOther,
    play,
    details,
    letters,
    redrive,
    waitsForLock,
  };
};
