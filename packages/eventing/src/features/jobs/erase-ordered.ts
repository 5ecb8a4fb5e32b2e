import type { Queryable, Statement } from '../../core/database-client.js';
import { firstRows, statementOf } from '../../postgres/sql.js';
import { resetSubject } from '../../queue/ordered.js';
import { type Filter, hasAll, hasSubject, isOwn } from './erase-filter.js';
import { noteErased, rowsPerStep, type Step } from './erase-rows.js';
import { hasRunningSaga, inBody } from './erase-tables.js';

const lowestUuid = '00000000-0000-0000-0000-000000000000';
/** A step reads fewer subjects than other tables' rows, because each subject can have many events. */
const subjectsPerStep = rowsPerStep / 10;

/**
 * The events of ordered consumers. A subject's remaining events get new positions, because its positions must have no gaps. That cannot be done while
 * the subject is claimed, so its worker is made to skip the matching events instead.
 */
export async function* eraseOrdered(database: Queryable, filter: Filter): AsyncGenerator<Step> {
  let lastId: string | null | undefined = lowestUuid;
  while (lastId) {
    const statement: Statement = buildStep(filter, lastId);
    const [step] = await database.query<Step & { last: string | null }>(statement);
    if (step) yield step;
    lastId = step?.last;
  }
}

/** The statement for the subjects after the id `after`. Its column `last` is null at the end of the table. */
const buildStep = (filter: Filter, after: string): Statement =>
  statementOf((parameter) => {
    const rows = `select * from eventing.held_subjects where id > ${parameter(after)}::text::uuid order by id`;
    // `passed` holds this step's subjects, and `locked` those that can be changed now. A subject that has changed since the statement began is not
    // locked, because the statement does not see its newest events. In a locked subject, the matching events are deleted, and the others move behind
    // the old `tail`. The subject is then `emptied`, `restarted` if it lost its first event, or else `shortened`.
    return `with passed as (${firstRows(rows, subjectsPerStep)}),
              event as (
                select id, consumer, source, subject, event_id, position, is_match from passed, lateral (
                  select event_id, position, ${hasAll(filter, parameter, inBody)} as is_match from eventing.held_events where subject_id = passed.id offset 0) own
                where ${isOwn('consumer', filter)} and ${hasSubject(filter, parameter)}),
              locked as (
                select id, head, tail from eventing.held_subjects
                where id = any (array(select id from event where is_match)) and (claim is null or due <= now())
                  and coalesce((id, head, tail) in (select id, head, tail from passed), false) and not ${hasRunningSaga('held_subjects')}
                for update skip locked),
              skipped as (
                select count(eventing.skip_event(consumer, source, event_id))::integer as count from event
                where is_match and id not in (select id from locked) and not ${hasRunningSaga('event')}),
              change as (
                select id, position, is_match, position = head as is_first,
                  tail + count(*) filter (where not is_match) over (partition by id order by position) as new_position
                from event join locked using (id)),
              subject as (
                select id as key, count(*) filter (where not is_match) as kept, bool_or(is_first and is_match) as loses_first from change group by id),
              deleted as (
                delete from eventing.held_events using change
                where subject_id = any (array(select id from locked)) and subject_id = id and held_events.position = change.position and is_match
                returning (select consumer from eventing.held_subjects where id = subject_id), event_id),
              noted as (${noteErased}),
              moved as (
                update eventing.held_events set position = new_position from change
                where subject_id = any (array(select id from locked)) and subject_id = id and held_events.position = change.position and not is_match),
              emptied as (delete from eventing.held_subjects where id = any (array(select key from subject where kept = 0))),
              restarted as (
                update eventing.held_subjects set head = tail + 1, tail = tail + kept, ${resetSubject} from subject
                where id = key and kept > 0 and loses_first),
              shortened as (
                update eventing.held_subjects set head = tail + 1, tail = tail + kept from subject where id = key and kept > 0 and not loses_first)
              select (select count(*)::integer from event where is_match) as matching, (select count(*)::integer from deleted) as deleted,
                (table skipped) as skipped, (select id::text from passed order by passed.id offset ${subjectsPerStep - 1}) as last`;
  });
