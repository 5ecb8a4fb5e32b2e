// The operations service can connect to each service's database, but does not know the service's URL. So it sends its requests through the database.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { messageOf, pausedFor, withDeadline } from '@ordermill/eventing/internal';
import type { Background } from '../service/module.js';
import type { TypeOrmUnitOfWork } from './unit-of-work.js';

export interface UserToExport {
  readonly userId: string;
  readonly orderIds: readonly string[];
}

export interface UserToErase extends UserToExport {
  /** Replaces `userId` in the shop's orders and events. Use it for rows that must stay. */
  readonly pseudonym: string;
}

/** Lets `ordermill users` export and erase what the service stores about a user. Each call runs in a transaction, and has 20 seconds. */
export interface PersonalDataAdapter {
  /** The result must be JSON. The export has it under the service's name. */
  export(user: UserToExport): unknown;
  /** May be repeated with the same pseudonym, also after it has succeeded. */
  erase(user: UserToErase): unknown;
}

export type PersonalDataRequest = { readonly export: UserToExport } | { readonly erase: UserToErase };

export interface PersonalDataAnswer {
  readonly result?: unknown;
  readonly error?: string;
}

/** `answers`: the service has `personalData`. `missing`: it has tables, but no `personalData`. */
export type PersonalDataCoverage = 'answers' | 'missing' | 'no tables';

export const recordCoverage = (database: Database, coverage: PersonalDataCoverage): Promise<unknown> =>
  database.query({
    text: `insert into eventing.personal_data (service, coverage) values ($1, $2)
           on conflict (service) do update set coverage = excluded.coverage`,
    values: [database.service, coverage],
  });

export const personalDataTimeoutMs = 20_000;
const pollMs = 1_000;

/** Answers the requests for this service. Of several replicas, one takes each request. */
export class PersonalDataRequests implements Background {
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;

  constructor(
    private readonly database: Database,
    private readonly unitOfWork: TypeOrmUnitOfWork,
    private readonly adapter: PersonalDataAdapter,
  ) {}

  start(onError: (error: unknown) => void): void {
    this.running ??= this.run(onError);
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Reports an outage once. */
  private async run(onError: (error: unknown) => void): Promise<void> {
    let hasFailed = false;
    while (!this.stopping.signal.aborted) {
      try {
        for (const { id } of await this.findWaiting()) await this.unitOfWork.run(() => this.answer(id));
        hasFailed = false;
      } catch (error) {
        if (!hasFailed) onError(error);
        hasFailed = true;
      }
      await pausedFor(pollMs, this.stopping.signal);
    }
  }

  /** Also deletes the requests whose sender has crashed, because they hold personal data. */
  private findWaiting(): Promise<readonly { readonly id: string }[]> {
    return this.database.query({
      text: `with expired as (
               delete from eventing.personal_data_requests where id in (
                 select id from eventing.personal_data_requests where service = $1 and expires_at < now() for update skip locked))
             select id from eventing.personal_data_requests where service = $1 and answer is null and expires_at >= now()`,
      values: [this.database.service],
    });
  }

  private async answer(id: string): Promise<void> {
    const { manager } = this.unitOfWork;
    const lock = 'select request from eventing.personal_data_requests where id = $1 and answer is null for update skip locked';
    const [row] = await manager.query<{ request: string }[]>(lock, [id]);
    if (!row) return;
    // The nested transaction undoes a failed erasure, and leaves the outer one to store its error.
    const answer = await this.unitOfWork
      .run(async () => JSON.stringify({ result: await this.call(JSON.parse(row.request) as PersonalDataRequest) }))
      .catch((error: unknown) => JSON.stringify({ error: messageOf(error) }));
    await manager.query('update eventing.personal_data_requests set answer = $2 where id = $1', [id, answer]);
  }

  /** A call that never ends must not hold up later requests. */
  private async call(request: PersonalDataRequest): Promise<unknown> {
    const call = 'export' in request ? this.adapter.export(request.export) : this.adapter.erase(request.erase);
    const result = await withDeadline(Promise.resolve(call), personalDataTimeoutMs, () => {
      throw new Error(`it took longer than ${personalDataTimeoutMs / 1_000} seconds`);
    });
    return 'export' in request ? result : undefined;
  }
}
