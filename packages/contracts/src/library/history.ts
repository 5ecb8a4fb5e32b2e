import { z } from 'zod';
import { textLike, timestamp } from './values.js';

export const envelope = z.object({
  specversion: z.literal('1.0'),
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  source: textLike('/order'),
  type: textLike('order.confirmed'),
  subject: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667'),
  time: timestamp,
  datacontenttype: textLike('application/json'),
  dataschema: textLike('https://ordermill.dev/schemas/order.confirmed/v1'),
  data: z.unknown().meta({ examples: [{ userId: 'demo', amount: '207.00', currency: 'EUR' }] }),
  correlationid: textLike('01a1fcaa-8b52-7417-a60b-52b7150fb667'),
  causationid: textLike('01a1fcab-7d20-7b20-8e15-4f6a7b8c9d0e').exactOptional(),
  sequence: textLike('2'),
  actor: textLike('order').exactOptional(),
  traceparent: textLike('00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01').exactOptional(),
});

export type EventEnvelope = Readonly<z.infer<typeof envelope>>;

/** An event in the history of an order. Its data have the newest version. */
export const historyEntry = z.object({
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  type: textLike('order.confirmed'),
  source: textLike('/order').meta({ description: '`/` and the service that published it.' }),
  time: timestamp,
  version: z.int().meta({
    description: 'The number of the event in its stream. For events of the order service: the version of the order.',
    examples: [2],
  }),
  actor: z
    .string()
    .nullable()
    .meta({ examples: ['order'] }),
  causationId: z.string().nullable().meta({ description: 'The id of the event that caused this one.' }),
  data: z.record(z.string(), z.unknown()).meta({ examples: [{ userId: 'demo', amount: '207.00', currency: 'EUR' }] }),
  dataOmitted: z.boolean().optional().meta({ description: 'True when `data` is empty because the answer would be too large.' }),
});

/** Longer histories show only their first events. */
export const longestHistory = 1_000;

export type HistoryEntry = z.infer<typeof historyEntry>;

type ReadEvent = EventEnvelope & Pick<HistoryEntry, 'dataOmitted'>;

export const toHistoryEntry = ({ id, type, source, time, sequence, data, ...event }: ReadEvent): HistoryEntry => ({
  id,
  type,
  source,
  time,
  version: Math.min(Number(sequence), Number.MAX_SAFE_INTEGER),
  actor: event.actor ?? null,
  causationId: event.causationid ?? null,
  // Spreading a text would make a field of each character.
  data: typeof data === 'string' ? { value: data } : ({ ...Object(data) } as HistoryEntry['data']),
  ...(event.dataOmitted === true && { dataOmitted: true }),
});
