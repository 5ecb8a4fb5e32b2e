import type { ConsumerReplay, ConsumerReplayBody } from '@ordermill/contracts/library';
import { InvalidValue } from '@ordermill/eventing';
import {
  cancelReplay,
  findReplay,
  listReplays,
  planReplay,
  type Queryable,
  type Replay,
  storeReplay,
} from '@ordermill/eventing/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import { withoutTable } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { databasesOf, findByName, noAnswerFrom, readAll } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';

const mostListed = 20;

export const readReplays = async (database: ServiceDatabase): Promise<readonly ConsumerReplay[]> =>
  (await listReplays(database, database.service, mostListed).catch(withoutTable)).map(responseOf);

/** Stores and stops replays to one consumer. The instances of the service send them. A change and its entry in the audit log commit together. */
export class Replays {
  constructor(private readonly databases: readonly ServiceDatabase[]) {}

  async start({ service: name, to, since, types, force }: ConsumerReplayBody, actor: string): Promise<ConsumerReplay> {
    const database = databasesOf(this.databases, name)[0] as ServiceDatabase;
    const { service } = database;
    const target = findByName(this.databases, serviceOf(to), (each) => each.service);
    if (!(await hasReplays(database)))
      throw new DomainError(
        'conflict',
        'consumer_not_running',
        `${service} runs an earlier release, which cannot replay. Update it first.`,
      );
    const consumers = target && (await hasReplays(target)) ? target : database;
    const options = { to, since: new Date(since), types, force };
    const plan = await planReplay(database, { service, consumers }, options).catch(throwAsInvalidField);
    return database.transaction(async (tx) => recorded(database, tx, 'replay', actor, await storeReplay(tx, plan, actor)));
  }

  async find(id: string): Promise<ConsumerReplay> {
    return responseOf((await this.locate(id)).replay);
  }

  cancel(id: string, actor: string): Promise<ConsumerReplay> {
    return this.locate(id).then(({ database, replay }) =>
      database.transaction(async (tx) => {
        const cancelled = await cancelReplay(tx, id);
        return cancelled
          ? recorded(database, tx, 'stop-replay', actor, cancelled)
          : responseOf((await findReplay(tx, id)) ?? replay);
      }),
    );
  }

  private async locate(id: string): Promise<{ readonly database: ServiceDatabase; readonly replay: Replay }> {
    const { results, unavailable } = await readAll(this.databases, async (database) => {
      const replay = await findReplay(database, id).catch((error: unknown) => withoutTable(error)[0]);
      return replay?.service === database.service ? [{ database, replay }] : [];
    });
    const [found] = results.flat();
    if (found) return found;
    if (unavailable.length === 0) throw new DomainError('not-found', 'replay_not_found', 'There is no replay with this id.');
    throw noAnswerFrom(unavailable);
  }
}

const hasReplays = async (database: ServiceDatabase): Promise<boolean> =>
  (await database.columnsOf('eventing.replays')).length > 0;

const responseOf = ({ position: _position, last: _last, ...replay }: Replay): ConsumerReplay => replay;

const recorded = async (
  database: ServiceDatabase,
  tx: Queryable,
  action: 'replay' | 'stop-replay',
  actor: string,
  replay: Replay,
): Promise<ConsumerReplay> => {
  const target = `${replay.types.join(', ')} to ${replay.to}`;
  await database.record([{ at: new Date(), actor, action, target, letterId: '', eventId: null, eventType: null }], tx);
  return responseOf(replay);
};

/** The message of an InvalidValue begins with the name of its option. */
const throwAsInvalidField = (error: unknown): never => {
  if (!(error instanceof InvalidValue)) throw error;
  const [, field, message] = /^(\w+): (.*)$/s.exec(error.message) ?? [];
  throw field && message ? invalidField(field, message) : error;
};
