import { setTimeout as sleep } from 'node:timers/promises';
import type { CloudEvent } from '@ordermill/eventing';
import type { Service } from './handlers.js';
import { defaultConsumer, type EventData, type Renewal, renewalConsumers, renewalRounds, renewalTypes } from './settings.js';

/** The data of a timer. `key` names the request that has set its first round. */
interface Round extends Renewal {
  readonly key: string;
  readonly round: number;
  readonly planned: string;
}

const milliseconds = { betweenRounds: 100, work: 400 };
/** A request can wait for the locks of a frozen process, so it gets many short attempts. */
const options = { concurrency: 2, timeoutMs: 3_000, retry: { attempts: 1, delays: Array.from({ length: 100 }, () => 500) } };

/** Timers that set their own key again, and a consumer that replaces or cancels them meanwhile. Each writes a row of `renewal_effects`. */
export const addRenewals = ({ eventing, client, journal, settings }: Service): void => {
  const set = (tx: unknown, subject: string, { consumer, ...round }: Omit<Round, 'planned'>): Promise<unknown> => {
    const at = new Date(Date.now() + milliseconds.betweenRounds);
    const data = { ...round, consumer, planned: at.toISOString() };
    const timer = { key: subject, at, type: renewalTypes.due, subject, data };
    return eventing.schedule(tx, consumer === defaultConsumer || consumer === null ? timer : { ...timer, consumer });
  };
  /** `is_superseded`: a later request for the timer has committed before this transaction. */
  const write = (tx: unknown, subject: string, key: string, round: number, { shiftMs = 0, isCancel = false }): Promise<unknown> =>
    client.run(
      tx,
      `insert into renewal_effects (subject, request, round, is_cancel, shift_ms, is_superseded, process, at)
       select '${subject}', '${key}', ${round}, ${isCancel}, ${shiftMs},
         coalesce(max(position) > min(position) filter (where request = '${key}'), false),
         '${settings.process}', clock_timestamp()
       from renewal_effects where subject = '${subject}' and round = 0`,
    );

  eventing.consumer(renewalConsumers.requests, options).on(renewalTypes.requested, async ({ subject, data }, tx) => {
    const { key, renewal } = data as EventData;
    // The requests for one timer take turns, so that their rows have the order of their commits. Its rounds do not take this lock.
    await client.run(tx, `select pg_advisory_xact_lock(hashtext('${subject}'))::text`);
    await (renewal?.consumer ? set(tx, subject, { ...renewal, key, round: 1 }) : eventing.cancel(tx, subject));
    await write(tx, subject, key, 0, { isCancel: !renewal?.consumer });
  });

  const renew = async ({ subject, time, data }: CloudEvent, tx: unknown): Promise<void> => {
    const own = data as Round;
    const { key, round, planned, setsFirst, failures } = own;
    if (round === 1 && journal.count(`renewal ${key}`) <= failures) throw new Error(`${key} throws`);
    if (!setsFirst) await sleep(milliseconds.work);
    if (round < renewalRounds) await set(tx, subject, { ...own, round: round + 1 });
    if (setsFirst) await sleep(milliseconds.work);
    await write(tx, subject, key, round, { shiftMs: Date.parse(time) - Date.parse(planned) });
  };
  eventing.on(renewalTypes.due, renew);
  eventing.consumer(renewalConsumers.named, options).on(renewalTypes.due, renew);
  eventing
    .consumer(renewalConsumers.withoutTransaction, { ...options, transaction: false })
    .on(renewalTypes.due, (event, { transaction }) => transaction((tx) => renew(event, tx)));
};
