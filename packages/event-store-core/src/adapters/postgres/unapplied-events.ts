import { catalog } from '@ordermill/contracts';
import type { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { Background } from '@ordermill/service-kit';

interface Unapplied {
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly subject: string;
}

/**
 * The first release let other producers post events of Ordermill's own types, which the services now refuse. So each start reports the posted
 * events that had no effect. It reports a payment until the payment service has recorded it, and any other event for 30 days.
 */
export class UnappliedEvents implements Background {
  private running: Promise<void> | undefined;

  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  start(onError: (error: unknown) => void): void {
    // That release could not share a database, and the search would read the events of all services.
    if (this.unitOfWork.database.isShared) return;
    this.running ??= this.find().then((events) => events.forEach((event) => onError(new Error(explain(event)))), onError);
  }

  async drain(): Promise<void> {
    await this.running;
  }

  // The log of this service has only posted events, so it is much shorter than the archive.
  private find(): Promise<Unapplied[]> {
    return this.unitOfWork.database.query({
      text: `
        select id, metadata ->> 'source' as source, type, subject from eventing.event_log posted
        where starts_with(stream, 'posted-') and type = any($1) and case type
          when 'payment.confirmed' then not exists (
            select from archive where subject = posted.subject and source = '/payment' and id <> posted.id and case type
              when 'payment.confirmed' then event #>> '{data,decision,policy}' = 'elsewhere'
              else type = 'payment.refunded' end)
          else appended_at > now() - interval '30 days' and not exists (
            select from archive where subject = posted.subject and event ->> 'causationid' = posted.id) end
        order by position desc limit 1000`,
      values: [Object.keys(catalog)],
    });
  }
}

const explain = ({ id, source, type, subject }: Unapplied): string => {
  const remedy =
    type === 'payment.confirmed'
      ? `The customer can pay again. Record the money with POST /api/payments/${subject}/confirm, or refund a second payment.`
      : 'Check the order, and make the change through the API.';
  return `An earlier version accepted ${type} ${id} from ${source} for the order ${subject}, and it was not applied. ${remedy} See docs/upgrading.md.`;
};
