import { randomFillSync } from 'node:crypto';
import type { Schema } from './validation.js';

/**
 * The types of your CloudEvents extensions. Add them by declaration merging: `declare module '@ordermill/eventing' { interface
 * Extensions { tenant: string } }`.
 */
export interface Extensions {}

/**
 * An event in the CloudEvents 1.0 format, with the extensions that Ordermill sets.
 *
 * @remarks
 * If the service knows a newer version of the type, a handler receives `data` and `dataschema` upcast to that version.
 */
// oxlint-disable-next-line typescript/no-generated-empty-object-type -- applications add to Extensions
export interface CloudEvent<Data = unknown> extends Readonly<Partial<Extensions>> {
  readonly specversion: '1.0';
  /** Identifies the event together with `source`. */
  readonly id: string;
  /** Where the event comes from: `/SERVICE` for a published event, `/timers` for a timer, and `/schedules` for the run of a schedule. */
  readonly source: string;
  readonly type: string;
  /** What the event is about, such as the id of an order. */
  readonly subject: string;
  /** When `publish` was called, in ISO 8601. For a timer or the run of a schedule, it is the planned time, even if the handler runs later. */
  readonly time: string;
  readonly datacontenttype: string;
  readonly dataschema: string;
  readonly data: Data;
  /** Shared by all events of one flow, such as an order from its request to its delivery. */
  readonly correlationid: string;
  /** The id of the event that caused this one. Absent if no event caused it. */
  readonly causationid?: string;
  /** A decimal number that increases with each event of a stream. Other producers may send any text. */
  readonly sequence: string;
  readonly actor?: string;
  readonly traceparent?: string;
  /** The key of the timer. Only present on the event of a fired timer. */
  readonly timerkey?: string;
}

export const timerSource = '/timers';
export const scheduleSource = '/schedules';

/** An event as the domain returns it. The envelope is added when it is appended to the log. */
export interface DomainEvent {
  readonly type: string;
  readonly time: string;
  readonly actor: string;
  readonly data: object;
}

/** The schema of an event type whose data has changed, with the functions that convert older events. */
export interface VersionedSchema {
  /** The schema of the newest version. */
  readonly data: Schema;
  /** The newest version, counted from 1. New events and timers get this version. */
  readonly version: number;
  /** `upcasters[n]` turns data of version n into version n + 1. */
  // oxlint-disable-next-line typescript/no-explicit-any -- an upcaster says what it expects
  readonly upcasters: Readonly<Record<number, (data: any) => unknown>>;
}

/** What eventing needs to know of an event type; a service's contracts satisfy it. */
export interface EventDefinition extends VersionedSchema {
  readonly type: string;
  /** CloudEvents `source`, such as `/order`. */
  readonly source: string;
  /** Schema of the subject; without it any subject is valid. */
  readonly subject?: Schema<unknown, string>;
  /** Services with a queue that receives the event. */
  readonly consumers: readonly string[];
  /** Services whose queues received it in an earlier version. Their bindings are removed. */
  readonly formerConsumers?: readonly string[];
  /** If true, the event stays in the log of its service and is never published. */
  readonly internal?: true;
}

/** The definitions of events, keyed by event type. */
export type Catalog = Readonly<Record<string, EventDefinition>>;

/**
 * The only source that may publish events of this type; undefined if any source may. `payment.…` belongs to `/payment` once the
 * catalog has events of `/payment`, even if it does not define this type.
 */
export const ownerOf = (catalog: Catalog, type: string): string | undefined => {
  if (Object.hasOwn(catalog, type)) return catalog[type]?.source;
  if (!type.includes('.')) return undefined;
  const source = `/${type.split('.', 1)[0]}`;
  return Object.values(catalog).some((definition) => definition.source === source) ? source : undefined;
};

/** Defines internal events, which stay in the log of their service and are never published. They all have version 1. */
export const defineInternalEvents = (source: string, data: Readonly<Record<string, Schema>>): Catalog =>
  Object.fromEntries(
    Object.entries(data).map(([type, schema]) => [
      type,
      { type, source, version: 1, data: schema, upcasters: {}, consumers: [], internal: true },
    ]),
  );

/** Returns the `dataschema` of a version of an event type: `https://ordermill.dev/schemas/TYPE/vN`. */
export const dataSchemaOf = (type: string, version: number): string =>
  `https://ordermill.dev/schemas/${type.replaceAll(notInUri, percentEncode)}/v${version}`;

const notInUri = /[^\w.~!$&'()*+,;=:@/-]+/g;
const percentEncode = (text: string): string => Buffer.from(text).toString('hex').toUpperCase().replaceAll(/../g, '%$&');

/** The version that a `dataschema` names, or `otherwise` where it names none. */
export const versionOf = (dataschema: string, otherwise: number): number =>
  Number(/\/v(\d+)$/.exec(dataschema)?.[1] ?? otherwise);

/** Converts data of an older version to the newest. Throws RangeError when a step is missing or the version is newer than the definition. */
export const upcast = (definition: VersionedSchema & { readonly type: string }, version: number, data: unknown): unknown => {
  if (version > definition.version)
    throw new RangeError(`${definition.type} v${version} is newer than v${definition.version}, the newest known here`);
  let newest = data;
  for (let from = version; from < definition.version; from += 1) {
    const step = definition.upcasters[from];
    if (!step) throw new RangeError(`${definition.type} has no upcaster from v${from}`);
    newest = step(newest);
  }
  return newest;
};

const random = Buffer.alloc(4096);
let used = random.length;

/** Random bytes, valid until the next call. Asking for many at a time is much faster. */
export const randomBytes = (count: number): Buffer => {
  if (used + count > random.length) {
    randomFillSync(random);
    used = 0;
  }
  return random.subarray(used, (used += count));
};

/** An id has 12 bits for a counter, which orders the ids of one millisecond. */
const maxCounter = 0xfff;
/** The last id, and what the clock said then. `time` is ahead of `clock` only after the counter has overflowed. */
const last = { clock: 0, time: 0, counter: 0 };

/** Whether a text is a UUID of any version, in any case. */
export const isUuid = (text: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text);

/**
 * Returns a new UUID of version 7, which begins with the time and ends with 62 random bits. The ids of one process increase, also
 * within a millisecond, unless the system clock is set back. https://www.rfc-editor.org/rfc/rfc9562#section-6.2
 */
export const newId = (): string => {
  const now = Date.now();
  if (now > last.time || now < last.clock) Object.assign(last, { time: now, counter: 0 });
  else if (last.counter === maxCounter) Object.assign(last, { time: last.time + 1, counter: 0 });
  else last.counter += 1;
  last.clock = now;

  const bytes = randomBytes(16);
  bytes.writeUIntBE(last.time, 0, 6);
  bytes.writeUInt16BE(0x7000 | last.counter, 6);
  bytes[8] = 0x80 | ((bytes[8] ?? 0) & 0x3f);
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
};

/** The `causationid` of events that the handler of `event` appends. For a fired timer, it is the event that set the timer, if there was one. */
export const causationOf = ({ id, source, causationid }: CloudEvent): string | undefined =>
  source === timerSource ? causationid : id;
