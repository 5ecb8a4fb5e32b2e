import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { type Servers, until } from '@ordermill/testbed';
import { unpublishedEvents, withServiceDatabase } from './stored-state.js';

export interface IdleOptions {
  readonly servers: {
    readonly database: Pick<Servers['database'], 'url'>;
    readonly broker: Pick<Servers['broker'], 'rabbitmqctl'>;
  };
  readonly longestMs: number;
  readonly signal: AbortSignal;
  /** Called after every poll with the work that is left, or with an empty text. */
  readonly onPoll?: (work: string) => void;
}

const pollMs = 1_000;
// Timers of orders are due within this time. Vouchers expire much later.
const soon = '10 minutes';

/** Resolves when two polls in a row have found no work. Rejects when that takes too long, and names the work that is left. */
export const untilIdle = async ({ servers, longestMs, signal, onPoll }: IdleOptions): Promise<void> => {
  let idlePolls = 0;
  const readWork = async (): Promise<readonly string[]> => {
    signal.throwIfAborted();
    const work = await workIn(servers).catch((error: unknown) => [String(error)]);
    idlePolls = work.length === 0 ? idlePolls + 1 : 0;
    onPoll?.(work.join(', '));
    return work;
  };
  await until(readWork, () => idlePolls >= 2, { goal: 'no work is left', timeoutMs: longestMs, pauseMs: pollMs });
};

const workIn = async ({ database, broker }: IdleOptions['servers']): Promise<readonly string[]> => {
  const found = (await Promise.all(serviceNames.map((service) => workOf(service, database.url)))).flat();
  return found.length > 0 ? found : waitingMessages(broker);
};

const workOf = (service: ServiceName, serverUrl: string): Promise<readonly string[]> =>
  withServiceDatabase(serverUrl, service, async (client) => {
    const { rows } = await client.query<Record<string, number>>(
      `select (${unpublishedEvents}) as "events not published",
              (select count(*)::int from eventing.replays where outcome is null) as "replays running",
              (select count(*)::int from eventing.timers where due < now() + interval '${soon}') as "timers waiting"`,
    );
    return Object.entries(rows[0] ?? {}).flatMap(([what, count]) => (count > 0 ? [`${service}: ${count} ${what}`] : []));
  });

/** Also counts messages that a consumer has received and not acknowledged. Dead letters do not count. */
const waitingMessages = async ({ rabbitmqctl }: IdleOptions['servers']['broker']): Promise<readonly string[]> => {
  const lines = (await rabbitmqctl('list_queues', 'name', 'messages', '--no-table-headers')).trim().split('\n');
  return lines.flatMap((line) => {
    const [name = '', messages = '0'] = line.split('\t');
    return messages === '0' || name.endsWith('.dlq') ? [] : [`${name}: ${messages} messages`];
  });
};
