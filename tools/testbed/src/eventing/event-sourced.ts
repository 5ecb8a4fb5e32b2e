import { deepStrictEqual } from 'node:assert/strict';
import { isDeepStrictEqual, types } from 'node:util';
import type { DomainEvent } from '@ordermill/eventing/event-sourcing';

export interface Decider<State, Command, Event> {
  readonly decide: (command: Command, state: State) => readonly Event[];
  readonly evolve: (state: State, event: Event) => State;
  readonly initial: State;
}

/** Tests a decision: `given(events, decider).when(command).then(...events)`, or `.thenThrows(check)` if it should fail. */
export const given = <State, Command, Event>(
  history: readonly Event[],
  { decide, evolve, initial }: Decider<State, Command, Event>,
) => ({
  when: (command: Command) => {
    const decided = (): readonly Event[] => decide(command, history.reduce(evolve, initial));
    return {
      then: (...expected: readonly Event[]): void => {
        const events = [...decided()];
        if (!isDeepStrictEqual(events, expected)) deepStrictEqual(copyToThisRealm(events), copyToThisRealm(expected));
      },
      thenThrows: (check: (error: unknown) => void): void => {
        let thrown: unknown;
        try {
          decided();
        } catch (error) {
          thrown = error;
        }
        check(thrown);
      },
    };
  },
});

/** Under Jest, `structuredClone` returns values with the prototypes of another realm, which never equal a literal. */
const copyToThisRealm = (value: unknown): unknown => {
  if (Array.isArray(value)) return Array.from(value, copyToThisRealm);
  if (types.isDate(value)) return new Date(value);
  if (typeof value !== 'object' || value === null || Reflect.getPrototypeOf(value)?.constructor.name !== 'Object') return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, copyToThisRealm(inner)]));
};

/** Streams in memory, for tests of use cases. `onEvents` is called with the events of each change. */
export class InMemoryStreams<State, Event extends DomainEvent> {
  private readonly streams = new Map<string, readonly Event[]>();

  constructor(
    private readonly initial: State,
    private readonly evolve: (state: State, event: Event, id: string) => State,
    private readonly onEvents: (id: string, events: readonly Event[], state: State) => void = () => undefined,
  ) {}

  async change(id: string, decide: (state: State) => readonly Event[]): Promise<State> {
    const decided = decide(this.state(id));
    this.streams.set(id, [...this.events(id), ...decided]);
    const state = this.state(id);
    this.onEvents(id, decided, state);
    return state;
  }

  read(id: string): Promise<State> {
    return Promise.resolve(this.state(id));
  }

  start(id: string, decide: (state: State) => readonly Event[]): Promise<State> {
    return this.change(id, decide);
  }

  inOwnTransaction<Result>(work: () => Promise<Result>): Promise<Result> {
    return work();
  }

  isInHandler(): boolean {
    return false;
  }

  async commit(
    id: string,
    decide: (state: State) => readonly Event[],
    also: (state: State) => Promise<unknown> = () => Promise.resolve(),
  ): Promise<State> {
    const state = await this.change(id, decide);
    await also(state);
    return state;
  }

  events(id: string): readonly Event[] {
    return this.streams.get(id) ?? [];
  }

  state(id: string): State {
    return this.events(id).reduce((state, event) => this.evolve(state, event, id), this.initial);
  }
}
