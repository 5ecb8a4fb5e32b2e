import { randomUUID } from 'node:crypto';
import type { Attempt } from '../handling/attempt.js';
import {
  type DatabaseClient,
  isConnectionError,
  longestStatementMs,
  noAnswer,
  type Queryable,
  type Statement,
  throwOutage,
  withDeadlines,
} from '../core/database-client.js';

/** The steps of a transaction in which a handler runs. */
export interface Steps<Tx> {
  readonly tx: Tx;
  /** Runs a statement of eventing. A column `xid` of its result must be the id of the transaction. */
  readonly query: <Row extends object>(statement: Statement) => Promise<Row[]>;
  /** Runs the handler. */
  readonly call: <Result>(handler: (tx: Tx) => Promise<Result>) => Promise<Result>;
}

type Work<Tx, Result> = (steps: Steps<Tx>) => Promise<Result>;

/** Limits the transactions of all consumers of a service, so that they leave connections of its pool to others. */
export class Transactions<Tx> {
  /** A mark for each transaction that may begin. Marks are used again, because some clients keep a plan for each text. */
  private readonly free: string[];
  private readonly waiting: ((mark: string) => void)[] = [];
  private readonly database: Queryable;

  constructor(
    private readonly client: DatabaseClient<Tx>,
    limit: number,
    private readonly onError: (error: unknown) => void,
  ) {
    this.free = Array.from({ length: limit }, newMark);
    this.database = withDeadlines(client);
  }

  /** Rejects with DatabaseUnavailable when the database cannot be reached, or does not answer before or after the handler. */
  async run<Result>(attempt: Attempt | undefined, work: Work<Tx, Result>): Promise<Result> {
    const mark = this.free.pop() ?? (await new Promise<string>((resolve) => this.waiting.push(resolve)));
    const transaction = new WatchedTransaction(this.client, mark, attempt);
    try {
      attempt?.check();
      return await transaction.run(work);
    } catch (error) {
      if (transaction.silence) this.onError(transaction.silence);
      if (transaction.isGivenUp) await this.database.query(transaction.endOnServer()).catch(this.onError);
      else if (!transaction.hasBegun) throwOutage(error);
      // This query rejects when the database cannot be reached. Otherwise the handler has lost a connection to another system, and its error counts.
      else if (isConnectionError(error)) await this.database.query({ text: 'select 1 as one' });
      throw error;
    } finally {
      const next = transaction.isGivenUp ? newMark() : mark;
      const waiting = this.waiting.shift();
      if (waiting) waiting(next);
      else this.free.push(next);
    }
  }
}

/** A comment by which `pg_stat_activity` shows the connection of a statement. */
const newMark = (): string => `/* eventing ${randomUUID()} */`;

/** A transaction with a deadline for the steps before its handler, and another for those after it. */
class WatchedTransaction<Tx> {
  silence: Error | undefined;
  isGivenUp = false;
  private open: { readonly tx: Tx } | undefined;
  private xid = '0';
  private isCommitting = false;
  private hasEnded = false;
  private ended: Promise<void> = Promise.resolve();
  private deadline: NodeJS.Timeout | undefined;
  private reject: (error: unknown) => void = () => undefined;

  constructor(
    private readonly client: DatabaseClient<Tx>,
    private readonly mark: string,
    private readonly attempt: Attempt | undefined,
  ) {}

  get hasBegun(): boolean {
    return this.open !== undefined;
  }

  run<Result>(work: Work<Tx, Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.reject = reject;
      const running = this.client.transaction(async (tx) => {
        if (this.silence) throw this.silence;
        this.open = { tx };
        const result = await work({
          tx,
          query: (statement) => this.query(tx, statement),
          call: (handler) => this.call(tx, handler),
        });
        this.isCommitting = true;
        return result;
      });
      this.watch();
      this.ended = running.then(resolve, reject).then(() => {
        this.hasEnded = true;
        clearTimeout(this.deadline);
      });
    });
  }

  /** PostgreSQL keeps the locks of a silent connection. This ends its transaction, but does not interrupt a commit. */
  endOnServer(): Statement {
    return {
      text: `select case when state <> 'active' then pg_terminate_backend(pid) when ${!this.isCommitting} then pg_cancel_backend(pid) end as ended
             from pg_stat_activity
             where state <> 'idle' and (starts_with(query, $1::text) or backend_xid::text::bigint = $2::text::bigint % 4294967296)`,
      values: [this.mark, this.xid],
    };
  }

  private async query<Row extends object>(tx: Tx, { text, values = [] }: Statement): Promise<Row[]> {
    const rows = await this.client
      .queryIn<Row & { xid?: string }>(tx, { text: `${this.mark} ${text}`, values })
      .catch(throwOutage);
    if (this.silence) throw this.silence;
    this.xid = rows[0]?.xid ?? this.xid;
    return rows;
  }

  private async call<Result>(tx: Tx, handler: (tx: Tx) => Promise<Result>): Promise<Result> {
    const { attempt } = this;
    attempt?.check();
    clearTimeout(this.deadline);
    const loan = this.client.lend?.(tx);
    try {
      const handling = handler(loan?.tx ?? tx);
      return await (attempt ? attempt.unlessAbandoned(handling) : handling);
    } finally {
      loan?.close();
      this.watch();
      if (attempt?.reason) await this.giveUp();
    }
  }

  private watch(): void {
    if (this.hasEnded) return;
    this.deadline = setTimeout(() => {
      this.silence = noAnswer();
      this.giveUp().catch(this.reject);
      this.reject(this.silence);
    }, longestStatementMs);
  }

  private async giveUp(): Promise<void> {
    if (this.isGivenUp || this.hasEnded || !this.open) return;
    this.isGivenUp = true;
    await this.client.abandon?.(this.open.tx, this.ended);
  }
}
