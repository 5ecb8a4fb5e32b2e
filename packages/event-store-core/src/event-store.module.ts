import { catalog } from '@ordermill/contracts';
import { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { defineService, together } from '@ordermill/service-kit';
import { z } from 'zod';
import { EventBusQueues } from './adapters/queues/event-bus-queues.js';
import { eventStoreRoutes } from './adapters/http/routes.js';
import { Archive1764000400000 } from './adapters/postgres/migrations/1764000400000-archive.js';
import { Replays1764000400001 } from './adapters/postgres/migrations/1764000400001-replays.js';
import { Receipts1764000400002 } from './adapters/postgres/migrations/1764000400002-receipts.js';
import { AppendedEvents1764000400003 } from './adapters/postgres/migrations/1764000400003-appended-events.js';
import { HandledMessages1764000400004 } from './adapters/postgres/migrations/1764000400004-handled-messages.js';
import { ArchiveInbox, PostgresEventArchive } from './adapters/postgres/event-archive.js';
import { PostgresReplays } from './adapters/postgres/replays.js';
import { ReplayRunner } from './adapters/messaging/replay-runner.js';
import { UnappliedEvents } from './adapters/legacy/unapplied-events.js';
import { AppendEvent } from './application/append-event.js';
import { EventArchive, Replays, ServiceQueues } from './application/ports/replays.js';
import { RequestReplay } from './application/manage-replays.js';
import { RunReplay } from './application/run-replay.js';

export const eventStoreModule = defineService({
  name: 'event-store',
  catalog,
  settings: z.object({}),
  projections: [],
  migrations: [
    Archive1764000400000,
    Replays1764000400001,
    Receipts1764000400002,
    AppendedEvents1764000400003,
    HandledMessages1764000400004,
  ],
  otherStreams: ['posted'],

  wire: ({ use, provide }) => {
    provide(EventArchive, PostgresEventArchive, PostgresUnitOfWork);
    provide(Replays, PostgresReplays, PostgresUnitOfWork);
    provide(ServiceQueues, EventBusQueues, EventBus);
    use(ArchiveInbox, PostgresUnitOfWork);
    use(AppendEvent, EventArchive, Clock);
    use(RequestReplay, EventArchive, Replays, IdGenerator, Clock);
    use(RunReplay, EventArchive, Replays, ServiceQueues, Clock);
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
