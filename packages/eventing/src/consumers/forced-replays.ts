import { type Queryable, throwOutage } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { forcedHeader } from '../core/ports.js';
import type { Work } from '../engine/tasks.js';
import { overrideDiscards } from '../postgres/discards.js';

/** A replay with `force` overrides the discard of an event. The consumer does that itself, because the sender may have another database. */
export const withForcedReplays = (database: Queryable, consumer: string, work: Work): Work => {
  const forced = new WeakSet<CloudEvent>();
  return {
    ...work,
    decode: (message) => {
      const event = work.decode(message);
      if (message.envelope?.properties.headers?.[forcedHeader] === true) forced.add(event);
      return event;
    },
    run: (attempt) => {
      const events = attempt.events.filter((event) => forced.has(event));
      if (events.length === 0) return work.run(attempt);
      return overrideDiscards(database, consumer, events).then(() => work.run(attempt), throwOutage);
    },
  };
};
