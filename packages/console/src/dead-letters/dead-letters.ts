import { withRootCause } from '@ordermill/eventing/internal';
/** A message that a service could not handle. It waits for an operator. */
export interface DeadLetter {
  /** `SERVICE.UUID`, stable while the letter exists. */
  readonly id: string;
  /** The consumer: `SERVICE` or `SERVICE.NAME`. */
  readonly service: string;
  readonly body: Uint8Array;
  /** Type, subject and id of the event, if the body can be read. */
  readonly type: string | null;
  readonly subject: string | null;
  readonly eventId: string | null;
  /** The event's source as the consumer read it, which its own `decode` may have chosen. Letters of earlier releases lack it. */
  readonly source?: string | undefined;
  /** Set by the service, or by RabbitMQ when it dead-letters a message itself; otherwise `unknown`. */
  readonly reason: string;
  readonly error: string;
  readonly stack: string;
  readonly tries: number;
  readonly firstFailedAt: Date;
  readonly failedAt: Date;
  /** As the sender published the message. Letters that earlier releases stored in the table lack them. */
  readonly routingKey?: string;
  readonly headers?: Readonly<Record<string, unknown>>;
}

export type DeadLetterSummary = Omit<DeadLetter, 'body' | 'source' | 'stack' | 'routingKey' | 'headers'> & {
  readonly errorWithCause?: string;
};

export const summaryOf = (letter: DeadLetter): DeadLetterSummary => {
  const { body: _body, source: _source, stack: _stack, routingKey: _key, headers: _headers, ...summary } = letter;
  return { ...summary, ...causeFieldOf(letter) };
};

/** Empty unless the letter's stack has a cause that its error does not mention. */
export const causeFieldOf = (letter: DeadLetter): Pick<DeadLetterSummary, 'errorWithCause'> => {
  const errorWithCause = withRootCause(letter);
  return errorWithCause === letter.error ? {} : { errorWithCause };
};

/** `shipping.labels.UUID` → `UUID`. */
export const uuidOf = ({ id }: Pick<DeadLetter, 'id'>): string => id.slice(id.lastIndexOf('.') + 1);

/** `shipping.labels.UUID` → `shipping.labels`. */
export const consumerOf = ({ id }: Pick<DeadLetter, 'id'>): string => id.slice(0, id.lastIndexOf('.'));

/** `shipping.labels` → `shipping`. */
export const serviceOf = (consumer: string): string => consumer.replace(/\..*/s, '');

/** Letters to redrive or discard. */
export interface LetterSelection {
  readonly matches: (letter: DeadLetter) => boolean;
  /** The maximum number of letters, oldest first. More matches are only counted. */
  readonly limit: number;
  /** Called once with the chosen letters before anything happens to them. A rejection ends the action. */
  readonly beforehand: (chosen: readonly DeadLetter[]) => Promise<void>;
}

export interface LetterOutcome {
  readonly matched: number;
  readonly done: number;
}

/** The dead letters of services. All methods reject with a DomainError when they cannot be reached. */
export abstract class DeadLetters {
  /** Visits all letters of a service, oldest first. */
  abstract read(service: string, visit: (letter: DeadLetter) => void): Promise<void>;
  /**
   * Sends letters back to their service, with `body` if it is given. The service tries them again from the first attempt. A dead letter is
   * deleted after its copy is stored. After a crash in between, both exist, and the inbox ignores the second.
   */
  abstract redrive(service: string, selection: LetterSelection, body?: Uint8Array): Promise<LetterOutcome>;
  abstract discard(service: string, selection: LetterSelection): Promise<LetterOutcome>;
}

/** Visits the letters of a consumer in all stores. If a store cannot be read, this reads the others first, and then rejects. */
export const readLetters = async (
  stores: readonly DeadLetters[],
  consumer: string,
  visit: (letter: DeadLetter) => void,
): Promise<void> => {
  const reads = stores.map((store) => store.read(consumer, visit));
  await Promise.allSettled(reads);
  // If several stores failed, throw the error of the last one, which is the broker and says more.
  for (const read of reads.toReversed()) await read;
};

const maxBytes = 64 * 1024 * 1024;

/** Counts the letters that match a selection, and keeps those to act on: at most `limit`, and at most 64 MiB of bodies and stacks. */
export class ChosenLetters<Item> {
  readonly items: Item[] = [];
  matched = 0;
  private bytes = 0;

  constructor(private readonly selection: Pick<LetterSelection, 'matches' | 'limit'>) {}

  offer(letter: DeadLetter, item: Item): void {
    const { matches, limit } = this.selection;
    if (!matches(letter)) return;
    this.matched += 1;
    this.bytes += letter.body.length + letter.stack.length;
    // The first letter is kept whatever its size, or it could never be chosen.
    const fits = this.items.length === 0 || this.bytes <= maxBytes;
    if (fits && this.items.length < limit) this.items.push(item);
  }
}
