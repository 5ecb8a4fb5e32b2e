import type { ConsumerReplay, ConsumerReplayBody } from '@ordermill/contracts/library';
import {
  cancelReplay,
  findReplay,
  InvalidOption,
  listReplays,
  planReplay,
  type Replay,
  storeReplay,
} from '@ordermill/eventing/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import type { ServiceDatabase } from '../database/service-database.js';
import { databasesOf, findByName, noAnswerFrom, readAll } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';

const maxListed = 20;

export const readReplays = async (database: ServiceDatabase): Promise<readonly ConsumerReplay[]> =>
  (await listReplays(database, database.service, maxListed)).map(responseOf);

/** Stores and stops replays to one consumer. The instances of the service send them. A change and its entry in the audit log commit together. */
export class Replays {
  constructor(private readonly databases: readonly ServiceDatabase[]) {}

  async start({ service: name, to, since, types, force }: ConsumerReplayBody, actor: string): Promise<ConsumerReplay> {
    const database = databasesOf(this.databases, name)[0] as ServiceDatabase;
    const { service } = database;
    const target = findByName(this.databases, serviceOf(to), (each) => each.service);
    // The plan checks the consumer and its inbox, so it reads the consumer's own database if the console has it.
    const consumers = target ?? database;
    const options = { to, since: new Date(since), types, force };
    const plan = await planReplay(database, { service, consumers }, options).catch(throwAsInvalidField);
    return database.transaction(async (tx) => {
      const replay = await storeReplay(tx, plan, actor);
      await database.record([{ actor, action: 'replay', target: describeTarget(replay) }], tx);
      return responseOf(replay);
    });
  }

  async find(id: string): Promise<ConsumerReplay> {
    return responseOf((await this.locate(id)).replay);
  }

  /** A replay that has already ended is returned as it is. */
  async cancel(id: string, actor: string): Promise<ConsumerReplay> {
    const { database, replay } = await this.locate(id);
    return database.transaction(async (tx) => {
      const cancelled = await cancelReplay(tx, id);
      if (!cancelled) return responseOf((await findReplay(tx, id)) ?? replay);
      await database.record([{ actor, action: 'stop-replay', target: describeTarget(cancelled) }], tx);
      return responseOf(cancelled);
    });
  }

  private async locate(id: string): Promise<{ readonly database: ServiceDatabase; readonly replay: Replay }> {
    const { results, unavailable } = await readAll(this.databases, async (database) => {
      const replay = await findReplay(database, id);
      return replay?.service === database.service ? [{ database, replay }] : [];
    });
    const [found] = results.flat();
    if (found) return found;
    if (unavailable.length === 0) throw new DomainError('not-found', 'replay_not_found', 'There is no replay with this id.');
    throw noAnswerFrom(unavailable);
  }
}

const responseOf = ({ position: _position, last: _last, ...replay }: Replay): ConsumerReplay => replay;

const describeTarget = ({ types, to }: Replay): string => `${types.join(', ')} to ${to}`;

const throwAsInvalidField = (error: unknown): never => {
  throw error instanceof InvalidOption ? invalidField(error.option, error.reason) : error;
};
