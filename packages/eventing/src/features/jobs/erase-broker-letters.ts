// Erases the dead letters that wait in RabbitMQ. AMQP cannot search a queue, so this receives every letter, acknowledges the matching ones,
// and closes its channel, which returns the others.
import { setTimeout as sleep } from 'node:timers/promises';
import type { ChannelModel, GetMessage } from 'amqplib';
import { readEnvelope } from '../../core/codec.js';
import type { Queryable } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { extensionsOf } from '../../core/extensions.js';
import { indexKeyOf, storable } from '../../postgres/sql.js';
import { type ConnectOptions, connectToBroker } from '../../transports/rabbitmq/connect.js';
import { RenewableChannel } from '../../transports/rabbitmq/connection.js';
import { deadLetterArguments, hasReplyCode, isRefusal, namesOf, replyCodes } from '../../transports/rabbitmq/topology.js';
import type { Filter } from './erase-filter.js';
import type { Step } from './erase-rows.js';

export interface BrokerAccess extends Pick<ConnectOptions, 'tls'> {
  /** Undefined if the caller knows no RabbitMQ. */
  readonly urls: readonly string[] | undefined;
}

interface Consumer {
  readonly consumer: string;
  readonly namespace: string;
}

const milliseconds = { return: 15_000, poll: 25 };
const none: Step = { deleted: 0, matching: 0 };

/** Rejects if a consumer is known to have dead letters that cannot be read, because they may hold the data. */
export async function* eraseBrokerLetters(database: Queryable, filter: Filter, broker: BrokerAccess): AsyncGenerator<Step> {
  const consumers = await database.query<Consumer>({ text: readConsumers, values: [filter.service] });
  const rejectIfAnyLetters = async ({ consumer }: Consumer, remedy: string, cause?: unknown): Promise<Step> => {
    if ((await database.query({ text: findRecordedLetter, values: [consumer] })).length === 0) return none;
    const message = `The dead letters of ${consumer} in RabbitMQ were not erased. Discard them in the console, or ${remedy}.`;
    throw new Error(message, { cause });
  };
  const { urls, tls } = broker;
  if (!urls || consumers.length === 0) {
    for (const consumer of consumers) await rejectIfAnyLetters(consumer, 'pass its URL as broker or AMQP_URL');
    return;
  }
  const model = await connectToAny(urls, tls);
  try {
    for (const consumer of consumers)
      yield await eraseInQueue(model, database, consumer, filter).catch((error: unknown) => {
        if (hasReplyCode(error, replyCodes.notFound)) return none;
        // A console is reading the queue and hides its letters, so the caller must come again.
        if (hasReplyCode(error, replyCodes.resourceLocked)) return { deleted: 0, matching: 1 };
        if (!isRefusal(error)) throw error;
        return rejectIfAnyLetters(
          consumer,
          'let this account configure their queue, which must have the arguments in the manual',
          error,
        );
      });
  } finally {
    await Promise.allSettled([model.close()]);
  }
}

const connectToAny = async ([url = '', ...others]: readonly string[], tls: BrokerAccess['tls']): Promise<ChannelModel> => {
  try {
    const model = await connectToBroker(url, { name: 'eventing erase', tls });
    // A failure of the connection also rejects the call that is pending, so the event needs no handling.
    return model.on('error', () => undefined);
  } catch (error) {
    if (others.length === 0) throw error;
    return connectToAny(others, tls);
  }
};

const eraseInQueue = async (model: ChannelModel, database: Queryable, owner: Consumer, filter: Filter): Promise<Step> => {
  const queue = namesOf(owner.namespace, owner.consumer).deadLetters;
  const channel = new RenewableChannel(model);
  const count = async (): Promise<number> => (await channel.run((open) => open.checkQueue(queue))).messageCount;
  const next = (): Promise<GetMessage | false> => channel.run((open) => open.get(queue));
  // This rejects if the queue is missing, which the next step would otherwise create.
  await count();
  // Reading counts as a delivery. RabbitMQ refuses this declaration if the queue has a lower delivery limit, at which it would delete letters.
  await channel.run((open) => open.assertQueue(queue, { arguments: deadLetterArguments }));
  // Consoles take the same lock. It ends with the connection.
  await channel.run((open) => open.assertQueue(`${queue}.operator`, { exclusive: true, durable: false }));
  let deleted = 0;
  let kept = 0;
  for (let message = await next(); message; message = await next()) {
    const letter = message;
    const event = identify(letter);
    if (event && matches(event, filter)) {
      await noteErased(database, owner.consumer, event);
      await channel.run((open) => Promise.resolve(open.ack(letter)));
      deleted += 1;
    } else {
      kept += 1;
    }
  }
  await channel.close();
  // The next reader must see all letters.
  const deadline = performance.now() + milliseconds.return;
  while ((await count()) < kept && performance.now() < deadline) await sleep(milliseconds.poll);
  return { deleted, matching: deleted };
};

type Identity = Pick<CloudEvent, 'source' | 'id' | 'subject'>;

/** A letter in a team's own format has only headers to say which event it is. */
const identify = ({ content, properties: { headers = {} } }: GetMessage): Identity | undefined => {
  const { 'x-ordermill-event-source': source = '', 'x-ordermill-event-id': id, 'x-ordermill-subject': subject } = headers;
  const noted = id === undefined ? undefined : { source: String(source), id: String(id), subject: String(subject) };
  return readEnvelope(content) ?? noted;
};

const matches = (event: Identity, { subject, extensions = [] }: Filter): boolean => {
  const own = new Set(Object.entries(extensionsOf(event)).map(([name, value]) => JSON.stringify({ [name]: value })));
  const hasExtensions = extensions.every((spellings) => spellings.some((json) => own.has(json)));
  return hasExtensions && (subject === undefined || subject === event.subject);
};

/** Keeps the console from reporting the event as lost, because sending it again would undo the erasure. */
const noteErased = async (database: Queryable, consumer: string, { source, id }: Identity): Promise<void> => {
  await database.query({
    text: `with ended as (delete from eventing.retries where source = $2::text and id = $3::text and service = $1::text)
           insert into eventing.erased_events (consumer, event_id) values ($1::text, $4::text) on conflict do nothing`,
    values: [consumer, indexKeyOf(source), indexKeyOf(id), storable(id)],
  });
};

/** The service's consumers whose queue is in RabbitMQ. */
const readConsumers = `
  select consumer, namespace from eventing.consumers
  where service = $1::text and patterns <> '[]'
    and not exists (select from eventing.queues where consumer = consumers.consumer and not has_broker)
  order by consumer`;

/** A dead letter in RabbitMQ that was neither handled nor discarded. The id of a letter begins with the name of its consumer. */
const findRecordedLetter = `
  select 1 as found from eventing.retries letter
  where service = $1::text and kind = 'dead letter' and not exists (
    select from eventing.operations
    where event_id = letter.id and action = 'discard' and regexp_replace(letter_id, '[.][^.]+$', '') = $1::text)
  limit 1`;
