import { serviceOf } from '../../core/consumer-names.js';
import { isOpen, type Queryable } from '../../core/database-client.js';
import { type CloudEvent, timerSource } from '../../core/event.js';
import { arrayIn, hashOf, storable } from '../../postgres/sql.js';
import { keyPrefixOf } from './names.js';
import { isSaga, type SagaRow } from './saga-rows.js';
import { isBeingOffered } from './stored-sagas.js';

// An early event arrives before the saga has reached a step that handles it, and waits in eventing.saga_events. When such a step
// is reached, the event is "offered": a timer with its type, data and extensions calls the handler. So the event gets an attempt
// of its own, with middleware, retries and a dead letter, and its failure cannot roll back another step.
//
// Early events keep their order. When an offered event takes effect, its transaction makes the next event's timer due. A failed
// attempt commits nothing and cannot do that, so the next few timers are also set in advance, one second apart.

export interface EarlyEvent {
  readonly id: string;
  readonly type: string;
  /** `failed`: it waits for a retry, or is a dead letter. The next change of step offers it again. */
  status: 'waiting' | 'offered' | 'failed';
}

/** Sets the timer that offers an event. */
type Offer = (key: string, event: CloudEvent, inMs: number) => Promise<unknown>;

const maxEvents = 1_000;
/** How many timers are set in advance, and how far apart. */
const offeredAhead = 10;
const turnMs = 1_000;

/** SQL: the saga's early events whose ids are in $3, which is a result of `idsOf`. */
const areAmong = `${isSaga} and id = any (${arrayIn('$3', 'uuid')}) and ${isOpen}`;
const idsOf = (events: readonly EarlyEvent[]): string => `{${events.map(({ id }) => id).join()}}`;

/**
 * The id of an early event's row. It is the same for each copy of the event. Several timers can have the same `eventId`, so a
 * timer's key and time count too.
 */
export const earlyIdOf = ({ source, id, subject, timerkey, time }: CloudEvent): string => {
  const hash = hashOf(JSON.stringify([source, id, subject, ...(source === timerSource ? [timerkey, time] : [])]));
  return hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
};

/** The early events of one subject, in the order of their arrival. The transaction must have locked its saga. */
export class EarlyEvents {
  private events: EarlyEvent[] = [];

  constructor(
    private readonly tx: Queryable,
    private readonly saga: SagaRow,
    private readonly setTimer: Offer,
  ) {}

  async load(): Promise<void> {
    const { consumer } = this.saga;
    this.events = await this.run<EarlyEvent>(
      `select id::text as id, type,
         case when not is_offered then 'waiting' when ${isBeingOffered('$3', '$4')} then 'offered' else 'failed' end as status
       from eventing.saga_events where ${isSaga} order by position`,
      serviceOf(consumer),
      keyPrefixOf(consumer, 'offer'),
    );
  }

  get isEmpty(): boolean {
    return this.events.length === 0;
  }

  find(id: string): EarlyEvent | undefined {
    return this.events.find((event) => event.id === id);
  }

  /** The number of offered events that are ahead of `own`. Without `own`, it counts all of them, because a new event comes last. */
  countAhead(own?: EarlyEvent): number {
    return this.events.slice(0, own && this.events.indexOf(own)).filter(({ status }) => status === 'offered').length;
  }

  async read({ id }: EarlyEvent): Promise<CloudEvent | undefined> {
    const [row] = await this.run<{ body: string }>(
      `select body from eventing.saga_events where ${isSaga} and id = $3::text::uuid`,
      id,
    );
    return row && (JSON.parse(row.body) as CloudEvent);
  }

  /** Throws when the subject has too many early events. Then the event is tried again, and ends as a dead letter. */
  async add(event: CloudEvent): Promise<void> {
    const { consumer, subject } = this.saga;
    if (this.events.length >= maxEvents)
      throw new Error(`${maxEvents} early events are waiting for the saga ${consumer} of "${subject}", and it can store no more`);
    const id = earlyIdOf(event);
    const type = storable(event.type);
    await this.run(
      `insert into eventing.saga_events (consumer, subject, id, event_id, type, body)
       select $1::text, $2::text, $3::text::uuid, $4::text, $5::text, $6::text where ${isOpen}`,
      id,
      storable(event.id),
      type,
      JSON.stringify(event),
    );
    this.events.push({ id, type, status: 'waiting' });
  }

  /** Removes the matching events, and resolves with their number. */
  async remove(isRemoved: (event: EarlyEvent) => boolean): Promise<number> {
    const removed = this.events.filter(isRemoved);
    if (removed.length === 0) return 0;
    this.events = this.events.filter((event) => !isRemoved(event));
    await this.run(`delete from eventing.saga_events where ${areAmong}`, idsOf(removed));
    return removed.length;
  }

  /** Withdraws offers, by default all of them because the step has changed. A leftover timer either finds no handler or is replaced. */
  async withdrawOffers(events: readonly EarlyEvent[] = this.events): Promise<void> {
    const offered = events.filter(({ status }) => status !== 'waiting');
    if (offered.length === 0) return;
    await this.run(`update eventing.saga_events set is_offered = false where ${areAmong}`, idsOf(offered));
    for (const event of offered) event.status = 'waiting';
  }

  /** Offers the first events that the current step handles. If a handler has just run, the next event is due now. */
  async offerNext(takes: (type: string) => boolean, hasHandlerRun: boolean): Promise<void> {
    const next = this.events.filter(({ type, status }) => status !== 'failed' && takes(type)).slice(0, offeredAhead);
    for (const [index, event] of next.entries())
      if (event.status === 'waiting' || (index === 0 && hasHandlerRun)) await this.offer(event, index);
  }

  /** Offers all matching events at once, for events whose order does not matter. */
  async offerAll(matches: (type: string) => boolean): Promise<void> {
    for (const event of this.events) if (event.status === 'waiting' && matches(event.type)) await this.offer(event, 0);
  }

  async offer(early: EarlyEvent, ahead: number): Promise<void> {
    const event = await this.read(early);
    // The event expired just before the saga started.
    if (!event) return;
    if (early.status === 'waiting')
      await this.run(`update eventing.saga_events set is_offered = true where ${areAmong}`, idsOf([early]));
    early.status = 'offered';
    await this.setTimer(keyPrefixOf(this.saga.consumer, 'offer') + early.id, event, ahead * turnMs);
  }

  private run<Row extends object>(text: string, ...values: readonly string[]): Promise<Row[]> {
    return this.tx.query<Row>({ text, values: [this.saga.consumer, this.saga.subject, ...values] });
  }
}
