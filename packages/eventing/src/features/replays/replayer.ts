import { once } from 'node:events';
import { pauseBefore, pausedFor } from '../../core/background.js';
import { messageOf } from '../../core/database-client.js';
import { isConnected, RefusedEvent } from '../../core/ports.js';
import { InvalidValue } from '../../core/validation.js';
import { ConfirmedPrefix } from '../../outbox/log-publisher.js';
import { countUnread } from '../../outbox/log.js';
import { readStoredRelay } from '../../outbox/relay-checkpoint.js';
import type { Parameter } from '../../postgres/sql.js';
import type { ClaimLoop, Source } from '../../queue/claim-loop.js';
import { withoutData } from '../../transports/rabbitmq/encode.js';
import { markAsForced, routedMessageOf } from '../../transports/routed-message.js';
import { BacklogShare } from './backlog-share.js';
import {
  type Addressed,
  checkHandlers,
  findRoute,
  listRecipients,
  type Route,
  type Sender,
  unknownConsumer,
} from './recipients.js';
import { checkRemembered, readInboxMemory } from './replay-inbox.js';
import { readReplayPage, type ReplayPage } from './replay-log.js';
import { changeReplay, type ClaimedReplay, claimReplays, firstDueReplay, type ReplayChange } from './replay-rows.js';

interface ReplayerOptions extends Sender {
  readonly service: string;
  readonly loop: ClaimLoop;
  readonly encode: Parameters<typeof routedMessageOf>[2];
  readonly onError: (error: unknown) => void;
}

/**
 * `work` is how much work may wait in the consumer's queue, and `perEvent` the least time per event sent. An obstacle is `shown` to operators, and
 * then `reported` to `onError`, after these times.
 */
const milliseconds = { claim: 12_000, retry: 2_000, work: 2_000, shown: 3_000, reported: 30_000, perEvent: 0.4 };
const pollMs = { first: 10, longest: 250 };
/** Limits on how many events may wait in the consumer's queue. Within them, the window is what the consumer handles in 2 seconds. */
const windows = { smallest: 10, first: 100, largest: 500 };
/** Without a broker, a confirm waits for the handler and its retries. Later events are still sent, up to these limits. */
const maxUnconfirmed = { events: 5_000, bytes: 8 * 1024 * 1024 };

/** Claims the replays of a service, and sends them. Replays to different consumers run at the same time. */
export class Replayer implements Source {
  readonly claimMs = milliseconds.claim;
  readonly onError: (error: unknown) => void;
  private readonly runs = new Map<RunningReplay, Promise<void>>();

  constructor(private readonly options: ReplayerOptions) {
    this.onError = options.onError;
  }

  get hasRoom(): boolean {
    return isConnected(this.options.bus);
  }

  start(): void {
    this.options.loop.add(this);
  }

  /** A replay was stored. */
  expect(): void {
    this.options.loop.expect(this, 0);
  }

  /** Stores how far each replay has come, and leaves it to other instances. */
  drain(): Promise<void> {
    return this.options.loop.remove(this, () => {
      for (const run of this.runs.keys()) run.stop();
      return Promise.all(this.runs.values());
    });
  }

  firstDue(parameter: Parameter): string {
    return firstDueReplay(parameter(this.options.service));
  }

  async claim(): Promise<number> {
    const { database, service } = this.options;
    for (const replay of await claimReplays(database, service, this.claimMs)) {
      const run = new RunningReplay(replay, this.options);
      const forget = (): void => {
        this.runs.delete(run);
        this.expect();
      };
      this.runs.set(run, run.run().catch(this.onError).then(forget));
    }
    return Infinity;
  }

  renew(): Promise<unknown> {
    return Promise.all([...this.runs.keys()].map((run) => run.save()));
  }
}

/**
 * Sends one replay while its claim lasts.
 *
 * - New events come first. It begins when the relay has passed its events, and sends full pages only while the consumer's queue is short.
 * - The stored position passes only confirmed events. After a crash or an error some are sent again, and the inbox removes them.
 */
class RunningReplay {
  private readonly stopping = new AbortController();
  private readonly prefix: ConfirmedPrefix<Pick<ReplayChange, 'position' | 'sent'>>;
  private readonly share: BacklogShare;
  private readonly failures: unknown[] = [];
  /** How far the log was read, and how many events were sent up to there. */
  private read: Pick<ReplayChange, 'position' | 'sent'>;
  private readonly unconfirmed = { events: 0, bytes: 0 };
  /** The last page: when it was sent, how many events waited then, and how many were allowed to. */
  private previous: { readonly at: number; readonly waiting: number; readonly window: number } | undefined;
  /** Why the replay is not making progress. */
  private reason: string | null;

  constructor(
    private readonly replay: ClaimedReplay,
    private readonly options: ReplayerOptions,
  ) {
    const { position, sent, error } = replay;
    this.read = { position, sent };
    this.prefix = new ConfirmedPrefix(this.read);
    this.share = new BacklogShare(options.database, replay.to);
    this.reason = error;
  }

  /** Only InvalidValue ends the replay. After any other error, an instance tries again. */
  async run(): Promise<void> {
    const { signal } = this.stopping;
    // A silent broker must not keep the service from stopping.
    const stopped = once(signal, 'abort');
    try {
      await Promise.race([this.sendAll(), stopped]);
      signal.throwIfAborted();
    } catch (error) {
      if (signal.aborted) return this.save({ end: 'released', ms: 0, error: null });
      if (error instanceof InvalidValue) return this.save({ end: 'failed', error: error.message });
      if (messageOf(error) !== this.reason) this.report(messageOf(error), error);
      return this.save({ end: 'released', ms: milliseconds.retry, error: messageOf(error) });
    }
    return this.save({ end: 'done', error: null });
  }

  stop(): void {
    this.stopping.abort();
  }

  /** Stores the progress and renews the claim. Stops when the replay was cancelled or has gone to another instance. */
  async save(change: Partial<ReplayChange> = {}): Promise<void> {
    const state = { ...this.prefix.head, error: this.reason, ms: milliseconds.claim, ...change };
    if (!(await changeReplay(this.options.database, this.replay, state))) this.stop();
  }

  private async sendAll(): Promise<void> {
    const { database, bus } = this.options;
    const { to, last } = this.replay;
    const { signal } = this.stopping;
    await this.findRoute();
    await this.waitFor(() => this.checkRelay());
    while (BigInt(this.read.position) < BigInt(last)) {
      const { route, window, share: room = window - route.waiting } = await this.waitFor(() => this.checkQueue());
      const at = performance.now();
      const page = await readReplayPage(database, this.replay, this.read.position, Math.min(room, windows.largest));
      await this.checkInbox(page);
      await this.save();
      this.throwIfStopped();
      const confirms = this.send(route, page);
      if (!bus?.confirmsWhenHandled) await confirms;
      this.throwIfStopped();
      const { length } = page.entries;
      if (length === 0) continue;
      this.reason = null;
      this.share.reset();
      this.previous = { at, waiting: route.waiting + length, window };
      // Limit the rate, in case the consumer's backlog is not visible from here.
      await pausedFor(Math.max(0, at + length * milliseconds.perEvent - performance.now()), signal);
    }
    await this.waitFor(
      async () => this.prefix.span === 0 || new Obstacle(this.prefix.span, `${to} has not handled the last events yet`),
    );
  }

  /** Checks each page again, because retention continues while a replay waits. */
  private async checkInbox({ entries }: ReplayPage): Promise<void> {
    const { to, inboxMs } = this.replay;
    if (inboxMs === null || entries.length === 0) return;
    const memory = await readInboxMemory(this.options.database, to, inboxMs);
    for (const { event } of entries) checkRemembered(to, memory, Date.parse(event.time));
  }

  /** The promise resolves when all confirms have settled. No callback keeps the data of an event. */
  private send(route: Route, { entries, reached }: ReplayPage): Promise<unknown> {
    const messages = entries.map(({ event }) => this.address(event, route));
    // An instance that crashed may already have sent this many events beyond the stored position.
    const again = this.replay.isResumed && this.read.sent - this.replay.sent < maxUnconfirmed.events;
    const confirms = route.send(messages, again).map((sending, index) => {
      const bytes = messages[index]?.message.body.length ?? 0;
      this.read = { position: entries[index]?.position ?? reached, sent: this.read.sent + 1 };
      return this.track(sending, bytes);
    });
    this.read = { ...this.read, position: reached };
    // An empty page has nothing to wait for, so its position is added and confirmed at once.
    if (entries.length === 0) this.prefix.add(this.read)();
    return Promise.all(confirms);
  }

  private async track(sending: Promise<void>, bytes: number): Promise<void> {
    this.unconfirmed.events += 1;
    this.unconfirmed.bytes += bytes;
    await sending.then(this.prefix.add(this.read), (error: unknown) => this.failures.push(error));
    this.unconfirmed.events -= 1;
    this.unconfirmed.bytes -= bytes;
  }

  /** Builds the same message as the first publication did, including a custom format. */
  private address(event: Addressed['event'], { patterns }: Route): Addressed {
    const { namespace, encode } = this.options;
    const message = routedMessageOf(event, `${namespace}.events`, encode);
    if (message instanceof RefusedEvent) throw new InvalidValue(`${event.type} ${event.id}: ${message.message}`);
    if (patterns) checkHandlers(this.replay.to, patterns, event.type, message.envelope.routingKey);
    const isForced = this.replay.inboxMs === null;
    return { event: withoutData(event), message: isForced ? markAsForced(message) : message };
  }

  private async findRoute(): Promise<Route> {
    const { to } = this.replay;
    const search = await findRoute(this.options, to, this.unconfirmed.events);
    if (search.type === 'found') return search.route;
    if (search.type === 'unknown-consumer' && this.read.sent === 0)
      throw unknownConsumer(to, await listRecipients(this.options.database));
    throw new Error(`${to} has no queue that this instance can reach. Start the consumer`);
  }

  /**
   * Checks that the relay has published the replay's events. Otherwise an ordered consumer could get an event before an earlier one
   * of another type.
   */
  private async checkRelay(): Promise<true | Obstacle> {
    const { database, service } = this.options;
    const { checkpoint, handed } = await readStoredRelay(database, service);
    const { first, pending } = await countUnread(database, service, handed ?? checkpoint);
    return (
      first === undefined ||
      first > BigInt(this.replay.last) ||
      new Obstacle(pending, `${service} publishes its new events first`)
    );
  }

  /**
   * Finds out whether the consumer's queue has room for another page. `window` is how many events may wait in it. If the queue is
   * longer than that but is moving, `share` is how many events may be added anyway (see `BacklogShare`).
   */
  private async checkQueue(): Promise<{ readonly route: Route; readonly window: number; readonly share?: number } | Obstacle> {
    const { to } = this.replay;
    const { span } = this.prefix;
    if (span >= maxUnconfirmed.events || this.unconfirmed.bytes >= maxUnconfirmed.bytes)
      return new Obstacle(span, `${to} has not handled an earlier event yet`);
    const route = await this.findRoute();
    const window = this.windowAt(route.waiting);
    const isHalfEmpty = route.waiting <= Math.min(window, this.previous?.window ?? window) / 2;
    if (isHalfEmpty) return { route, window };
    const share = await this.share.observe(route);
    if (share > 0) return { route, window, share };
    return new Obstacle(route.waiting, `Events are waiting in the queue of ${to}. Check that it runs and is not paused`);
  }

  /** How many events may wait, based on what the consumer has taken since the last page. */
  private windowAt(waiting: number): number {
    const { previous } = this;
    if (!previous) return this.replay.error === null ? windows.first : windows.smallest;
    // What the consumer handles in `milliseconds.work` at its rate since the last page. Adding 1 ms avoids a division by zero.
    const handled = Math.ceil(((previous.waiting - waiting) * milliseconds.work) / (1 + performance.now() - previous.at));
    return Math.max(windows.smallest, Math.min(handled, 2 * previous.window, windows.largest));
  }

  /** Polls `check` until it finds no obstacle. An obstacle that does not shrink is shown to operators, and later reported to `onError`. */
  private async waitFor<Result>(check: () => Promise<Result | Obstacle>): Promise<Result> {
    let smallest = { size: Infinity, at: 0, isReported: false };
    for (let polls = 0; ; polls += 1) {
      this.throwIfStopped();
      const found = await check();
      if (!(found instanceof Obstacle)) return found;
      if (found.size < smallest.size) smallest = { size: found.size, at: performance.now(), isReported: false };
      const ms = performance.now() - smallest.at;
      if (ms > milliseconds.shown) this.reason = found.reason;
      if (ms > milliseconds.reported && !smallest.isReported) {
        smallest.isReported = true;
        this.report(found.reason);
      }
      await pausedFor(pauseBefore(polls, 1, pollMs), this.stopping.signal);
    }
  }

  /** After a failure, no later event may be sent: it could overtake an earlier event of its subject. */
  private throwIfStopped(): void {
    this.stopping.signal.throwIfAborted();
    if (this.failures.length > 0) throw this.failures[0];
  }

  private report(reason: string, cause?: unknown): void {
    this.options.onError(
      new Error(`The replay to ${this.replay.to} is waiting, and will continue automatically: ${reason}`, { cause }),
    );
  }
}

/** What a replay waits for. */
class Obstacle {
  constructor(
    /** A number of events. */
    readonly size: number,
    readonly reason: string,
  ) {}
}
