import type { Failed, Inbox } from '../core/ports.js';

// Crashes are only counted for redelivered messages, so this number does not include the first crash.
export const maxCrashes = 4;
export const crashed: Failed = {
  type: 'park',
  failure: {
    reason: 'crashed',
    error: `the process crashed at least ${maxCrashes} times while handling this message`,
    stack: '',
    tries: maxCrashes,
  },
};

/**
 * Finds the message that crashes a process among the many that are in flight:
 *
 * 1. A redelivered message is counted before its handler runs. The count is deleted when the process has survived.
 * 2. A message that has a count already was running during a crash. It is a suspect, and is isolated from other handlers (see isolation.ts).
 * 3. A crash counts against a suspect only while no other handler runs in the process. Only such crashes make it a dead letter.
 */
export class Crashes {
  /** The keys of counts that could not be deleted during an outage. The next `forget` tries them again. */
  private readonly undeleted: Uint8Array[] = [];

  constructor(private readonly counts: Pick<Inbox, 'countTry' | 'forgetTries'>) {}

  count(eventId: string, body: Uint8Array): Promise<number> {
    return this.counts.countTry(crashKeyOf(eventId, body));
  }

  countAlone(eventId: string, body: Uint8Array): Promise<number> {
    return this.counts.countTry(aloneKeyOf(eventId, body));
  }

  /** Ends a suspect's isolation. Also raises its count, so that other suspects run first after the next crash. Never rejects. */
  async endAlone(eventId: string, body: Uint8Array): Promise<void> {
    await Promise.allSettled([this.counts.forgetTries(aloneKeyOf(eventId, body)), this.count(eventId, body)]);
  }

  /** Deletes the counts of a message that the process has survived. Never rejects. */
  async forget(eventId: string, body: Uint8Array, wasAlone: boolean): Promise<void> {
    const own = wasAlone ? crashKeysOf(eventId, body) : [crashKeyOf(eventId, body)];
    const keys = [...own, ...this.undeleted.splice(0)];
    const keep = (key: Uint8Array): void => {
      if (this.undeleted.length < maxUndeleted) this.undeleted.push(key);
    };
    await Promise.all(keys.map((key) => this.counts.forgetTries(key).catch(() => keep(key))));
  }
}

const maxUndeleted = 100;

/** The key of an event's count while it runs among others. It includes the id, because in a custom format events can have equal bodies. */
const crashKeyOf = (eventId: string, body: Uint8Array): Uint8Array => Buffer.concat([Buffer.from(eventId), body]);

/** The key of its count while it runs alone. */
const aloneKeyOf = (eventId: string, body: Uint8Array): Uint8Array =>
  Buffer.concat([Buffer.from(eventId), body, Buffer.from('\0')]);

/** The keys of both counts. */
export const crashKeysOf = (eventId: string, body: Uint8Array): readonly [Uint8Array, Uint8Array] => [
  crashKeyOf(eventId, body),
  aloneKeyOf(eventId, body),
];
