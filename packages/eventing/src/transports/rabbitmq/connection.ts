import { EventEmitter, once } from 'node:events';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel, ChannelModel } from 'amqplib';
import { keepRunning, withDeadline } from '../../core/background.js';
import { isError } from '../../core/realms.js';
import { type ConnectOptions, connectToBroker } from './connect.js';
import { addressOf } from './urls.js';

export interface ConnectionOptions extends Pick<ConnectOptions, 'name' | 'tls'> {
  /** Tried in turn, beginning with a random one. */
  readonly urls: readonly string[];
  /** The first attempt waits for this. */
  readonly connectAfter?: Promise<unknown> | undefined;
  /** Runs on every new connection before it is used. */
  readonly prepare: (model: ChannelModel) => Promise<void>;
  readonly onError: (error: unknown) => void;
}

export interface Session {
  readonly model: ChannelModel;
  /** Resolves with the reason when the connection is lost. */
  readonly lost: Promise<Error>;
}

// A cluster answers no declaration until it has given up on a silent node, which takes up to 75 seconds.
const milliseconds = { close: 3_000, answer: 90_000 };

/** A connection that is restored after every loss, until it is closed. */
export class Connection {
  private readonly closing = new AbortController();
  private readonly closed = once(this.closing.signal, 'abort');
  private readonly events = new EventEmitter().setMaxListeners(0);
  /** Resolves when the first attempt to connect has ended. */
  readonly attempted = Promise.race([once(this.events, 'open'), once(this.events, 'failed'), this.closed]);
  private readonly running: Promise<void>;
  private session: Session | undefined;
  private socket: AbortController | undefined;
  private attempts: number;
  private isBlocked = false;
  private lastError: unknown;

  /** Throws TypeError when a URL is not valid. */
  constructor(private readonly options: ConnectionOptions) {
    for (const url of options.urls) {
      if (addressOf(url).protocol === 'amqp' && options.tls) throw new TypeError('tls: needs URLs that begin with amqps://');
    }
    this.attempts = Math.floor(Math.random() * options.urls.length);
    const onError = (error: unknown): void => {
      this.lastError = error;
      this.events.emit('failed');
      options.onError(error);
    };
    this.running = keepRunning(() => this.run(), { signal: this.closing.signal, onError });
  }

  /** Why there is no connection. Undefined while there is one. */
  get failure(): string | undefined {
    if (this.session) return undefined;
    return isError(this.lastError) ? this.lastError.message : 'the connection to RabbitMQ is not open yet';
  }

  get current(): Session | undefined {
    return this.session;
  }

  /** Whether the broker, short of memory or disk, has stopped reading from this connection. */
  get blocked(): boolean {
    return this.isBlocked;
  }

  onUnblocked(listener: () => void): void {
    this.events.on('unblocked', listener);
  }

  /** Resolves with the open connection, or with the next one. Rejects when aborted. */
  async open(signal: AbortSignal): Promise<Session> {
    while (!this.session) await once(this.events, 'open', { signal });
    return this.session;
  }

  async close(): Promise<void> {
    this.closing.abort();
    await this.running;
  }

  /** Closes the socket without waiting for the broker. That ends every wait for an answer. */
  destroy(): void {
    this.closing.abort();
    this.socket?.abort();
  }

  /** Drops the connection without waiting for the broker, and connects to the next URL. */
  reconnect(reason: Error): void {
    this.options.onError(reason);
    this.socket?.abort();
  }

  private async run(): Promise<void> {
    if (this.options.connectAfter) await Promise.race([this.options.connectAfter, this.closed]);
    if (this.closing.signal.aborted) return;
    const socket = new AbortController();
    this.socket = socket;
    const model = await this.connect(socket);
    writeTogether(model);
    const session = { model, lost: this.watch(model) };
    try {
      await Promise.race([this.serve(session), this.closed]);
    } finally {
      this.session = undefined;
      this.isBlocked = false;
      await close(session);
      socket.abort();
    }
  }

  private async serve(session: Session): Promise<never> {
    await withDeadline(this.options.prepare(session.model), milliseconds.answer, () => {
      throw new Error('RabbitMQ does not answer declarations. Check the nodes of its cluster');
    });
    this.session = session;
    this.events.emit('open');
    throw await session.lost;
  }

  private async connect(socket: AbortController): Promise<ChannelModel> {
    const abort = (): void => socket.abort();
    const { urls, name, tls } = this.options;
    this.closing.signal.addEventListener('abort', abort);
    try {
      return await connectToBroker(urls[this.attempts++ % urls.length] ?? '', { name, tls, signal: socket.signal });
    } finally {
      this.closing.signal.removeEventListener('abort', abort);
    }
  }

  private watch(model: ChannelModel): Promise<Error> {
    model.on('blocked', () => (this.isBlocked = true));
    model.on('unblocked', () => {
      this.isBlocked = false;
      this.events.emit('unblocked');
    });
    let cause: Error | undefined;
    model.on('error', (error) => (cause = error));
    return new Promise((resolve) => {
      model.on('close', (error) => resolve(new Error('the connection to RabbitMQ was lost', { cause: error ?? cause })));
    });
  }
}

/**
 * amqplib writes each message to the socket by itself. One write for all messages of a turn of the event loop saves a quarter of the CPU time
 * of publishing, and as much of the broker's.
 */
const writeTogether = ({ connection }: ChannelModel): void => {
  const socket = 'stream' in connection ? connection.stream : undefined;
  if (!(socket instanceof Socket)) return;
  const write = socket.write.bind(socket);
  Object.assign(socket, {
    write: (bytes: Uint8Array) => {
      if (socket.writableCorked === 0) {
        socket.cork();
        process.nextTick(() => socket.uncork());
      }
      return write(bytes);
    },
  });
};

/** amqplib's close() never settles when the connection is lost meanwhile. It rejects when the connection is already lost. */
const close = ({ model, lost }: Session): Promise<unknown> =>
  Promise.race([model.close(), lost, sleep(milliseconds.close, undefined, { ref: false })]).catch(() => undefined);

/** Resolves when the broker has received everything that was sent on the channel, or does not answer. Never rejects. */
export const closeChannel = async (channel: Channel): Promise<void> => {
  // amqplib's close() never settles when the connection is lost meanwhile. It rejects when the channel is already closed.
  await Promise.race([once(channel, 'close'), channel.close(), sleep(milliseconds.close, undefined, { ref: false })]).catch(
    () => undefined,
  );
};

/** A channel that is replaced when an error closes it. */
export class RenewableChannel {
  private channel: Channel | undefined;
  private last: Promise<unknown> = Promise.resolve();

  constructor(readonly model: ChannelModel) {}

  /** Calls take turns, so that the error of one does not close the channel of another. */
  run<Result>(work: (channel: Channel) => Promise<Result>): Promise<Result> {
    const running = this.last.then(async () => {
      this.channel ??= await this.open();
      const { channel } = this;
      try {
        return await work(channel);
      } catch (error) {
        await this.close();
        throw error;
      }
    });
    this.last = running.catch(() => undefined);
    return running;
  }

  async close(): Promise<void> {
    const { channel } = this;
    this.channel = undefined;
    if (channel) await closeChannel(channel);
  }

  private async open(): Promise<Channel> {
    const channel = await this.model.createChannel();
    // An error that closes the channel also rejects the pending call.
    channel.on('error', () => undefined);
    return channel;
  }
}

/** Runs `work` on a new channel and closes it. */
export const withRenewable = async <Result>(
  model: ChannelModel,
  work: (channel: RenewableChannel) => Promise<Result>,
): Promise<Result> => {
  const channel = new RenewableChannel(model);
  try {
    return await work(channel);
  } finally {
    await channel.close();
  }
};
