import type { ErasureSql } from '@ordermill/service-kit/internal';

/** SQL: the archived events of the orders `$1`, oldest first. */
export const archivedEventsSql = 'select position, event from archive where subject = any($1) order by position';

/** The route of an extension may have answered with text that is not JSON. */
const typeOfResponse = `(case when headers ->> 'Content-Type' ~ '^application/([^;]+[+])?json(;|$)' then body::json ->> 'type' end)`;

/** SQL. In a shared database, the id of a stored response begins with its service and a space. */
const isOwnAnswer = `split_part(id, ' ', 1) in (id, 'event-store')`;

export const eraseEvents = ({ orderIds, erased }: ErasureSql): readonly string[] => [
  `update archive set event = ${erased('event', 'type')}::json where subject = any(${orderIds})`,
  // The stored response to an appended event is that event. Its data can have a `subject` too.
  `update eventing.answers set body = ${erased('body', typeOfResponse)}
   where ${isOwnAnswer}
     and exists (select from regexp_matches(body, '"subject":"([^"]+)"', 'g') as subject where subject[1] = any(${orderIds}))`,
];
