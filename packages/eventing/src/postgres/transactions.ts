import { withDeadline } from '../core/background.js';
import {
  type CombinedCommits,
  type CommitPlan,
  findCombinedCommits,
  type LastStep,
  type NextTransaction,
} from '../core/combined-commits.js';
import {
  asOutage,
  BookkeepingFailed,
  codesOf,
  CommitRefused,
  ConnectionLost,
  connectionStateAfter,
  type DatabaseClient,
  isConnectionError,
  isOutage,
  type Loan,
  longestStatementMs,
  messageOf,
  noAnswer,
  type Queryable,
  sqlStateOf,
  type Statement,
  throwOutage,
  TransactionRequiredError,
  type WithConnections,
} from '../core/database-client.js';
import { isError } from '../core/realms.js';
import { toReadable, toText } from '../core/thrown.js';
import type { Attempt } from '../engine/attempt.js';
import { addTag, type Backend, cancelBackend, newTag, terminateBackend } from './backends.js';
import { reserveNextEvent, type FirstStatements, Handover } from './chain.js';

/** The steps of a transaction in which a handler runs. */
export interface HandlerTransaction<Tx> {
  /** For the library only. */
  readonly tx: Tx;
  /** Runs a statement of eventing. Columns `xid` and `pid` of its result must be the ids of the transaction and its server process. */
  query<Row extends object>(statement: Statement): Promise<Row[]>;
  /** Runs the handler. Its `tx` ends when it has returned, thrown or been abandoned. */
  call<Result>(handler: (tx: Tx) => Result | PromiseLike<Result>): Promise<Result>;
  /** Runs the last step after the handler, or leaves it to be sent with COMMIT. */
  finishWith(step: LastStep): Promise<void>;
}

/** It must begin by calling `steps.query`. */
type Work<Tx, Result> = (steps: HandlerTransaction<Tx>) => Promise<Result>;

/** Called just before COMMIT, with the tag of the connection's next transaction. */
type PlanNext<Tx> = (tag: string) => NextTransaction<Tx> | undefined;

const rollbackMs = 2_000;
const startsWithQueryIn = { startsWithQueryIn: true };

/**
 * Runs the transactions of all consumers of a service, and limits their number so that the pool has connections left for other work.
 *
 * When a transaction fails, its phase decides whether the handler is to blame. A failure of the library's statements before the
 * handler is an outage, and one after the handler is a BookkeepingFailed. A failure in the handler counts, unless the connection turns out
 * to be dead for a reason other than a transaction timeout. Around BEGIN and COMMIT, the client runs the service's hooks, such as TypeORM's
 * subscribers. A failure there counts unless it comes from the connection, or PostgreSQL says that the transaction has committed.
 */
export class Transactions<Tx> {
  /**
   * One tag (an SQL comment, see `newTag`) for each transaction that may still begin. Tags are reused, because some clients
   * cache a plan for each text.
   */
  private readonly freeTags: string[];
  private readonly open = new Set<WatchedTransaction<Tx>>();
  private readonly waiting: ((tag: string) => void)[] = [];
  /** Transactions that were abandoned or lost, and could not be ended at once. The server may still hold their locks. */
  private readonly unended: Backend[] = [];
  private readonly handover = new Handover<Tx>();

  constructor(
    private readonly client: DatabaseClient<Tx>,
    /** For statements outside the handlers' transactions. */
    private readonly database: Queryable,
    private readonly limit: number,
    private readonly onError: (error: unknown, attempt: Attempt) => void,
  ) {
    this.freeTags = Array.from({ length: limit }, newTag);
  }

  /**
   * Rejects with DatabaseUnavailable or BookkeepingFailed unless the failure is the handler's own, or the attempt was abandoned. With `first`, the
   * transaction may be chained to those before and after it, see chain.ts.
   */
  async run<Result>(attempt: Attempt, work: Work<Tx, Result>, first?: FirstStatements): Promise<Result> {
    const tag = this.freeTags.pop() ?? (await this.waitForTag(attempt));
    const transaction = new WatchedTransaction(this.client, this.database, tag, attempt, this.onError);
    this.open.add(transaction);
    try {
      attempt.check();
      if (this.unended.length > 0) await this.endUnended(attempt);
      transaction.plan.opened = first && this.handover.take(first.own);
      const result = await transaction.run(work, (nextTag) => first && this.planNext(transaction, attempt, first, nextTag));
      if (transaction.isInDoubt) await this.expectCommitted(transaction);
      return result;
    } catch (error) {
      if (!(await this.hasCommittedAnyway(transaction, error))) throw await this.endAndExplain(transaction, attempt, error);
      this.onError(error, attempt);
      return transaction.result as Result;
    } finally {
      this.open.delete(transaction);
      const freeTag = transaction.isGivenUp || transaction.isTagRetired ? newTag() : tag;
      const giveToWaiter = this.waiting.shift();
      if (giveToWaiter) giveToWaiter(freeTag);
      else this.freeTags.push(freeTag);
    }
  }

  private planNext(
    { commits, tx, xid, pid }: WatchedTransaction<Tx>,
    attempt: Attempt,
    first: FirstStatements,
    tag: string,
  ): NextTransaction<Tx> | undefined {
    const isContended = this.waiting.length > 0 || this.unended.length > 0;
    const event = commits && reserveNextEvent({ attempt, commits, tx, isContended });
    if (!event) return undefined;
    const statement = first.buildFor(event);
    return {
      statement: addTag(tag, statement),
      onOpened: (opened) => this.handover.offer(statement, opened),
      onLost: () => this.endLost({ xid, pid, tag }, attempt),
    };
  }

  private waitForTag(attempt: Attempt): Promise<string> {
    return new Promise((resolve, reject) => {
      const take = (tag: string): void => {
        attempt.stopWaiting = undefined;
        resolve(tag);
      };
      this.waiting.push(take);
      // A handler with `transaction: false` is already running when it asks for a transaction, so its wait cannot be called off.
      if (attempt.begunAt !== undefined) return;
      const stop = (): void => {
        attempt.stopWaiting = undefined;
        attempt.heldBack = 1;
        this.waiting.splice(this.waiting.indexOf(take), 1);
        reject(new Error('no transaction is free'));
      };
      attempt.stopWaiting = stop;
    });
  }

  /** Tells other instances that this one still runs, without a free connection. See lost-instances.ts. */
  showLife(): void {
    for (const transaction of this.open) transaction.showLife();
  }

  /**
   * Throws unless the server says that the transaction has committed. Call it after the connection was released, because the pool
   * may have no other.
   */
  private async expectCommitted({ xid }: WatchedTransaction<Tx>): Promise<void> {
    const [row] = await this.database.query<TransactionStatus>(readStatus(xid)).catch(throwOutage);
    if (row?.status !== 'committed')
      throw new CommitRefused('The handler has ended its transaction, or a statement in it had failed, so it was rolled back.');
  }

  /**
   * Whether the work is done although the client has rejected, as when a hook throws after COMMIT. After a lost connection this
   * does not ask the server, because after a failover the id may belong to another transaction. The attempt is then repeated, and
   * the inbox decides.
   */
  private async hasCommittedAnyway(
    { phase, isGivenUp, xid, hasHandler }: WatchedTransaction<Tx>,
    error: unknown,
  ): Promise<boolean> {
    if (phase !== 'commit' || isGivenUp || isLostAtCommit(error)) return false;
    // The inbox already had the event, so the transaction has written nothing.
    if (xid === '0' && !hasHandler) return true;
    const [row] = await this.database.query<TransactionStatus>(readStatus(xid)).catch((failure: unknown) => {
      if (isOutage(failure)) throw failure;
      return [];
    });
    return row?.status === 'committed';
  }

  /** Ends a failed transaction, and resolves with the error of its attempt. */
  private async endAndExplain(transaction: WatchedTransaction<Tx>, attempt: Attempt, error: unknown): Promise<unknown> {
    const { phase, silence, failure, handlerMs, loss, hasLastStepFailed } = transaction;
    const mayBeOpenOnServer = transaction.isGivenUp || loss !== undefined;
    // Whether a statement was still running on the server, and had to be cancelled.
    const wasBusy = mayBeOpenOnServer && (await this.end(transaction, attempt));
    if (attempt.reason) return attempt.reason;
    // The connection may have been lost at ROLLBACK. Some clients hide that, so only an adapter's word rules it out.
    const isRollbackInDoubt = phase === 'after' && !mayBeOpenOnServer && connectionStateAfter(error) !== 'working';
    if (isRollbackInDoubt && transaction.xid !== '0') this.endLost(transaction.backend, attempt);
    // No answer means an outage, unless a statement that the failed handler has left running was holding up the rollback.
    const wasHeldUpByHandler = failure && wasBusy;
    if (silence && !wasHeldUpByHandler) {
      this.onError(silence, attempt);
      return silence;
    }
    // A failure before any handler ran is an outage, unless a hook of the service has caused it.
    if (phase === 'before' && isConnectionError(error)) {
      transaction.isTagRetired = true;
      this.endLost(transaction.backend, attempt);
    }
    if (phase === 'before') return asOutage(error);
    if (!transaction.hasHandler && !isHookFailure(error)) return asOutage(error);
    // From here on, a handler or a hook has run. It is to blame, unless the library's last step or the connection has failed.
    const cause = failure ? failure.error : error;
    // A client with a timeout for statements gives up on a connection that still works for the handler.
    const isSlowStatement = wasBusy && /timeout/i.test(messageOf(loss));
    const isLost = phase === 'commit' ? isLostAtCommit(cause) : loss !== undefined && !silence && !isSlowStatement;
    // A chained commit reports its loss through `onLost`, which knows the next transaction too.
    if (isLost && phase === 'commit' && !transaction.plan.next) this.endLost(transaction.backend, attempt);
    // A refused statement counts even if the connection is lost, because an adapter may have closed the connection after the refusal.
    const isBookkeepingFailure = hasLastStepFailed && !cannotCommit(cause) && (!isLost || isRefusedStatement(cause));
    if (isBookkeepingFailure) return new BookkeepingFailed(cause);
    // A lost connection is the handler's own failure only if the handler ran into a transaction timeout.
    const ownError = isLost ? await this.explainTimeout(handlerMs, loss ?? cause) : cause;
    if (isLost && !ownError) return new ConnectionLost(handlerMs, sqlStateOf(cause) ? cause : (loss ?? cause));
    attempt.hasFailedByItself = true;
    // When COMMIT is refused, Drizzle's message has only the SQL, so add the server's reason.
    const hidesReason =
      phase === 'commit' && !isLost && isRefusedCommit(ownError) && !toText(ownError).includes(messageOf(ownError));
    return hidesReason ? new Error(`COMMIT failed: ${messageOf(ownError)}`, { cause: ownError }) : ownError;
  }

  /** Returns an error if the handler exceeded one of PostgreSQL's transaction timeouts. Not all clients pass on the server's reason. */
  private async explainTimeout(handlerMs: number, cause: unknown): Promise<Error | undefined> {
    const ran = `the handler ran for ${Math.round(handlerMs)} ms, and PostgreSQL has ended its transaction`;
    const settingName = timeoutSettings[sqlStateOf(cause)];
    if (settingName) return new Error(`${ran}: see ${settingName}`, { cause });
    const [limit] = await this.database
      .query<{ name: string; setting: string }>({
        text: `select name, setting from pg_catalog.pg_settings where name in ('idle_in_transaction_session_timeout', 'transaction_timeout')
                 and case when vartype = 'integer' then setting::integer between 1 and $1::text::float8 end`,
        values: [`${handlerMs}`],
      })
      .catch(() => []);
    return limit && new Error(`${ran}: ${limit.name} is ${limit.setting} ms`, { cause });
  }

  /** Cancels the running statement unless it is a rollback, and ends a transaction that stays open. Resolves with whether it cancelled one. */
  private async end(transaction: WatchedTransaction<Tx>, attempt: Attempt): Promise<boolean> {
    try {
      const cancelled = transaction.phase === 'commit' ? [] : await this.database.query(cancelBackend(transaction.backend));
      if (!transaction.silence) await withDeadline(transaction.ended, rollbackMs, () => undefined);
      // After a closed connection, the client does not know what the server holds.
      await this.database.query(terminateBackend(transaction.backend));
      return cancelled.length > 0;
    } catch (error) {
      if (this.unended.length < this.limit) this.unended.push(transaction.backend);
      this.onError(error, attempt);
      return false;
    }
  }

  /** The server may not know that a connection is gone, and would keep an inbox record locked. */
  private endLost(backend: Backend, attempt: Attempt): void {
    if (this.unended.length >= this.limit) return;
    this.unended.push(backend);
    void this.endUnended(attempt);
  }

  /** Never rejects. What it cannot end now is tried again before the next transaction, unless its role may not do so. */
  private async endUnended(attempt: Attempt): Promise<void> {
    for (const backend of this.unended.splice(0)) {
      try {
        const rows = await this.database.query<{ ended: boolean | null }>(terminateBackend(backend));
        if (rows.some(({ ended }) => ended === null)) this.unended.push(backend);
      } catch (error) {
        if (sqlStateOf(error) === insufficientPrivilege) this.onError(error, attempt);
        else this.unended.push(backend);
      }
    }
  }
}

/**
 * The tag that each idle connection will use in its next transaction, because it can keep the plan of a tagged statement only if its tag stays
 * the same. With `pg`, the key is `tx`, and TypeORM's adapter names the connection. The other clients never pass the same `tx` twice.
 */
const ownTags = new WeakMap<object, string>();

const inFailedTransaction = '25P02';
const insufficientPrivilege = '42501';

interface TransactionStatus {
  readonly status: 'in progress' | 'committed' | 'aborted' | null;
}

const readStatus = (xid: string): Statement => ({ text: 'select pg_xact_status($1::text::xid8) as status', values: [xid] });

/** The settings by which PostgreSQL ends a slow transaction, by the SQLSTATE that it sends then. */
const timeoutSettings: Readonly<Record<string, string>> = {
  '25P03': 'idle_in_transaction_session_timeout',
  '25P04': 'transaction_timeout',
};

/** Whether the server or the client has refused to commit, such as for a deferred constraint, or after a statement had failed. */
const isRefusedCommit = (error: unknown): boolean => {
  if (cannotCommit(error)) return true;
  // Some database clients say so only in their message.
  if (isError(error) && toText(error).includes('rolled back')) return true;
  if (sqlStateOf(error) in timeoutSettings) return false;
  return !isConnectionError(error) && codesOf(error).some((code) => /^[\dA-Z]{5}$/.test(code));
};

/**
 * Whether the error only shows that the transaction must not commit: the job was cancelled, or the handler swallowed an SQL
 * error, ended its transaction, or ran past Prisma's timeout.
 */
const cannotCommit = (error: unknown): boolean =>
  error instanceof CommitRefused ||
  error instanceof TransactionRequiredError ||
  codesOf(error).includes(expiredInPrisma) ||
  sqlStateOf(error) === inFailedTransaction;
const expiredInPrisma = 'P2028';

/** Whether the server has answered with an error, and has not ended the session. */
const isRefusedStatement = (error: unknown): boolean => {
  const state = sqlStateOf(error);
  return state !== '' && !/^(08|57P)/.test(state) && !(state in timeoutSettings);
};

/** Whether an error means that the connection or the server has failed. Unless the server sent the error, the adapter knows best. */
const isLoss = (error: unknown): boolean => {
  const state = sqlStateOf(error);
  if (isOutage(error) || state in timeoutSettings) return true;
  const connection = state === '' ? connectionStateAfter(error) : undefined;
  return connection ? connection === 'failed' : isConnectionError(error);
};

const isLostAtCommit = (error: unknown): boolean => !isRefusedCommit(error) && isLoss(error);

/**
 * Whether a hook of the service made BEGIN or COMMIT fail, in a transaction in which no handler ran. A refused login can cause
 * any error too, so this is true only if the adapter has seen the connection work.
 */
const isHookFailure = (error: unknown): boolean =>
  connectionStateAfter(error) === 'working' && !isLoss(error) && !codesOf(error).some((code) => serverRefusalCodes.test(code));

/** The SQLSTATE classes with which a server refuses a transaction. */
const serverRefusalCodes = /^(25|40|55|XX)\w{3}$/;

const selectOne: Statement = { text: 'select 1 as one' };

/** A transaction with a deadline for the steps before its handler, and another for those after it. */
class WatchedTransaction<Tx> implements HandlerTransaction<Tx> {
  tx!: Tx;
  /** In `begin` and `commit`, the client is at work. In `before` and `after`, the library is. `commit` includes `plan.lastStep`. */
  phase: 'begin' | 'before' | 'handler' | 'after' | 'commit' = 'before';
  /** The ids of the transaction and its server process. Both are '0' until the first statement has been answered. */
  xid = '0';
  pid = '0';
  /** Whether a handler was called. */
  hasHandler = false;
  /** What the work resolved with. */
  result: unknown;
  /** The handler may have rolled back, and its own connection could not tell. */
  isInDoubt = false;
  handlerMs = 0;
  /** What has failed after the handler had begun. */
  failure: { readonly error: unknown } | undefined;
  /** Whether the handler had succeeded, and one of the library's statements between the handler and COMMIT has failed. */
  hasLastStepFailed = false;
  /** If the connection turned out to be dead after that failure: its error. */
  loss: unknown;
  /** Set if one of the library's own steps got no answer in time. */
  silence: Error | undefined;
  /** Whether `run` has rejected without waiting for the client, after a timeout, a stop or a silent connection. */
  isGivenUp = false;
  /** The tag must not be reused, because the cleanup searches by tag and would terminate the new transaction. */
  isTagRetired = false;
  /** Resolves when the client has committed or rolled back. */
  ended: Promise<void> = Promise.resolve();
  readonly commits: CombinedCommits<Tx> | undefined;
  readonly plan: CommitPlan<Tx> = {};
  private isOpen = false;
  private hasHandlerSucceeded = false;
  private probing: Promise<unknown> | undefined;
  private loan: Loan<Tx> | undefined;
  private deadline: NodeJS.Timeout | undefined;
  /** Rejects the promise of `run`. Undefined once the client has ended the transaction. */
  private reject: ((error: unknown) => void) | undefined;
  /** Rejects the promise of `call`, so that the client rolls back without waiting for the handler. */
  private interrupt: ((error: unknown) => void) | undefined;

  constructor(
    private readonly client: DatabaseClient<Tx>,
    private readonly database: Queryable,
    private tag: string,
    private readonly attempt: Attempt,
    private readonly onError: (error: unknown, attempt: Attempt) => void,
  ) {
    this.commits = findCombinedCommits(client);
  }

  run<Result>(work: Work<Tx, Result>, planNext: PlanNext<Tx>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        this.isOpen = false;
        this.reject = undefined;
        clearTimeout(this.deadline);
      };
      this.reject = reject;
      this.phase = 'begin';
      this.ended = this.transact((tx) => this.within(tx, work, planNext)).then(
        (result) => {
          end();
          resolve(result);
        },
        (error: unknown) => {
          end();
          // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- a hook can throw anything
          reject(toReadable(error));
        },
      );
      this.attempt.onAbandon((reason) => void this.giveUp(reason));
      this.deadline = setTimeout(() => {
        if (this.phase === 'handler') {
          void this.checkOnServer();
        } else {
          this.silence = noAnswer();
          void this.giveUp(this.silence);
        }
      }, longestStatementMs);
    });
  }

  async query<Row extends object>(statement: Statement): Promise<Row[]> {
    const rows = await this.send<Row & { xid?: string; pid?: string }>(statement);
    if (this.isGivenUp) throw noAnswer();
    this.xid = rows[0]?.xid ?? this.xid;
    this.pid = rows[0]?.pid ?? this.pid;
    return rows;
  }

  call<Result>(handler: (tx: Tx) => Result | PromiseLike<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const { attempt, tx } = this;
      attempt.check();
      const loan = this.client.lend?.(tx, (error) => this.onError(error, attempt));
      this.loan = loan;
      const began = performance.now();
      const wasPaused = attempt.resume();
      const end = (): void => {
        if (this.isGivenUp) return;
        loan?.close();
        if (wasPaused) attempt.pause();
        this.phase = 'after';
        this.handlerMs = performance.now() - began;
        this.deadline?.refresh();
      };
      const succeed = (result: Result): void => {
        end();
        this.hasHandlerSucceeded = true;
        resolve(result);
      };
      const fail = (error: unknown): void => {
        end();
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- a handler can throw anything
        reject(toReadable(error));
      };
      this.phase = 'handler';
      this.hasHandler = true;
      this.interrupt = reject;
      try {
        Promise.resolve(handler(loan ? loan.tx : tx)).then(succeed, fail);
      } catch (error) {
        fail(error);
      }
    });
  }

  async finishWith(step: LastStep): Promise<void> {
    if (this.commits?.canCombine(this.tx)) {
      const explain = (error: unknown): unknown => {
        this.hasLastStepFailed = true;
        return step.explain(error);
      };
      this.plan.lastStep = { statements: step.statements, explain };
      return;
    }
    try {
      for (const statement of step.statements) await this.query(statement);
    } catch (error) {
      throw step.explain(error);
    }
  }

  /** Sends a statement on the handler's connection, between the handler's own statements. */
  showLife(): void {
    if (this.phase !== 'handler' || !this.isOpen || this.isGivenUp) return;
    this.probing ??= this.findLoss().then(() => (this.probing = undefined));
  }

  get backend(): Backend {
    // Once the id is known, the connection may have begun another transaction with this tag.
    return { xid: this.xid, pid: this.pid, tag: this.xid === '0' ? this.tag : null };
  }

  private send<Row extends object>(statement: Statement): Row[] | Promise<Row[]> {
    const { opened } = this.plan;
    // A chained transaction has begun with this very statement, so the answer is already here.
    if (opened) {
      this.plan.opened = undefined;
      return opened.rows;
    }
    // Until its id is known, the transaction can only be found by its tag.
    const sent = this.xid === '0' ? addTag(this.tag, statement) : { ...statement, values: statement.values ?? [] };
    return this.client.queryIn<Row>(this.tx, sent);
  }

  private transact<Result>(work: (tx: Tx) => Promise<Result>): Promise<Result> {
    if (this.commits) return this.commits.transaction(work, this.plan);
    // Only an adapter with `lend` gets the option. A team's own adapter may pass unknown arguments on to its client.
    return this.client.transaction(work, this.client.lend && startsWithQueryIn);
  }

  private async within<Result>(tx: Tx, work: Work<Tx, Result>, planNext: PlanNext<Tx>): Promise<Result> {
    if (this.isGivenUp) throw noAnswer();
    this.enter(tx);
    const key = (this.client as WithConnections<Tx>).connectionOf?.(tx) ?? (Object(tx) as object);
    const ownTag = ownTags.get(key);
    ownTags.delete(key);
    this.tag = ownTag ?? this.tag;
    try {
      const result = await work(this);
      if (this.loan?.mayBeRestarted?.()) await this.expectNotRolledBack();
      // The tag can be used again only if the id is known, because until then the cleanup searches by tag.
      if (this.xid !== '0') ownTags.set(key, ownTag ?? newTag());
      // An abandoned handler keeps its phase, because it may still be running a statement, and `end` cancels none in the phase `commit`.
      if (this.phase !== 'handler') this.phase = 'commit';
      const nextTag = ownTags.get(key);
      if (nextTag && this.phase === 'commit' && !this.isInDoubt) this.plan.next = planNext(nextTag);
      this.result = result;
      return result;
    } catch (error) {
      if (this.phase === 'after') {
        this.failure = { error };
        this.hasLastStepFailed = this.hasHandlerSucceeded;
        this.loss = await this.findLoss();
      }
      throw error;
    }
  }

  private enter(tx: Tx): void {
    this.phase = 'before';
    this.tx = tx;
    this.isOpen = true;
  }

  /** After `rollback and chain`, COMMIT would succeed without the inbox record and the handler's earlier writes. */
  private async expectNotRolledBack(): Promise<void> {
    // Most adapters refuse this statement if the handler has also sent COMMIT.
    const [row] = await this.client.queryIn<TransactionStatus>(this.tx, readStatus(this.xid)).catch(() => []);
    this.isInDoubt = !row;
    if (row?.status === 'aborted')
      throw new CommitRefused('The handler has ended its transaction and begun another. Throw to roll it back.');
  }

  /**
   * Probes the connection, and resolves with its error if it is dead. It counts as alive even if its transaction has ended or
   * failed.
   */
  private findLoss(): Promise<unknown> {
    return this.client.queryIn(this.tx, selectOne).then(
      () => undefined,
      (error: unknown) =>
        error instanceof TransactionRequiredError || sqlStateOf(error) === inFailedTransaction ? undefined : error,
    );
  }

  /**
   * Asks the server whether a slow handler's transaction still exists. If a failover left the socket open, the handler would wait
   * until TCP gives up.
   */
  private async checkOnServer(): Promise<void> {
    const { attempt } = this;
    const [row] = await this.database.query<TransactionStatus>(readStatus(this.xid)).catch(() => []);
    if (this.phase !== 'handler' || this.isGivenUp || !this.reject) return;
    if (row?.status !== 'aborted') return void this.deadline?.refresh();
    this.handlerMs = performance.now() - (attempt.begunAt ?? 0);
    this.loss = new Error('PostgreSQL has ended the transaction');
    await this.giveUp(this.loss as Error);
  }

  private async giveUp(reason: Error): Promise<void> {
    const { reject } = this;
    if (this.isGivenUp || !reject) return;
    this.isGivenUp = true;
    clearTimeout(this.deadline);
    this.loan?.close();
    // A client can wait for the running statement, which is cancelled only after the rejection.
    reject(reason);
    // If the client cannot abandon it, the transaction is still ended on the server.
    const abandon = async (): Promise<void> => this.client.abandon?.(this.tx, this.ended);
    if (this.isOpen) await Promise.allSettled([abandon()]);
    this.interrupt?.(reason);
  }
}
