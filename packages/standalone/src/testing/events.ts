import { catalog, type EventData, type EventType } from '@ordermill/contracts';
import { type CloudEvent, dataSchemaOf, decodeEnvelope, type EventBus, newId } from '@ordermill/eventing/event-sourcing';
import { z } from 'zod';

/** The data of one of the shop's events as `given` takes it: fields that have a default may be left out. */
export type GivenData<Type extends EventType> = z.input<(typeof catalog)[Type]['data']>;

/** Builds one of the shop's events as its service would publish it. Throws if the subject or the data is not valid. */
export const buildEvent = <Type extends EventType>(
  type: Type,
  subject: string,
  data: GivenData<Type>,
  now: Date,
  sequence: number,
): CloudEvent<EventData<Type>> => {
  if (!Object.hasOwn(catalog, type)) throw new TypeError(`given: the shop has no event "${type}". Correct the type`);
  const definition = catalog[type];
  const parsed = z.object({ subject: definition.subject, data: definition.data }).safeParse({ subject, data });
  if (!parsed.success) throw new TypeError(`given: this is not a valid ${type}.\n${z.prettifyError(parsed.error)}`);
  return {
    specversion: '1.0',
    id: newId(),
    source: definition.source,
    type,
    subject: parsed.data.subject,
    time: now.toISOString(),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, definition.version),
    correlationid: parsed.data.subject,
    sequence: String(sequence),
    data: parsed.data.data as EventData<Type>,
  };
};

/** Subscribes to all events of a bus. Returns a function that lists them, each once, in the order in which they were published. */
export const recordEvents = async (bus: EventBus): Promise<() => readonly CloudEvent[]> => {
  const events = new Map<string, CloudEvent>();
  await bus.subscribe({
    service: 'recorded events',
    patterns: ['#'],
    batchSize: 1_000,
    process: (messages) => {
      for (const { body } of messages) {
        const event = decodeEnvelope({}, body);
        events.set(`${event.source} ${event.id}`, event);
      }
      return Promise.resolve(messages.map(() => ({ type: 'done' })));
    },
  });
  return () => [...events.values()];
};
