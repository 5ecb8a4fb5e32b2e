import type pg from 'pg';
import type { CloudEvent, Eventing } from '../../src/index.js';
import { type Services, textOf, writeEffect } from '../support/services.js';

export const hour = 3_600_000;
export const once = { attempts: 1, delays: [] };

/** `a1` has the key and the subject `a`, and the data `{ text: 'a1' }`. */
export const timer = (text: string, inMs = 0, consumer: string | null = 'mail') => {
  const key = text.replace(/\d+$/, '');
  return { ...(consumer && { consumer }), key, inMs, type: 'mail.due', subject: key, data: { text } };
};

export const setTimers = (
  services: Services,
  shop: Eventing<pg.PoolClient>,
  ...timers: readonly ReturnType<typeof timer>[]
): Promise<void> =>
  services.database.transaction(async (tx) => {
    for (const one of timers) await shop.schedule(tx, one);
  });

/** The timers of named consumers, the earliest first. */
export const listNamedTimers = (services: Services) =>
  services.database.query<{ key: string; isRunning: boolean }>({
    text: `select key, coalesce(claimed_until >= now(), false) as "isRunning" from eventing.jobs where key is not null order by due, id`,
  });

export const timerKeys = async (services: Services): Promise<string[]> => (await listNamedTimers(services)).map(({ key }) => key);

/** Starts an instance with the consumer `mail`. The handler of `a1` waits for the gate. */
export const withHandler = (eventing: Eventing<pg.PoolClient>, transaction: boolean, steps: string[], opened: Promise<void>) => {
  const handle = async (event: CloudEvent, write: () => Promise<unknown>): Promise<void> => {
    steps.push(`begin ${textOf(event)}`);
    if (textOf(event) === 'a1') await opened;
    await write();
    steps.push(`end ${textOf(event)}`);
  };
  const options = { concurrency: 1, prefetch: 4, retry: once };
  if (transaction) eventing.consumer('mail', options).on('mail.due', (event, tx) => handle(event, () => writeEffect(event, tx)));
  else
    eventing
      .consumer('mail', { ...options, transaction })
      .on('mail.due', (event, context) => handle(event, () => context.transaction((tx) => writeEffect(event, tx))));
  return eventing.start();
};
