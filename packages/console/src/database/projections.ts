// The views of an event-sourced service, and the requests to rebuild them.
import type { ProjectionResponse } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import { v7 as uuid } from 'uuid';
import { changeAndRecord } from './audit-log.js';
import { isOwner, type Tables } from './tables.js';

export const readProjections = async (database: Tables): Promise<ProjectionResponse[]> => {
  const isOwn = (await database.isShared()) ? 'streams.service = $1' : isOwner('$1');
  return database.queryOptional({
    text: `select $1::text as service, streams.projection as name, category, view, case when id is not null then jsonb_build_object(
               'id', id, 'status', status, 'requestedBy', requested_by, 'requestedAt', ${iso('requested_at')},
               'startedAt', ${iso('started_at')}, 'finishedAt', ${iso('finished_at')}, 'eventsRead', events_read,
               'eventsTotal', events_total, 'streams', rebuilds.streams, 'error', error,
               'eventsPerSecond', round(events_read * 1000.0 / greatest(working_ms, 1))) end as rebuild
             from eventing.streams left join eventing.rebuilds on rebuilds.projection = streams.projection
             where streams.projection is not null and ${isOwn} order by streams.projection`,
    values: [database.service],
  });
};

/** Requests a rebuild, unless one is running. The service runs it. */
export const requestRebuild = async (database: Tables, name: string, requestedBy: string): Promise<ProjectionResponse> => {
  await findProjection(database, name);
  await changeAndRecord(database, { actor: requestedBy, action: 'rebuild', target: name }, async (tx) => {
    const requested = await tx.query({
      text: `insert into eventing.rebuilds as known (projection, id, status, requested_by) values ($1, $2, 'waiting', $3)
             on conflict (projection) do update set id = excluded.id, status = 'waiting', requested_by = excluded.requested_by,
               requested_at = now(), started_at = null, finished_at = null, built_to = '', followed = null,
               events_read = 0, events_total = 0, streams = 0, working_ms = 0, error = null
             where known.finished_at is not null returning 1`,
      values: [name, uuid(), requestedBy],
    });
    return requested.length > 0;
  });
  const projection = await findProjection(database, name);
  if (projection.rebuild?.status === 'cancelling')
    throw new DomainError('conflict', 'rebuild_cancelling', 'A rebuild is being cancelled. Try again in a moment.');
  return projection;
};

export const cancelRebuild = async (database: Tables, name: string, actor: string): Promise<ProjectionResponse> => {
  await findProjection(database, name);
  const isCancelled = await changeAndRecord(database, { actor, action: 'cancel-rebuild', target: name }, async (tx) => {
    const cancelled = await tx.query({
      text: `update eventing.rebuilds set status = 'cancelling' where projection = $1 and finished_at is null returning 1`,
      values: [name],
    });
    return cancelled.length > 0;
  });
  if (!isCancelled) throw new DomainError('conflict', 'rebuild_not_running', 'No rebuild of this projection is running.');
  return findProjection(database, name);
};

const findProjection = async (database: Tables, name: string): Promise<ProjectionResponse> => {
  const found = (await readProjections(database)).find((projection) => projection.name === name);
  if (!found) throw projectionNotFound();
  return found;
};

export const projectionNotFound = (): DomainError =>
  new DomainError('not-found', 'projection_not_found', 'There is no projection with this name.');

const iso = (column: string): string => `to_char(${column} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;
