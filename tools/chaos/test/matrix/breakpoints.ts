import type { Passed } from '@ordermill/testbed/eventing';
import type { BrokerFrame, DatabaseMessage, Traffic, WireMessage } from './frames.js';

/** When the fault happens: before the message is passed on, or after it, or the message is lost. */
export type Moment = 'before' | 'after' | 'lost';

/** Selects the message at which the fault happens. Create a new one for each use, because it may have state. */
export type Breakpoint = (message: WireMessage) => Moment | undefined;

interface Armed {
  readonly left: Breakpoint[];
  readonly hit: (moment: Moment) => Promise<void>;
}

/** Sees everything that passes between services and servers. While a fault happens, its connection stands still. */
export class Breakpoints {
  private armed: Armed | undefined;

  /** Runs `fault` when all breakpoints were hit, in any order. Resolves when `fault` is done. */
  wait(breakpoints: readonly Breakpoint[], fault: (moment: Moment) => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const hit = (moment: Moment): Promise<void> => {
        const done = fault(moment);
        done.then(resolve, reject);
        return done;
      };
      this.armed = { left: [...breakpoints], hit };
    });
  }

  clear(): void {
    this.armed = undefined;
  }

  async *pass(traffic: readonly Traffic[]): Passed {
    for (const { bytes, message } of traffic) {
      const { moment, hit } = this.check(message);
      if (moment === 'before') await hit?.(moment);
      if (moment !== 'lost') yield bytes;
      if (moment === 'after') await hit?.(moment);
      if (moment === 'lost') void hit?.(moment);
    }
  }

  /** Returns `hit` only for the last breakpoint. */
  private check(message: WireMessage | undefined): { readonly moment?: Moment; readonly hit?: Armed['hit'] } {
    const { armed } = this;
    if (!armed || !message) return {};
    for (const breakpoint of armed.left) {
      const moment = breakpoint(message);
      if (!moment) continue;
      armed.left.splice(armed.left.indexOf(breakpoint), 1);
      if (armed.left.length > 0) return { moment };
      this.clear();
      return { moment, hit: armed.hit };
    }
    return {};
  }
}

/** Before a statement with these words in its text, name or values reaches the database of a service. */
export const statement =
  (database: string, words: string): Breakpoint =>
  (message) =>
    isStatement(message, database, words) ? 'before' : undefined;

const isStatement = (message: WireMessage, database: string, words: string): message is DatabaseMessage =>
  message.server === 'database' &&
  (message.type === 'P' || message.type === 'B') &&
  message.database === database &&
  message.text.includes(words);

/** Before the answer to such a statement: its changes are committed. */
export const answer = (database: string, words: string): Breakpoint => {
  let connection: object | undefined;
  return (message) => {
    if (isStatement(message, database, words)) ({ connection } = message);
    return isEndOfAnswer(message, connection) ? 'before' : undefined;
  };
};

const isEndOfAnswer = (message: WireMessage, connection: object | undefined): boolean =>
  message.server === 'database' && message.connection === connection && message.from === 'server' && message.type === 'Z';

/** Before the answer to such a statement, if one of its rows has the words `inRow`. */
export const answerWith = (database: string, words: string, inRow: string): Breakpoint => {
  let connection: object | undefined;
  let found = false;
  return (message) => {
    if (isStatement(message, database, words)) {
      ({ connection } = message);
      found = false;
    }
    const isRow = message.server === 'database' && message.connection === connection && message.type === 'D';
    if (isRow && message.text.includes(inRow)) found = true;
    return found && isEndOfAnswer(message, connection) ? 'before' : undefined;
  };
};

/** Before the `commit` of the transaction that has such a statement, or before the answer to it. */
export const commit = (database: string, words: string, moment: 'before' | 'after'): Breakpoint => {
  let connection: object | undefined;
  const sent: Breakpoint = (found) => {
    if (found.server !== 'database') return undefined;
    const command = found.connection === connection && found.type === 'Q' ? found.text.toLowerCase() : '';
    if (command.startsWith('rollback')) connection = undefined;
    if (isStatement(found, database, words)) ({ connection } = found);
    return command.includes('commit') ? 'before' : undefined;
  };
  return moment === 'before' ? sent : inSequence(sent, (found) => (isEndOfAnswer(found, connection) ? 'before' : undefined));
};

/** The second breakpoint, but only after the first. */
export const inSequence = (first: Breakpoint, second: Breakpoint): Breakpoint => {
  let isSecond = false;
  return (message) => {
    if (isSecond) return second(message);
    isSecond = first(message) !== undefined;
    return undefined;
  };
};

/** Before the first frame of a message with this routing key, or after its last. */
export const message =
  (method: 'publish' | 'deliver', key: string, moment: 'before' | 'after'): Breakpoint =>
  (frame) =>
    isFrameOf(frame, method, key) && (moment === 'before' ? frame.isFirst : frame.isLast) ? moment : undefined;

const isFrameOf = (found: WireMessage, method: BrokerFrame['method'], key: string): found is BrokerFrame =>
  found.server === 'broker' && found.method === method && found.key === key;

/** At the confirm of a published message, or at the acknowledgement of a delivered one. */
export const acknowledgement = (method: 'publish' | 'deliver', key: string, moment: Moment): Breakpoint => {
  let awaited: BrokerFrame | undefined;
  return (found) => {
    if (isFrameOf(found, method, key)) awaited ??= found;
    return awaited && found.server === 'broker' && acknowledges(found, awaited) ? moment : undefined;
  };
};

const acknowledges = (found: BrokerFrame, { connection, from, channel, tag }: BrokerFrame): boolean =>
  found.method === 'ack' &&
  found.connection === connection &&
  found.from !== from &&
  found.channel === channel &&
  (found.tag === tag || (found.upTo && found.tag > tag));
