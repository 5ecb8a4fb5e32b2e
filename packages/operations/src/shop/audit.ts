// What the archive adds to the audit log.
import type { Application, ServiceDatabase } from '@ordermill/console/internal';
import { archiveService, serviceNames } from '@ordermill/contracts/internal';

/** The archive keeps each of its replays with the admin who started it, so the audit log lists these rows. */
export const readArchiveReplays: NonNullable<Application['actionsOf']> = async (database, limit, after) => {
  if (database.service !== archiveService) return [];
  return database.queryOptional({
    text: `select id, $1::text as service, created_at as at, actor, 'replay' as action, '' as "letterId", null as "eventId",
             null as "eventType", array_to_string(types, ', ') || ' to ' || service as target, subject
           from replays where $3::timestamptz is null or (created_at, id) < ($3, $4::uuid) order by created_at desc, id desc limit $2`,
    values: [archiveService, limit, after?.time ?? null, after?.key ?? null],
  });
};

/** Finds the subjects of events in the archive. The query lists the sources, so that it can use the index on (source, id). */
export const readArchivedSubjects = async (database: ServiceDatabase, eventIds: readonly string[]) => {
  if (database.service !== archiveService) return [];
  return database.queryOptional<{ id: string; subject: string }>({
    text: 'select id, subject from archive where source = any($1) and id = any($2)',
    values: [serviceNames.map((name) => `/${name}`), eventIds],
  });
};
