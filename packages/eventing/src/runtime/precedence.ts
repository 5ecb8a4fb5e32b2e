// A guest is an instance of a shop's service that runs inside another application. Without a broker, an event reaches only the
// process that publishes it. So if a guest took over publishing while the shop is running, the shop's events would go to nobody.
//
// Each instance therefore states its reach, and a guest leaves publishing to an instance that reaches further. The guest also
// leaves the stored retries and timers to that instance, because it may lack the shop's extensions and settings.
//
// The reach is stored in the JSON column `schedules` of eventing.instances, because adding a column would lock that table during
// an update. Its key cannot be the name of a consumer.
import type { ServiceLog } from '../outbox/log.js';
import { isAlive } from '../postgres/instances.js';

export interface Reach {
  readonly hasBroker: boolean;
  /** How many of the shop's built-in services run in the process. */
  readonly services: number;
}

export interface PrecedenceOptions {
  readonly reach: Reach;
  readonly isGuest: boolean;
  /** Called each time that a guest begins to leave its work to another instance. */
  readonly onYield: () => void;
}

const key = 'status: reach';

/** Long enough for a restart or a deploy of the shop. */
const absenceMs = 5 * 60_000;

export const describeReach = (reach: Reach | undefined): object => (reach ? { [key]: reach } : {});

/** Knows whether this instance must leave its work to another. Only a guest ever does, so no other instance asks the database. */
export class Precedence {
  /** By the clock of `performance.now()`. */
  private yieldsUntil = -Infinity;

  constructor(
    private readonly log: Pick<ServiceLog, 'database' | 'service'>,
    private readonly options: PrecedenceOptions | undefined,
  ) {}

  /** As of the last `refresh`. */
  get isYielding(): boolean {
    return performance.now() < this.yieldsUntil;
  }

  /** Looks for an instance that reaches further. If there is one, this instance yields for the next five minutes. */
  async refresh(): Promise<void> {
    if (!this.options?.isGuest || this.options.reach.hasBroker) return;
    const { reach, onYield } = this.options;
    const further = await this.log.database.query({
      name: 'find-further-reach',
      text: `select 1 as found from eventing.instances
             where service = $1::text and ${isAlive}
               and ((schedules -> '${key}' ->> 'hasBroker')::boolean or (schedules -> '${key}' ->> 'services')::integer > $2::text::integer)`,
      values: [this.log.service, String(reach.services)],
    });
    if (further.length === 0) return;
    if (!this.isYielding) onYield();
    this.yieldsUntil = performance.now() + absenceMs;
  }
}
