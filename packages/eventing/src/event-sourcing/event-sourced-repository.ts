import type { EntitySchema } from 'typeorm';
import type { DomainEvent } from '../core/event.js';
import type { TimerChange } from './transaction.js';
import type { PostgresUnitOfWork } from './unit-of-work.js';

/** Defines how the events of one kind of stream become a state, a view row and timers. */
interface EventSourced<State, Event extends DomainEvent, Row extends object> {
  /** Streams are named `CATEGORY-ID`. */
  readonly category: string;
  readonly initial: State;
  readonly evolve: (state: State, event: Event, id: string) => State;
  /**
   * For streams that grow without limit: a property in the data of some events that summarizes all earlier events. The stream is read from the
   * newest event with this property.
   */
  readonly summary?: string;
  /** The table of the view, which also needs `toRow`. Omit both if the state is only read to make decisions. */
  readonly view?: EntitySchema<Row>;
  /** Returns the row of the view for a state, or undefined if the stream has no row yet. */
  readonly toRow?: (state: State, id: string) => Row | undefined;
  /** Returns the timers that an event sets or cancels. `state` is the state after all events of the decision. */
  readonly timers?: (event: Event, id: string, state: State) => readonly TimerChange[];
}

/** Stores the events of pure decisions. Events, view and timers commit in one transaction. */
export class EventSourcedRepository<State, Event extends DomainEvent, Row extends object> {
  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    private readonly definition: EventSourced<State, Event, Row>,
  ) {
    unitOfWork.categories.add(definition.category);
  }

  /**
   * Calls `decide` with the current state, stores the events that it returns, and resolves with the new state. `decide` must be
   * pure, because it runs again after a conflict with another transaction. Rejects with the error that `decide` throws, or with a
   * DomainError `unavailable` if the database cannot be reached or the conflicts persist.
   */
  change(id: string, decide: (state: State) => readonly Event[]): Promise<State> {
    return this.decide(id, decide, false);
  }

  /** The current state. */
  read(id: string): Promise<State> {
    return this.change(id, () => []);
  }

  /** Like `change`, but faster for an id that probably has no events yet, because it does not read the stream first. */
  start(id: string, decide: (state: State) => readonly Event[]): Promise<State> {
    return this.decide(id, decide, true);
  }

  private decide(id: string, decide: (state: State) => readonly Event[], isNew: boolean): Promise<State> {
    const { category, initial, evolve, summary, view, toRow, timers } = this.definition;
    const after = (state: State, event: Event) => evolve(state, event, id);
    return this.unitOfWork.run(async (transaction) => {
      const stream = await this.unitOfWork.stream(transaction, `${category}-${id}`, { summary, isNew });
      const decideNow = () => {
        // Streams of this category have only events of this union.
        const state = (stream.events as unknown as readonly Event[]).reduce(after, initial);
        return { state, events: decide(state) };
      };
      // A stream that may be outdated is good enough if the decision appends events, because the commit then detects the conflict, and the work runs
      // again. Any other decision is made again on the current stream.
      const appending = stream.isCurrent ? undefined : ifAppending(decideNow);
      if (!appending) await this.unitOfWork.refresh(stream, summary);
      const { state, events } = appending ?? decideNow();
      if (events.length === 0) return state;
      const next = events.reduce(after, state);
      this.unitOfWork.append(transaction, stream, id, events);
      for (const change of events.flatMap((event) => timers?.(event, id, next) ?? []))
        this.unitOfWork.changeTimer(transaction, stream, change);
      const row = toRow?.(next, id);
      if (view && row) transaction.putRow(view, id, row);
      return next;
    });
  }

  /**
   * Like `change`, but in a separate transaction that has committed when the call resolves. The changes that `also` makes are part
   * of that transaction.
   */
  commit(
    id: string,
    decide: (state: State) => readonly Event[],
    also: (state: State) => Promise<unknown> = () => Promise.resolve(),
  ): Promise<State> {
    const work = async (): Promise<State> => {
      const state = await this.change(id, decide);
      await also(state);
      return state;
    };
    return this.unitOfWork.inOwnTransaction(() => this.unitOfWork.run(work));
  }
}

/** Returns the decision if it appends events. Returns undefined if it appends nothing or throws, because an outdated stream may be the cause. */
const ifAppending = <Decision extends { readonly events: readonly unknown[] }>(decide: () => Decision): Decision | undefined => {
  try {
    const decision = decide();
    return decision.events.length > 0 ? decision : undefined;
  } catch {
    return undefined;
  }
};

/** A view that can be rebuilt from the log, because it is derived from the streams of one category. */
export interface Projection {
  readonly category: string;
  readonly view: EntitySchema;
  /** The row of a stream, or undefined when it has none. Events are in order and of the newest version. */
  readonly rowOf: (events: readonly DomainEvent[], id: string) => object | undefined;
  /** Columns that the table still has but the view no longer uses. A rebuild discards their values instead of refusing to run. */
  readonly formerColumns?: readonly string[];
  /** SQL that runs in the transaction that swaps in the rebuilt table, to mark what is derived from the view as outdated. It must be quick. */
  readonly afterSwap?: string;
}

/** An `EventSourced` definition that has a view. */
export type Projected<State, Event extends DomainEvent, Row extends object> = EventSourced<State, Event, Row> &
  Required<Pick<EventSourced<State, Event, Row>, 'view' | 'toRow'>>;

/** Returns the projection with which the view of a definition can be rebuilt from the log. */
export const projectionOf = <State, Event extends DomainEvent, Row extends object>({
  category,
  initial,
  evolve,
  view,
  toRow,
}: Projected<State, Event, Row>): Projection => ({
  category,
  view,
  // Streams of this category have only events of this union.
  rowOf: (events, id) =>
    toRow(
      (events as unknown as readonly Event[]).reduce((state, event) => evolve(state, event, id), initial),
      id,
    ),
});
