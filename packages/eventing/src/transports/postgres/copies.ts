import { nameOf, type Queryable } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import type { Message } from '../../core/ports.js';
import type { Fence } from '../../outbox/table-bus.js';
import { type Parameter, sourceIfTracked, statementOf, storable } from '../../postgres/sql.js';
import { heldRowsOf, holdRows } from '../../queue/ordered.js';
import { base64Of, envelopeOf } from '../../queue/stored-messages.js';
import type { Queue } from './queues.js';

/** A message, and the queues that get it. */
export interface Copy {
  readonly event: Pick<CloudEvent, 'id' | 'type' | 'source' | 'subject'>;
  readonly message: Pick<Message, 'body' | 'envelope'>;
  readonly queues: readonly Pick<Queue, 'consumer' | 'ordered'>[];
}

/** SQL: an expression that wakes the instances of these consumers when the statement commits. */
export type WakeOthers = (consumers: readonly string[], parameter: Parameter) => string;

/** Adds messages to their queues, in their order and in one statement. Leaves out removed queues. Resolves with false when the fence has failed. */
export const storeCopies = async (
  database: Queryable,
  copies: readonly Copy[],
  fence?: Fence,
  wake?: WakeOthers,
): Promise<boolean> => {
  // An unordered consumer gets a message as a job. An ordered consumer gets it as a held event of its subject.
  const jobs = copies.flatMap(({ event: { id, type, source, subject }, message, queues }) => {
    const consumers = queues.flatMap(({ consumer, ordered }) => (ordered ? [] : consumer));
    if (consumers.length === 0) return [];
    const names = { id: storable(id), type: storable(type), subject: storable(subject), service: storable(source.slice(1)) };
    return { consumers, ...names, body: base64Of(message.body), envelope: envelopeOf(message) };
  });
  const held = copies.flatMap(({ event, message, queues }) => {
    const consumers = queues.flatMap(({ consumer, ordered }) => (ordered ? consumer : []));
    return consumers.length > 0 ? { consumers, event, message } : [];
  });
  const consumers = [...new Set(copies.flatMap(({ queues }) => queues.map(({ consumer }) => consumer)))];
  const { text, values } = statementOf((parameter) => {
    const steps = [
      `fence as (${fence ? `${fence(parameter)} returning 1` : 'select 1'})`,
      // The lock makes the removal of a queue wait, so that it leaves no message behind.
      `queue as (
         select consumer from eventing.queues
         where consumer in (select json_array_elements_text(${parameter(JSON.stringify(consumers))}::text::json))
           and exists (select from fence) order by consumer for key share)`,
    ];
    // Each row is due a microsecond after the one before, which keeps their order. `service` is the publisher, so that its
    // `status()` can report a queue that nobody reads.
    if (jobs.length > 0)
      steps.push(`added as (
        insert into eventing.jobs (consumer, due, event_id, type, subject, service, body, envelope, source)
        select consumer, now() + place * interval '1 microsecond', id, type, subject, service, decode(body, 'base64'), envelope,
          ${sourceIfTracked('consumer', `'/' || service`)}
        from rows from (json_to_recordset(${parameter(JSON.stringify(jobs))}::text::json)
            as (consumers text[], id text, type text, subject text, service text, body text, envelope text))
          with ordinality job (consumers, id, type, subject, service, body, envelope, place), unnest(consumers) consumer
        where consumer = any (array(select consumer from queue)))`);
    if (held.length > 0) steps.push(holdRows(parameter(heldRowsOf(held)), 'consumer = any (array(select consumer from queue))'));
    return `with ${steps.join(', ')} select count(*)::integer as passed, ${wake?.(consumers, parameter) ?? 0} as woken from fence`;
  });
  const [row] = await database.query<{ passed: number | string }>({ name: nameOf('copy', text), text, values });
  return Number(row?.passed) > 0;
};
