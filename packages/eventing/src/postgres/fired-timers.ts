/**
 * SQL: records that timers have fired, for the journeys of their subjects. It is part of the statement that deletes them. `rows` is a table or a
 * `with` query, and `consumer` the column that names their consumer.
 */
export const recordFired = (rows: string, consumer: 'service' | 'consumer'): string =>
  `insert into eventing.fired_timers (subject, id, consumer, key, type)
   select subject, id, ${consumer}, key, type from ${rows} on conflict do nothing`;

/** SQL: the columns that `recordFired` needs. */
export const firedColumns = 'subject, id, key, type';
