import type { CloudEvent } from '../core/event.js';
import type { RefusedEvent } from '../core/ports.js';
import type { Parameter } from '../postgres/sql.js';

/**
 * SQL: an update that is sent with the events, such as the renewal of the relay's lease. If it changes no row, nothing is stored.
 */
export type Fence = (parameter: Parameter) => string;

/** For each event: why it cannot be published, or the ids of the queues that received it. */
export type Copied = RefusedEvent | readonly string[];

/** What the relay needs of a bus whose queues are tables of the same database. */
export interface TableBus {
  /** SQL: a text that changes whenever a subscription does. */
  readonly revision: (parameter: Parameter) => string;
  /** Copies events to their queues. `hasNoRefusals` tells `fenceOf` that no event was refused. Resolves with undefined if the fence fails. */
  copy(
    events: readonly CloudEvent[],
    revision?: string,
    fenceOf?: (hasNoRefusals: boolean) => Fence,
  ): Promise<readonly Copied[] | undefined>;
}
