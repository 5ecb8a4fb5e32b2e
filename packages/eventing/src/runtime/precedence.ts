// An embedded service is one of a shop's services that runs inside another application. Without a broker, its events reach only that
// application. So it never relays a database whose shop has run with a broker or with other built-in services, even while that shop is
// down. It also leaves the stored retries and timers to the shop, because it may lack the shop's extensions and settings.
//
// eventing.publishers remembers how the shop has run: the service's own row has its transport, and a row `SERVICE with NAME` names each
// built-in service that has shared its bus in memory.
import type { Problem } from '../core/ports.js';
import { isAlive } from '../postgres/instances.js';
import type { RuntimeContext } from './parts.js';

export interface PrecedenceOptions {
  readonly hasBroker: boolean;
  /** The shop's built-in services that run in the process. */
  readonly services: readonly string[];
  readonly isEmbedded: boolean;
  /** Called when an embedded service finds that the database belongs to a shop. */
  readonly onYield: (message: string) => void;
}

/** An instance's reach is where its events go. It is in the JSON column `schedules` of eventing.instances, where 0.11.0 reads and writes it too. */
const key = 'status: reach';

export const describeReach = (options: PrecedenceOptions | undefined): object =>
  options ? { [key]: { hasBroker: options.hasBroker, services: options.services.length } } : {};

/** SQL: the instance has no broker, and its process has some of the built-in services, but fewer than the SQL expression `services`. */
export const reachesLessThan = (services: string): string =>
  `coalesce(not (schedules -> '${key}' ->> 'hasBroker')::boolean
     and (schedules -> '${key}' ->> 'services')::integer between 1 and ${services} - 1, false)`;

/** Knows whether this instance must leave its work to a shop. Once it must, that holds until it restarts. */
export class Precedence {
  problems: readonly Problem[] = [];

  constructor(
    private readonly context: Pick<RuntimeContext, 'log' | 'namespace'>,
    private readonly options: PrecedenceOptions | undefined,
  ) {}

  /** As of the last `refresh`. */
  get isYielding(): boolean {
    return this.problems.length > 0;
  }

  /** Records which built-in services receive this service's events in memory. */
  async register(): Promise<void> {
    await this.refresh();
    if (!this.options || this.options.hasBroker || this.isYielding) return;
    const { log, namespace } = this.context;
    await log.database.query({
      text: `insert into eventing.publishers (service, namespace, transport)
             select $1::text || ' with ' || name, $2::text, 'process' from json_array_elements_text($3::text::json) name
             where name <> $1::text order by name on conflict do nothing`,
      values: [log.service, namespace, JSON.stringify(this.options.services)],
    });
  }

  /** Only an embedded service without a broker asks the database. */
  async refresh(): Promise<void> {
    if (!this.options?.isEmbedded || this.options.hasBroker || this.isYielding) return;
    const { database, service } = this.context.log;
    const [shop] = await database.query<{ ranWith: string }>({
      name: 'find-shop',
      text: findShop,
      values: [service, JSON.stringify(this.options.services)],
    });
    // oxlint-disable-next-line typescript/no-unnecessary-condition -- another call can end during the query
    if (!shop || this.isYielding) return;
    const handOver = `delete from eventing.publishers where split_part(service, ' ', 1) = '${service}'`;
    const message = `The database of ${service} belongs to a shop that has run with ${shop.ranWith}, so this instance leaves events and timers to that shop, and they wait while it is down. Handlers that only this application has get none of those events. To read the shop's data, use readServices instead of startServices. To run one more replica, pass the shop's broker, settings and extensions. To hand the database over for good, stop the shop, run this in the database, and restart this application: ${handOver}`;
    this.problems = [{ code: 'shop_database', message }];
    this.options.onYield(message);
  }
}

const findShop = `
  select 'a broker' as "ranWith" from eventing.publishers where service = $1::text and transport = 'rabbitmq'
  union all
  select 'the service ' || split_part(service, ' ', 3) from eventing.publishers
  where starts_with(service, $1::text || ' with ')
    and split_part(service, ' ', 3) not in (select json_array_elements_text($2::text::json))
  union all
  select 'a broker or more of the services' from eventing.instances
  where service = $1::text and ${isAlive}
    and ((schedules -> '${key}' ->> 'hasBroker')::boolean
      or (schedules -> '${key}' ->> 'services')::integer > json_array_length($2::text::json))
  limit 1`;
