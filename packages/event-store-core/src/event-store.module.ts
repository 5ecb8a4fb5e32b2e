import { catalog } from '@ordermill/contracts';
import { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { together } from '@ordermill/service-kit';
import { defineService, retentionSettings } from '@ordermill/service-kit/internal';
import { eventStoreRoutes } from './adapters/http/routes.js';
import { ReplayRunner } from './adapters/messaging/replay-runner.js';
import { ArchiveInbox } from './adapters/postgres/archive-inbox.js';
import { PostgresEventArchive } from './adapters/postgres/event-archive.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { PostgresReplays } from './adapters/postgres/replays.js';
import { UnappliedEvents } from './adapters/postgres/unapplied-events.js';
import { EventBusQueues } from './adapters/queues/event-bus-queues.js';
import { AppendEvent } from './application/append-event.js';
import { InboxRetention, ManageReplays } from './application/manage-replays.js';
import { EventArchive } from './application/ports/event-archive.js';
import { Replays, ServiceQueues } from './application/ports/replays.js';
import { RunReplay } from './application/run-replay.js';

export const eventStoreModule = defineService({
  name: 'event-store',
  catalog,
  settings: retentionSettings,
  projections: [],
  migrations,
  otherStreams: ['posted'],

  wire: ({ use, provide, value }, { INBOX_RETENTION_DAYS }) => {
    value(InboxRetention, { days: INBOX_RETENTION_DAYS });

    // Ports and their adapters
    provide(EventArchive, PostgresEventArchive, PostgresUnitOfWork);
    provide(Replays, PostgresReplays, PostgresUnitOfWork);
    provide(ServiceQueues, EventBusQueues, EventBus);

    // Use cases
    use(AppendEvent, EventArchive, Clock);
    use(ManageReplays, EventArchive, Replays, IdGenerator, Clock, InboxRetention);
    use(RunReplay, EventArchive, Replays, ServiceQueues, Clock);

    // Adapters that the service runs
    use(ArchiveInbox, PostgresUnitOfWork);
    use(ReplayRunner, Replays, RunReplay);
    use(UnappliedEvents, PostgresUnitOfWork);
  },

  adapters: (get) => ({
    router: eventStoreRoutes(get),
    handlers: {},
    timers: {},
    archive: get(ArchiveInbox),
    // No order waits for the archive.
    pauseWhenBusyMs: 250,
    background: together(get(ReplayRunner), get(UnappliedEvents)),
  }),
});
