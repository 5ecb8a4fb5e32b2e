import { type CloudEvent, Inbox, type PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { archiveRows, insertArchived } from './event-archive.js';

/** Stores every event that arrives. The archive itself detects repeats, and no handler runs. */
export class ArchiveInbox extends Inbox {
  override readonly service: string;

  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    super();
    this.service = unitOfWork.service;
  }

  override async once(
    events: readonly CloudEvent[],
    _handle?: (event: CloudEvent) => Promise<unknown>,
    triesOf: (event: CloudEvent) => number = () => 1,
  ): Promise<readonly CloudEvent[]> {
    await this.unitOfWork.database.query({
      name: 'archive-events',
      text: `${insertArchived('$1::jsonb')} on conflict (source, id) do nothing`,
      values: [JSON.stringify(archiveRows(events, triesOf))],
    });
    return [];
  }

  override countTry(body: Uint8Array): Promise<number> {
    return this.unitOfWork.countTry(body);
  }

  override forgetTries(body: Uint8Array): Promise<void> {
    return this.unitOfWork.forgetTries(body);
  }
}
