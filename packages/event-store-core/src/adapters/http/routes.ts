import { catalog, type EventBody } from '@ordermill/contracts';
import { eventOperations, serviceNames } from '@ordermill/contracts/internal';
import { ownerOf } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import { mount, type Resolve } from '@ordermill/service-kit';
import { AppendEvent } from '../../application/append-event.js';
import { ManageReplays } from '../../application/manage-replays.js';
import { EventArchive } from '../../application/ports/event-archive.js';

export const eventStoreRoutes = (get: Resolve) => {
  const archive = get(EventArchive);
  const appendEvent = get(AppendEvent);
  const replays = get(ManageReplays);
  return mount(eventOperations, {
    listEvents: ({ query }) => archive.page(query),

    appendEvent: async ({ body: event, user, ctx }) => {
      expectForeign(event);
      const outcome = await appendEvent.execute({ event, userId: user.userId });
      ctx.status = outcome.isNew ? 201 : 200;
      return outcome.event;
    },

    startReplay: async ({ body, user, ctx }) => {
      const replay = await replays.start(body, user.userId);
      ctx.set('Location', `/api/events/replays/${replay.id}`);
      return replay;
    },

    listReplays: ({ query }) => replays.list(query),
    getReplay: ({ params }) => replays.find(params.id),
    cancelReplay: ({ params }) => replays.cancel(params.id),
  });
};

/** Throws `source_reserved` for types and sources of Ordermill's services. */
const expectForeign = ({ type, source }: EventBody): void => {
  if (ownerOf(catalog, type) !== undefined || serviceNames.some((name) => source === `/${name}`))
    throw new DomainError(
      'forbidden',
      'source_reserved',
      `This type or source belongs to Ordermill’s own services: ${type} from ${source}.`,
    );
};
