// The queues of all shops have the same names, so two shops on one virtual host would take each other's events.
import { randomUUID } from 'node:crypto';
import {
  Connection,
  databaseOfUrl,
  hasReplyCode,
  type RenewableChannel,
  replyCodes,
  withRenewable,
} from '@ordermill/eventing/internal';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import type { Logger } from 'pino';
import { defaultPrefix, readPrefix, sharesDatabase } from '../config/databases.js';
import { databaseSettings } from '../config/settings.js';
import { OtherShop } from './database-origin.js';

/** An exchange without messages. */
const mark = 'ordermill.shop';

export interface VirtualHostOptions {
  readonly env: Environment;
  readonly log: Logger;
  /** Needed with DATABASE_LAYOUT=shared, default DATABASE_URL of `env`. */
  readonly databaseUrl?: string | undefined;
  /** The operator says that the queues of an unmarked virtual host belong to this shop. */
  readonly claim?: boolean;
  /** For a program that may run before its databases have accepted its settings. It leaves an unmarked virtual host unmarked. */
  readonly onlyChecks?: boolean;
}

/** Keeps a program away from the virtual host of another shop. A shop with its own DATABASE_PREFIX or a shared database marks its own. */
export class VirtualHostGuard {
  private readonly shop: string;
  private isAccepted = false;
  private readonly refusal = new AbortController();
  /** Aborted with `OtherShop`. That can be long after the start, because the shop's services start without their broker. */
  readonly refused: AbortSignal = this.refusal.signal;
  /** Call this when the databases have accepted the settings. `verify` calls it too. */
  acceptDatabases = (): void => undefined;
  /** A bus waits for this, because after a start that a database refuses, its mark or its queues would keep the corrected settings out. */
  readonly databasesAccepted = new Promise<void>((resolve) => {
    this.acceptDatabases = resolve;
  });

  constructor(
    private readonly urls: readonly string[],
    private readonly options: VirtualHostOptions,
  ) {
    this.shop = nameShop(options);
  }

  /**
   * Checks on a connection of its own, and rejects with `OtherShop`. If the broker cannot be reached, it waits for the broker, or else
   * leaves the check to the bus. An added service must wait, because its connections do not pass this guard.
   */
  async verify(stopping: AbortSignal, { waitForBroker = true } = {}): Promise<void> {
    this.acceptDatabases();
    if (this.isAccepted) return;
    const givenUp = new AbortController();
    const onError = (err: unknown): void => {
      if (!waitForBroker) givenUp.abort();
      else if (!(err instanceof OtherShop)) this.options.log.warn({ setting: 'AMQP_URL', err }, 'waiting for RabbitMQ');
    };
    const connection = new Connection({ urls: this.urls, name: 'ordermill start', prepare: this.check, onError });
    await Promise.allSettled([connection.open(AbortSignal.any([stopping, this.refused, givenUp.signal]))]);
    await connection.close();
    this.refused.throwIfAborted();
    stopping.throwIfAborted();
  }

  /** A bus runs this on each new connection, so that a broker that has lost its data gets the mark back together with the queues. */
  readonly check = async (model: RenewableChannel['model']): Promise<void> => {
    if (this.isAccepted && this.shop === defaultPrefix) return;
    try {
      await withRenewable(model, (channel) => this.inspect(channel));
    } catch (err) {
      if (err instanceof OtherShop) this.refusal.abort(err);
      if (!hasReplyCode(err, replyCodes.accessRefused)) throw err;
      if (!this.isAccepted)
        this.options.log.warn(
          { reason: String(err) },
          `the account may not read or create the exchange ${mark}, so check yourself that no other shop uses this virtual host`,
        );
    }
    this.isAccepted = true;
  };

  private async inspect(channel: RenewableChannel): Promise<void> {
    const { shop } = this;
    if (shop === defaultPrefix) {
      if (await hasExchange(channel, mark)) throw markedByOther(shop);
      return;
    }
    const ownsQueues = this.isAccepted || this.options.claim;
    // In this order, because another program of this shop may create the mark and then the exchange for events at any moment.
    if (!ownsQueues && (await hasExchange(channel, 'ordermill.events')) && !(await hasExchange(channel, mark))) {
      // If this account cannot create a mark, the queues may be from its own last start.
      const trial = `${mark}.${randomUUID()}`;
      await declareMark(channel, trial, shop);
      await channel.run((open) => open.deleteExchange(trial));
      throw usedWithoutMark(shop);
    }
    if (!this.options.onlyChecks || (await hasExchange(channel, mark))) await declareMark(channel, mark, shop);
  }
}

/** The prefix of a shop with separate databases, or `PREFIX@DATABASE`. The prefix counts too, because some hosts give all databases one name. */
const nameShop = ({ env, databaseUrl }: VirtualHostOptions): string => {
  if (!sharesDatabase(env)) return readPrefix(env);
  return `${readPrefix(env)}@${databaseOfUrl(databaseUrl ?? readEnvironment(env, databaseSettings).DATABASE_URL)}`;
};

/** RabbitMQ compares `alternate-exchange`, unlike arguments of our own, so one atomic declaration creates the mark or checks it. */
const declareMark = async (channel: RenewableChannel, name: string, shop: string): Promise<void> => {
  try {
    await channel.run((open) => open.assertExchange(name, 'fanout', { alternateExchange: `${mark}.${shop}` }));
  } catch (error) {
    throw hasReplyCode(error, replyCodes.preconditionFailed) ? markedByOther(shop) : error;
  }
};

const hasExchange = async (channel: RenewableChannel, name: string): Promise<boolean> => {
  try {
    await channel.run((open) => open.checkExchange(name));
    return true;
  } catch (error) {
    if (hasReplyCode(error, replyCodes.notFound)) return false;
    throw error;
  }
};

const markedByOther = (shop: string): OtherShop => {
  const [prefix, ...database] = shop.split('@');
  const difference =
    database.length === 0
      ? `whose DATABASE_PREFIX is not "${prefix}", or whose DATABASE_LAYOUT is shared`
      : `whose shared database is not "${database.join('@')}", or whose DATABASE_PREFIX is not "${prefix}"`;
  const ifRenamed =
    '. If only the name of the database has changed, delete that exchange and run `ordermill topology apply --claim`';
  return new OtherShop(
    `AMQP_URL: this virtual host belongs to a shop ${difference}. Give each shop a virtual host of its own, or correct the settings. ` +
      `The argument of the exchange ${mark} ends with that shop's prefix and shared database. If that shop is gone, delete the virtual ` +
      `host and create it again${database.length === 0 ? '' : ifRenamed}`,
  );
};

const usedWithoutMark = (shop: string): OtherShop =>
  new OtherShop(
    `AMQP_URL: another shop seems to use this virtual host, because it has the exchange ordermill.events and is not marked for "${shop}". ` +
      'Give each shop a virtual host of its own. If the queues there belong to this shop, run `ordermill topology apply --claim` with ' +
      "the shop's settings",
  );
