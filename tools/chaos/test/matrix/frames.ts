import type { Interceptor, Passed } from '@ordermill/testbed/eventing';

interface AnyMessage {
  /** The same object for everything on one connection. */
  readonly connection: object;
  readonly from: 'client' | 'server';
}

/** A message of PostgreSQL: https://www.postgresql.org/docs/current/protocol-message-formats.html */
export interface DatabaseMessage extends AnyMessage {
  readonly server: 'database';
  /** Without its prefix: `order` for `ordermill_order`. */
  readonly database: string;
  /** Its first byte: `P` parses a statement, `B` binds it to its values, `D` is a row, `Z` is the end of the answer. */
  readonly type: string;
  readonly text: string;
}

/** A frame of AMQP 0-9-1. All frames of a published or delivered message have its key and tag. */
export interface BrokerFrame extends AnyMessage {
  readonly server: 'broker';
  readonly channel: number;
  readonly method: 'publish' | 'deliver' | 'ack';
  /** The routing key. */
  readonly key: string;
  /** The delivery tag. For a published message, the tag of its confirm. */
  readonly tag: number;
  /** Whether an acknowledgement includes all lower tags. */
  readonly upTo: boolean;
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

export type WireMessage = DatabaseMessage | BrokerFrame;

/** Bytes on their way, and the message in them if it is of interest. */
export interface Traffic {
  readonly bytes: Buffer;
  readonly message?: WireMessage | undefined;
}

/** Decides what is passed on, and when. */
interface Gate {
  pass(traffic: readonly Traffic[]): Passed;
}

/** Cuts bytes into messages. `lengthOf` returns the length of the first message, when enough of it has arrived. */
const createSplitter = (lengthOf: (bytes: Buffer) => number | undefined) => {
  let rest: Buffer = Buffer.alloc(0);
  return (bytes: Buffer): Buffer[] => {
    rest = Buffer.concat([rest, bytes]);
    const messages: Buffer[] = [];
    for (let length = lengthOf(rest); length !== undefined && length <= rest.length; length = lengthOf(rest)) {
      messages.push(rest.subarray(0, length));
      rest = rest.subarray(length);
    }
    return messages;
  };
};

const databaseHeader = 5;
const databaseName = /\0database\0ordermill_([^\0]+)\0/;

const lengthOfMessage = (bytes: Buffer): number | undefined =>
  bytes.length < databaseHeader ? undefined : 1 + bytes.readInt32BE(1);

/** Passes the traffic between services and PostgreSQL through a gate. */
export const watchDatabase = (gate: Gate) => (): Interceptor => {
  const connection = {};
  let database: string | undefined;
  const lengthOfFirst = (bytes: Buffer): number | undefined => (bytes.length < databaseHeader ? undefined : bytes.readInt32BE(0));
  const fromClient = createSplitter((bytes) => (database === undefined ? lengthOfFirst : lengthOfMessage)(bytes));
  const fromServer = createSplitter(lengthOfMessage);

  const prepared = new Map<string, string>();
  /** A statement that the connection has prepared earlier is sent by its name alone, so this adds its text. */
  const withStatement = (type: string, text: string): string => {
    const [first = '', second = ''] = text.split('\0', 2);
    if (type === 'P' && first !== '') prepared.set(first, second);
    return type === 'B' ? text + (prepared.get(second) ?? '') : text;
  };
  const read = (bytes: Buffer, from: AnyMessage['from']) => {
    const type = String.fromCharCode(bytes[0] ?? 0);
    const own = bytes.toString('latin1', databaseHeader);
    const text = from === 'client' ? withStatement(type, own) : own;
    return { bytes, message: { server: 'database', connection, from, database: database ?? '', type, text } as const };
  };
  const readFirst = (bytes: Buffer) => {
    database = databaseName.exec(bytes.toString('latin1'))?.[1] ?? '';
    return { bytes };
  };
  return {
    fromClient: (bytes) =>
      gate.pass(fromClient(bytes).map((each) => (database === undefined ? readFirst(each) : read(each, 'client')))),
    fromServer: (bytes) => gate.pass(fromServer(bytes).map((each) => read(each, 'server'))),
  };
};

// https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf, 2.3.5: type, channel, size, payload, end.
const overhead = { before: 7, after: 1 };
const types = { method: 1, header: 2, body: 3 };
const basic = 60;
const methods: Readonly<Record<number, BrokerFrame['method']>> = { 40: 'publish', 60: 'deliver', 80: 'ack' };
const protocolHeader = Buffer.from('AMQP');

const lengthOfFrame = (bytes: Buffer): number | undefined => {
  if (bytes.length < overhead.before) return undefined;
  return bytes.subarray(0, 4).equals(protocolHeader) ? 8 : overhead.before + bytes.readUInt32BE(3) + overhead.after;
};

/** Passes the traffic between services and RabbitMQ through a gate. */
export const watchBroker = (gate: Gate) => (): Interceptor => {
  const connection = {};
  const reader = (from: AnyMessage['from']) => {
    const split = createSplitter(lengthOfFrame);
    const read = createFrameReader();
    return (bytes: Buffer) =>
      gate.pass(
        split(bytes).map((frame) => {
          const found = read(frame);
          return { bytes: frame, message: found && { server: 'broker', connection, from, ...found } };
        }),
      );
  };
  return { fromClient: reader('client'), fromServer: reader('server') };
};

type Method = Pick<BrokerFrame, 'channel' | 'method' | 'key' | 'tag' | 'upTo'>;

/** Reads one direction of a connection. */
const createFrameReader = () => {
  const messages = new Map<number, Method & { left: number }>();
  const published = new Map<number, number>();
  const numbered = (method: Method): Method => {
    if (method.method !== 'publish') return method;
    const tag = (published.get(method.channel) ?? 0) + 1;
    published.set(method.channel, tag);
    return { ...method, tag };
  };
  return (frame: Buffer): (Method & Pick<BrokerFrame, 'isFirst' | 'isLast'>) | undefined => {
    const channel = frame.readUInt16BE(1);
    const payload = frame.subarray(overhead.before, -overhead.after);
    if (frame[0] === types.method) {
      const method = readMethod(channel, payload);
      if (!method) return undefined;
      const whole = numbered(method);
      if (method.method === 'ack') return { ...whole, isFirst: true, isLast: true };
      messages.set(channel, { ...whole, left: Number.POSITIVE_INFINITY });
      return { ...whole, isFirst: true, isLast: false };
    }
    const message = messages.get(channel);
    if (!message) return undefined;
    if (frame[0] === types.header) message.left = Number(payload.readBigUInt64BE(4));
    if (frame[0] === types.body) message.left -= payload.length;
    const { left, ...method } = message;
    return { ...method, isFirst: false, isLast: left === 0 };
  };
};

const readMethod = (channel: number, payload: Buffer): Method | undefined => {
  const method = payload.readUInt16BE(0) === basic ? methods[payload.readUInt16BE(2)] : undefined;
  const fields = payload.subarray(4);
  if (method === 'publish') {
    const [, key] = shortStrings(fields, 2, 2);
    return { channel, method, key: key ?? '', tag: 0, upTo: false };
  }
  if (method === 'deliver') {
    const [consumer = ''] = shortStrings(fields, 0, 1);
    const tagAt = 1 + consumer.length;
    const [, key] = shortStrings(fields, tagAt + 9, 2);
    return { channel, method, key: key ?? '', tag: Number(fields.readBigUInt64BE(tagAt)), upTo: false };
  }
  return method && { channel, method, key: '', tag: Number(fields.readBigUInt64BE(0)), upTo: fields[8] === 1 };
};

/** Reads `count` strings in a row. Each follows its length. */
const shortStrings = (bytes: Buffer, from: number, count: number): string[] => {
  const strings: string[] = [];
  for (let offset = from; strings.length < count; offset += 1 + (bytes[offset] ?? 0))
    strings.push(bytes.toString('latin1', offset + 1, offset + 1 + (bytes[offset] ?? 0)));
  return strings;
};
