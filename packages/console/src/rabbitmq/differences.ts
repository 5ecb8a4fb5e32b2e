import { hasReplyCode, type RenewableChannel } from '@ordermill/eventing/internal';
import { isError } from '@ordermill/kernel';
import { replyCodes } from './connection.js';

type Value = string | number | boolean | undefined;
type Arguments = Readonly<Record<string, Value>>;

/** An argument or property of a queue or an exchange. Undefined means that it is not set. */
export interface Difference {
  readonly argument: string;
  readonly current: Value;
  readonly wanted: Value;
}

/** How a queue that exists differs from a durable queue with these arguments. Needs the configure right. */
export const differencesOfQueue = (channel: RenewableChannel, queue: string, wanted: Arguments): Promise<readonly Difference[]> =>
  findDifferences({ durable: true, auto_delete: false, ...wanted }, ({ durable, auto_delete: autoDelete, ...rest }) =>
    channel.run((open) =>
      open.assertQueue(queue, { durable: durable === true, autoDelete: autoDelete === true, arguments: rest }),
    ),
  );

/** How an exchange that exists differs from a durable topic exchange. Only the first difference is found. */
export const differencesOfExchange = (channel: RenewableChannel, exchange: string): Promise<readonly Difference[]> =>
  findDifferences({ type: 'topic', durable: true, auto_delete: false, internal: false }, () =>
    channel.run((open) => open.assertExchange(exchange, 'topic', { durable: true })),
  );

const maxDeclarations = 30;

/**
 * AMQP has no way to read the arguments of a queue. But when RabbitMQ refuses a declaration, it names one argument that differs, with its current
 * value. So this declares again with that value, until RabbitMQ accepts the declaration.
 */
const findDifferences = async (
  wanted: Arguments,
  declare: (assumed: Arguments) => Promise<unknown>,
): Promise<readonly Difference[]> => {
  const found = new Map<string, Difference>();
  const assumed = { ...wanted };
  for (let declarations = 0; declarations < maxDeclarations; declarations += 1) {
    const refusal = await declare(assumed).then(() => undefined, parseRefusal);
    if (!refusal) break;
    const { argument, current } = refusal;
    found.set(argument, { argument, current, wanted: wanted[argument] });
    if (assumed[argument] === current) break;
    assumed[argument] = current;
  }
  return [...found.values()];
};

/**
 * Reads a reply such as "inequivalent arg 'x-delivery-limit' for queue …: received … but current is the value '20' of type 'long'", and rethrows
 * any other error. RabbitMQ cuts a reply at 255 bytes. The value then reads as not set, so the next declaration omits it and gets a shorter reply.
 */
const parseRefusal = (error: unknown): Omit<Difference, 'wanted'> => {
  const reply = isError(error) && hasReplyCode(error, replyCodes.preconditionFailed) ? error.message : '';
  const argument = /inequivalent arg '([^']+)'/.exec(reply)?.[1];
  if (argument === undefined) throw error;
  const text = /but current is (?:the value )?'([^']*)'/.exec(reply)?.[1];
  if (text === 'true' || text === 'false') return { argument, current: text === 'true' };
  return { argument, current: /^-?\d+$/.test(text ?? '') ? Number(text) : text };
};
