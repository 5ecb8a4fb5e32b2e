import { type Expiry, inboxExpiry } from '../outbox/retention.js';
import { literalOf } from '../postgres/sql.js';
import { keepRecordsOfHeld } from '../queue/held-subjects.js';

const samplesMs = 2 * 86_400_000;
const replaysMs = 30 * 86_400_000;

/** What retention deletes for every service: the records of its consumers, its finished replays and its samples. */
export const expiriesOfService = (service: string, inboxMs: number): readonly Expiry[] => {
  const name = literalOf(service);
  const ofNamedConsumers = `starts_with(service, ${name} || '.')`;
  const ofAllConsumers = `split_part(consumer, '.', 1) = ${name}`;
  const prepare: Expiry['prepare'] = (database, cutoff, signal) => keepRecordsOfHeld(database, service, cutoff, signal);
  return [
    { ...inboxExpiry, ms: inboxMs, condition: ofNamedConsumers, prepare },
    { table: 'eventing.tries', column: 'last_at', ms: inboxMs, condition: ofNamedConsumers },
    { table: 'eventing.fired_timers', column: 'fired_at', ms: inboxMs, condition: ofAllConsumers },
    { table: 'eventing.letter_errors', column: 'redriven_at', ms: inboxMs, condition: ofAllConsumers },
    { table: 'eventing.erased_events', column: 'erased_at', ms: inboxMs, condition: ofAllConsumers },
    { table: 'eventing.retries', column: 'latest_due_at', ms: inboxMs, condition: `split_part(service, '.', 1) = ${name}` },
    { table: 'eventing.replays', column: 'finished_at', ms: replaysMs, condition: `service = ${name}` },
    { table: 'eventing.samples', column: 'at', ms: samplesMs },
  ];
};
