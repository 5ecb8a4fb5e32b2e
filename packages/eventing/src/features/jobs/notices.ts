import { type HandlerService, timersWork } from '../../consumers/handler-list.js';
import type { ConsumerContext, ConsumerExtension } from '../../consumers/sources.js';
import type { Queryable } from '../../core/database-client.js';
import { contextOf, type OnError, withoutErrorName } from '../../core/errors.js';
import type { CloudEvent } from '../../core/event.js';
import { EventTypes } from '../../core/event-types.js';
import type { Envelope, Failure, Message, Outcome } from '../../core/ports.js';
import { HandlerInvoker, type Handler } from '../../engine/handler-invoker.js';
import type { BatchContext, DeadLetterHandler } from '../../engine/consumer-types.js';
import type { Work } from '../../engine/tasks.js';
import type { TransactionInbox } from '../../postgres/inbox.js';
import { hashOf, storable, uuidOf } from '../../postgres/sql.js';
import { base64Of, envelopeOf, errorTextOf, readMessage } from '../../queue/stored-messages.js';
import { type QueueTable, usualClaimMs } from '../../queue/table.js';

// A notice is a pending call of `onDeadLetter`: a copy of the failed message, which is stored before its dead letter.

/** Notices wait in eventing.jobs under the name of their consumer with this suffix, so that no reader of events claims them. */
export const noticesSuffix = ' notices';

/** After the last of these delays, a notice is retried at that interval until it succeeds. */
const delays = [1_000, 10_000, 60_000] as const;

/** This has no `moveTimes`, because `eventsTable` already moves all rows without a key. */
export const noticesTable: QueueTable = {
  kind: 'notices',
  name: 'eventing.jobs',
  functions: 'events',
  consumerSuffix: noticesSuffix,
  claimMs: usualClaimMs,
  afterLastFailure: 'dead-letter',
  maxFailedDeliveries: () => delays.length,
  toMessage: readMessage,
};

interface NoticesOptions<Tx> {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly handler: DeadLetterHandler<Tx>;
  readonly shared: HandlerService<Tx>;
  readonly inbox: TransactionInbox<Tx>;
  /** Decodes the consumer's events. */
  readonly decode: Work['decode'];
}

/** Calls `onDeadLetter` in a transaction, with an inbox record of its own for each dead letter. */
export const noticesWorkOf = <Tx>({ consumer, handler, shared, inbox, decode }: NoticesOptions<Tx>): Work => {
  const notices = new WeakMap<CloudEvent, Envelope['notice']>();
  return {
    ...timersWork,
    finalReasons: [],
    decode: (message) => {
      const event = (message.envelope?.kind ? timersWork.decode : decode)(message);
      notices.set(event, message.envelope?.notice);
      return event;
    },
    run: async (attempt) => {
      const [event, other] = attempt.events;
      const notice = event && notices.get(event);
      // Notices are never handled as a batch. Returning the events makes the scheduler attempt each one alone.
      if (other || !notice) return attempt.events;
      const handle = (copy: Parameters<typeof handler>[0], tx: Tx, { signal }: BatchContext): unknown =>
        handler(copy, tx, { signal, reason: notice.reason, error: withoutErrorName(notice.error) });
      const invoker = new HandlerInvoker(consumer, { ...shared, types: new EventTypes(undefined) });
      invoker.handlers.push({ pattern: '#', bindings: [], handle: handle as Handler['handle'] });
      await inbox.perHandler.once(attempt, event, [` dead letter ${notice.id}`], (tx) =>
        invoker.callWithTransaction(attempt, [event], tx),
      );
      return undefined;
    },
  };
};

/** Stores a notice before each dead letter of a consumer, and reads them. */
export const noticesOf = (
  database: Queryable,
  { definition: { name: consumer }, processorOf, expect }: ConsumerContext,
  work: Work,
  onError: OnError,
): ConsumerExtension => {
  const process = processorOf(work);
  const withDelay = (outcome: Outcome, { failedDeliveries }: Message): Outcome => {
    const ms = delays[failedDeliveries] ?? delays[2];
    return outcome.type === 'retry' && !outcome.uncounted ? { ...outcome, delay: { tier: ms, ms } } : outcome;
  };
  return {
    sources: [
      {
        table: noticesTable,
        process: async (messages, signal) =>
          (await process(messages, signal)).map((outcome, index) => withDelay(outcome, messages[index] as Message)),
        onSettled: ({ message }, outcome) => {
          if (outcome.type !== 'retry') return;
          const event = outcome.failure.event && work.decode(message as Message);
          const text = `onDeadLetter of ${consumer} failed, and will be retried in ${outcome.delay.ms} ms: ${outcome.failure.error}`;
          onError(new Error(text), { part: 'handler', consumer, ...(event && contextOf(event)) });
        },
      },
    ],
    beforeDeadLetter: async (message, failure) => {
      await storeNotice(database, consumer, message, failure);
      expect(noticesTable);
      return true;
    },
  };
};

/** If the process ends before the dead letter is stored, the message fails again. Its second notice has the same id, and so has no effect. */
const storeNotice = async (database: Queryable, consumer: string, message: Message, failure: Failure): Promise<void> => {
  const { body, envelope = { exchange: '', routingKey: '', properties: {} }, earlier } = message;
  const { event, reason, error } = failure;
  if (!event) return;
  const id = uuidOf(JSON.stringify([consumer, event.id, hashOf(body), earlier?.tries, earlier?.letterId]));
  await database.query({
    text: `insert into eventing.jobs (id, consumer, event_id, type, subject, body, envelope)
           values ($1::text::uuid, $2::text, $3::text, $4::text, $5::text, decode($6::text, 'base64'), $7::text) on conflict (id) do nothing`,
    values: [
      id,
      consumer + noticesSuffix,
      ...[event.id, event.type, event.subject].map(storable),
      base64Of(body),
      envelopeOf({ envelope: { ...envelope, notice: { id, reason, error: errorTextOf(error) } } }),
    ],
  });
};
