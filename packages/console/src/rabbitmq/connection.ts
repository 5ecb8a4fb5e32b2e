import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemProblem } from '@ordermill/contracts/library';
import { connectToBroker, hasReplyCode } from '@ordermill/eventing/internal';
import { DomainError, isError } from '@ordermill/kernel';
import type { ChannelModel } from 'amqplib';

const milliseconds = { connect: 5_000, close: 3_000, busy: 15_000, poll: 50 };

/**
 * Runs `work` on a new connection to the first URL that answers. Rejects with a DomainError `broker_unavailable` when none does, or when the
 * connection is lost.
 */
export const withConnection = async <Result>(
  urls: readonly string[],
  work: (model: ChannelModel) => Promise<Result>,
): Promise<Result> => {
  const model = await open(urls);
  let cause: unknown;
  model.on('error', (error) => {
    cause = error;
  });
  const lost = new Promise<never>((_resolve, reject) =>
    model.on('close', () => reject(new BrokerUnavailable(new Error('the connection was lost', { cause })))),
  );
  lost.catch(() => undefined); // it also rejects after an ordinary close
  try {
    return await Promise.race([work(model), lost]);
  } catch (error) {
    throw hasReplyCode(error, replyCodes.accessRefused) ? new BrokerUnavailable(error) : error;
  } finally {
    await Promise.race([model.close(), lost, sleep(milliseconds.close, undefined, { ref: false })]).catch(() => undefined);
  }
};

const open = async (urls: readonly string[]): Promise<ChannelModel> => {
  const failures: string[] = [];
  for (const url of urls) {
    try {
      return await connectToBroker(url, { name: 'ordermill operations', timeoutMs: milliseconds.connect });
    } catch (error) {
      failures.push(describe(error));
    }
  }
  throw new BrokerUnavailable(new Error(failures.join('; ')));
};

const describe = (error: unknown): string => (isError(error) ? error.message : String(error));

export const replyCodes = { accessRefused: 403, notFound: 404, resourceLocked: 405, preconditionFailed: 406 };

/** For `catch`: returns undefined when RabbitMQ has answered with one of these codes. */
export const unlessReply =
  (...codes: readonly number[]) =>
  (error: unknown): undefined => {
    if (!codes.some((code) => hasReplyCode(error, code))) throw error;
  };

/**
 * Takes a lock that is released when the connection ends: an exclusive queue, because quorum queues have no exclusive consumers. Rejects with
 * a DomainError `dead_letters_busy` when another connection holds it for long. Resolves with false when the account may not create the queue.
 */
export const lock = async (model: ChannelModel, name: string): Promise<boolean> => {
  const deadline = performance.now() + milliseconds.busy;
  for (;;) {
    const channel = await model.createChannel();
    channel.on('error', () => undefined);
    try {
      await channel.assertQueue(name, { exclusive: true, durable: false });
      return true;
    } catch (error) {
      if (hasReplyCode(error, replyCodes.accessRefused)) return false;
      if (!hasReplyCode(error, replyCodes.resourceLocked)) throw error;
      if (performance.now() > deadline) throw busy(lockedMessage(name), error);
      await sleep(milliseconds.poll);
    }
  }
};

export class BrokerUnavailable extends DomainError {
  /** False if RabbitMQ answers, but denies access. */
  readonly isUnreachable: boolean;

  constructor(cause: unknown) {
    const isUnreachable = !hasReplyCode(cause, replyCodes.accessRefused);
    const message = `RabbitMQ ${isUnreachable ? 'cannot be reached' : 'denied access'}: ${describe(cause)}`;
    super('unavailable', 'broker_unavailable', message, { cause });
    this.isUnreachable = isUnreachable;
  }
}

export type BrokerProblem = Pick<SystemProblem, 'code' | 'message' | 'unreachable'>;

export const toBrokerProblem = (error: unknown): BrokerProblem => ({
  code: 'broker_unavailable',
  message: describe(error),
  unreachable: error instanceof BrokerUnavailable && error.isUnreachable,
});

export const busy = (
  message = 'Another operator is reading these dead letters. Try again in a moment.',
  cause?: unknown,
): DomainError => new DomainError('conflict', 'dead_letters_busy', message, { cause });

/** RabbitMQ 4.3 keeps an exclusive queue while its node is down, and no client may delete it. */
const lockedMessage = (name: string): string =>
  'These dead letters are locked, by another reader or by a RabbitMQ node that went down during a read. ' +
  `Try again. If a node is down and the lock stays, run: rabbitmqctl delete_queue -p VHOST ${name}`;

export const describeMissing = (queue: string): string =>
  `RabbitMQ has no queue ${queue}, although its consumer is running. ` +
  'Check that the console and the service use the same virtual host and namespace, and that every node has joined the cluster.';
