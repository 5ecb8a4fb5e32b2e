import { EventEmitter } from 'node:events';
import type { ChannelModel, ConfirmChannel } from 'amqplib';
import { expect } from 'chai';
import { useFakeTimers } from 'sinon';
import { type Publication, Publisher, type PublisherOptions, Unroutable } from '../../../src/transports/rabbitmq/publisher.js';

interface Sent {
  readonly routingKey: string;
  readonly confirm: (error?: Error) => void;
}

/** A channel on which the test confirms each publication. */
class FakeConfirmChannel extends EventEmitter {
  readonly sent: Sent[] = [];
  /** What `publish` returns: whether the buffer has room. */
  writable = true;
  closed = false;

  publish(
    _exchange: string,
    routingKey: string,
    _body: Buffer,
    _options: object,
    confirm: (error: Error | null) => void,
  ): boolean {
    if (routingKey.length > 255) throw new RangeError('too long for AMQP');
    this.sent.push({ routingKey, confirm: (error) => confirm(error ?? null) });
    return this.writable;
  }

  get keys(): readonly string[] {
    return this.sent.map(({ routingKey }) => routingKey);
  }

  /** As amqplib does: rejects the confirms first, then emits `close`. */
  lose(): void {
    for (const { confirm } of this.sent) confirm(new Error('channel closed'));
    this.emit('close');
  }

  close(): Promise<void> {
    this.closed = true;
    this.emit('close');
    return Promise.resolve();
  }
}

/** Opens a new fake channel for every call. */
class FakeConnection implements Pick<PublisherOptions['connection'], 'blocked' | 'open'> {
  readonly channels: FakeConfirmChannel[] = [];
  reconnects = 0;
  blocked = false;
  private readonly events = new EventEmitter();

  /** `prepare` is called with each new channel. */
  constructor(private readonly prepare: (channel: FakeConfirmChannel) => void = () => undefined) {}

  onUnblocked(listener: () => void): void {
    this.events.on('unblocked', listener);
  }

  unblock(): void {
    this.blocked = false;
    this.events.emit('unblocked');
  }

  reconnect(): void {
    this.reconnects += 1;
    this.channels.at(-1)?.lose();
  }

  open(): ReturnType<PublisherOptions['connection']['open']> {
    const createConfirmChannel = (): Promise<ConfirmChannel> => {
      const channel = new FakeConfirmChannel();
      this.prepare(channel);
      this.channels.push(channel);
      this.events.emit('channel');
      return Promise.resolve(channel as unknown as ConfirmChannel);
    };
    return Promise.resolve({
      model: Object.assign(new EventEmitter(), { createConfirmChannel }) as unknown as ChannelModel,
      lost: new Promise<Error>(() => undefined),
    });
  }

  async channel(number: number): Promise<FakeConfirmChannel> {
    for (;;) {
      const channel = this.channels[number - 1];
      if (channel) return channel;
      await new Promise((resolve) => this.events.once('channel', resolve));
    }
  }
}

const publication = (routingKey: string, more: Partial<Publication> = {}): Publication => ({
  exchange: 'events',
  routingKey,
  body: Buffer.from('{}'),
  options: {},
  ...more,
});

const settled = async (promises: readonly Promise<void>[]): Promise<string> => {
  const states = promises.map(() => '.');
  const set = (index: number, state: string) => () => (states[index] = state);
  for (const [index, promise] of promises.entries()) promise.then(set(index, '+'), set(index, '-'));
  await new Promise((resolve) => setImmediate(resolve));
  return states.join('');
};

describe('Publisher', () => {
  const open = async (window = 10, prepare?: ConstructorParameters<typeof FakeConnection>[0]) => {
    const connection = new FakeConnection(prepare);
    const errors: unknown[] = [];
    const publisher = new Publisher({ connection, window, onError: (error) => errors.push(error) });
    const publish = (...keys: readonly string[]) => keys.map((key) => publisher.publish(publication(key)));
    return { connection, publisher, publish, errors, channel: await connection.channel(1) };
  };

  it('waits for a channel, then publishes in the order of the calls', async () => {
    const connection = new FakeConnection();
    const publisher = new Publisher({ connection, window: 10, onError: () => undefined });
    const results = ['a', 'b', 'c'].map((key) => publisher.publish(publication(key)));
    const channel = await connection.channel(1);
    expect(await settled(results)).to.equal('...');
    expect(channel.keys).to.deep.equal(['a', 'b', 'c']);
    channel.sent[1]?.confirm();
    expect(await settled(results)).to.equal('.+.');
  });

  it('has at most `window` unconfirmed publications, and sends the next after each confirm', async () => {
    const { channel, publish } = await open(2);
    const results = publish('a', 'b', 'c', 'd');
    expect(await settled(results)).to.equal('....');
    expect(channel.keys).to.deep.equal(['a', 'b']);
    channel.sent[0]?.confirm();
    expect(channel.keys).to.deep.equal(['a', 'b', 'c']);
  });

  it('waits while the buffer of the channel is full', async () => {
    const { channel, publish } = await open(10, (fresh) => (fresh.writable = false));
    await settled(publish('a', 'b'));
    expect(channel.keys).to.deep.equal(['a']);
    channel.emit('drain');
    expect(channel.keys).to.deep.equal(['a', 'b']);
  });

  it('waits while the broker blocks the connection', async () => {
    const { connection, channel, publish } = await open();
    connection.blocked = true;
    await settled(publish('a'));
    expect(channel.keys).to.deep.equal([]);
    connection.unblock();
    expect(channel.keys).to.deep.equal(['a']);
  });

  it('rejects publications that the broker refuses or that AMQP cannot encode', async () => {
    const { channel, publish } = await open();
    const results = publish('a', 'x'.repeat(256), 'b');
    await settled(results);
    channel.sent[0]?.confirm(new Error('message nacked'));
    channel.sent[1]?.confirm();
    expect(await settled(results)).to.equal('--+');
  });

  it('opens another channel after a refusal, when all confirms have arrived', async () => {
    const { connection, channel, publish } = await open(2);
    const results = publish('a', 'b', 'c');
    channel.sent[0]?.confirm(new Error('message nacked'));
    expect(await settled(results)).to.equal('-..');
    expect(connection.channels.length).to.equal(1);
    channel.sent[1]?.confirm();
    const next = await connection.channel(2);
    expect(await settled(results)).to.equal('-+.');
    expect(channel.closed).to.equal(true);
    expect(connection.reconnects).to.equal(0);
    expect(next.keys).to.deep.equal(['c']);
  });

  it('rejects unconfirmed publications when the channel is lost, and sends waiting ones on the next', async () => {
    const { connection, channel, publish } = await open(2);
    const results = publish('a', 'b', 'c');
    await settled(results);
    channel.lose();
    const next = await connection.channel(2);
    expect(await settled(results)).to.equal('--.');
    expect(next.keys).to.deep.equal(['c']);
    expect(channel.keys).to.deep.equal(['a', 'b']);
  });

  it('sends no later publication of a subject after a refusal', async () => {
    const { channel, publisher } = await open(10);
    const results = ['one', 'one', 'two', 'one'].map((subject, index) =>
      publisher.publish(publication(`${subject}-${index}`, { subject })),
    );
    await settled(results);
    expect(channel.keys).to.deep.equal(['one-0', 'two-2']);
    channel.sent[0]?.confirm();
    await settled(results);
    expect(channel.keys).to.deep.equal(['one-0', 'two-2', 'one-1']);
    channel.sent[2]?.confirm(new Error('message nacked'));
    expect(await settled(results)).to.equal('+-.-');
    expect(channel.keys).to.deep.equal(['one-0', 'two-2', 'one-1']);
  });

  it('rejects later publications of a subject when an earlier one fails', async () => {
    const { connection, channel, publisher } = await open(1);
    const results = ['one', 'two', 'one', 'two', 'one'].map((subject, index) =>
      publisher.publish(publication(`${subject}-${index}`, { subject })),
    );
    await settled(results);
    channel.lose();
    const next = await connection.channel(2);
    expect(await settled(results)).to.equal('-.-.-');
    next.sent[0]?.confirm();
    expect(next.keys).to.deep.equal(['two-1', 'two-3']);
  });

  it('rejects a mandatory publication that was returned, although it is confirmed', async () => {
    const { channel, publisher } = await open();
    const mandatory = ['gone', 'there'].map((queue) => publisher.publish(publication(queue, { options: { mandatory: true } })));
    const event = publisher.publish(publication('gone'));
    await settled([]);
    channel.emit('return', { fields: { exchange: 'events', routingKey: 'gone' }, content: Buffer.from('{}') });
    for (const { confirm } of channel.sent) confirm();
    expect(await settled([...mandatory, event])).to.equal('-++');
    const error: unknown = await mandatory[0]?.catch((reason: unknown) => reason);
    expect(error).to.be.instanceOf(Unroutable);
  });

  it('reconnects when a confirm does not arrive, unless the broker blocks', async () => {
    const clock = useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout', 'clearTimeout'] });
    try {
      const { connection, publish } = await open(1);
      const results = publish('a', 'b');
      await settled(results);
      connection.blocked = true;
      await clock.tickAsync(300_000);
      expect(await settled(results)).to.equal('..');
      expect(connection.reconnects).to.equal(0);
      connection.unblock();
      await clock.tickAsync(66_000);
      expect(await settled(results)).to.equal('-.');
      expect(connection.reconnects).to.equal(1);
      expect((await connection.channel(2)).keys).to.deep.equal(['b']);
    } finally {
      clock.restore();
    }
  });

  it('withdraws a publication that is aborted before it is sent', async () => {
    const { channel, publisher } = await open(1);
    const abort = new AbortController();
    const results = ['a', 'b', 'c'].map((key) => publisher.publish(publication(key), key === 'c' ? undefined : abort.signal));
    await settled(results);
    abort.abort();
    expect(await settled([...results, publisher.publish(publication('d'), abort.signal)])).to.equal('.-.-');
    channel.sent[0]?.confirm();
    expect(channel.keys).to.deep.equal(['a', 'c']);
  });

  it('rejects waiting publications when it is closed, and waits for pending confirms', async () => {
    const { channel, publisher, publish } = await open(1);
    const results = publish('a', 'b');
    await settled(results);
    const closed = publisher.close();
    expect(await settled([...results, closed, publisher.publish(publication('c'))])).to.equal('.-.-');
    channel.sent[0]?.confirm();
    await closed;
    expect(await settled(results)).to.equal('+-');
  });
});
