import { createHash } from 'node:crypto';
import type { Client, Connection, QueryConfig, QueryResult } from 'pg';
import { runWithoutRows, settingsForKeptPlans, type Statement } from '../core/database-client.js';
import { isObject } from '../core/realms.js';
import { replaceMethod } from './replace-method.js';

// PostgreSQL takes longer to plan the library's frequent statements than to run them, so a direct connection keeps their plans.

const readBackend: Statement = { text: 'select pg_backend_pid() as pid' };

/** A pooler invents the process id that it sends at login, and may run the next statement on a connection that lacks the plan. */
export const isDirectConnection = (client: object, backendPid: unknown): boolean =>
  Number(backendPid) === (client as { processID?: number }).processID;

export type Settings = typeof settingsForKeptPlans;

/** SQL: a statement that applies the settings until the end of the transaction, or of the statement that it is sent with. */
export const setLocally = (settings: Settings): string => {
  const calls = settings.map(([name, value]) => `set_config('${name}', '${value.replaceAll("'", "''")}', true)`);
  return runWithoutRows(`concat(${calls.join(', ')})`);
};

// If a table was analyzed just after its queue had drained, sorting all due rows looks cheaper than reading the first ones in index order.
// Event-sourced services do not share this setting, because their settings apply to the application's queries too.
export const planForLargeTables: Statement = {
  name: 'plan-for-large-tables',
  text: setLocally([...settingsForKeptPlans, ['enable_sort', 'off']]),
};

export const beginStatement: Statement = { text: 'begin' };

/** Limits the memory that the plans take on the server. */
const maxPlans = 64;

type Result = QueryResult<{ readonly pid?: unknown }>;
export type Answer = (error: Error | null, results: Result | readonly Result[]) => void;
export type QueryClass = new (text: string | QueryConfig, values: unknown, answer: Answer) => Query;

/** The `Query` of `pg` calls `prepare` to write its messages if `requiresPreparation` returns true. */
interface Query {
  submit(connection: Connection): void;
  handleCommandComplete(message: unknown, connection: Connection): void;
  requiresPreparation(): boolean;
  prepare(connection: Connection): void;
}

interface Plan {
  /** The name of the prepared statement on the server. */
  readonly id: string;
  /** Undefined while it is not certain that the server has the plan. */
  text?: string | undefined;
}

/** Undefined unless the statement is a frequent one. */
export const planKeyOf = ({ name, planKey }: Statement): string | undefined => planKey ?? name;

/** Sends statements in one round trip if the client allows it. Resolves with the rows of the last one, and the others must have none. */
export const sendAll = (client: Pick<Client, 'query'>, statements: readonly Statement[]): Promise<never[]> => {
  const plans = PgPlans.of(client);
  const last = statements.at(-1);
  return plans && last ? plans.send(client, last, statements.slice(0, -1)) : sendOneByOne(client, statements);
};

const sendOneByOne = async (client: Pick<Client, 'query'>, statements: readonly Statement[]): Promise<never[]> => {
  let result: QueryResult<never> | undefined;
  for (const { text, values } of statements) result = await client.query<never>(text, values as unknown[]);
  return result?.rows ?? [];
};

/** Settles with the answer to a query, which `send` passes to `pg` with the given callback. */
export const awaitAnswer = (send: (answer: Answer) => unknown): Promise<Result | readonly Result[]> =>
  new Promise((resolve, reject) => {
    const returned = send((error, results) => (error ? reject(error) : resolve(results)));
    // A wrapper that drops the callback returns a promise of the result instead.
    if (isObject(returned) && 'then' in returned)
      Promise.resolve<unknown>(returned).then((result) => {
        if (isObject(result) && 'command' in result) resolve(result as Result);
      }, reject);
  });

const planners = new WeakMap<object, PgPlans>();

/** Sends several statements in one round trip, and keeps the plans of named ones if the connection is direct. */
export class PgPlans {
  /** Whether the connection reaches PostgreSQL without a pooler. Undefined until `send` has checked that. */
  isDirect: boolean | undefined;
  /** Other software has replaced or refused a query, so the connection gets only ordinary queries from now on. */
  private isBypassed = false;
  /** The plans on the server, by `planKeyOf` their statements. */
  private readonly plans = new Map<string, Plan>();

  private constructor(
    connection: Connection,
    private readonly Query: QueryClass,
  ) {
    connection.prependListener('commandComplete', ({ text }: { readonly text: string }) => {
      if (text.startsWith('DISCARD') || text.startsWith('DEALLOCATE'))
        for (const plan of this.plans.values()) plan.text = undefined;
    });
  }

  /** Undefined for the native client, and if a wrapper of `query` may expect a text or has changed a query. */
  static of(client: object): PgPlans | undefined {
    const { connection } = client as Partial<Client>;
    const { Query } = (client.constructor as { readonly Query?: QueryClass } | undefined) ?? {};
    if (!connection || !Query || Object.hasOwn(client, 'query')) return undefined;
    let plans = planners.get(connection);
    if (!plans) {
      plans = new PgPlans(connection, Query);
      planners.set(connection, plans);
    }
    return plans.isBypassed ? undefined : plans;
  }

  /**
   * Sends `before` and `statement` in one round trip, and resolves with the rows of `statement`. If one fails, PostgreSQL skips
   * the rest.
   *
   * `pg` gets a single query object, which writes all the statements itself. A tracer may at any time replace that object with an
   * ordinary query of the same text and values. So the object shows the text of the first statement that must run, and if it was
   * replaced, the other statements follow one by one.
   */
  async send(client: Pick<Client, 'query'>, statement: Statement, before: readonly Statement[] = []): Promise<never[]> {
    // The first frequent statement checks whether the connection is direct. A client in pipeline mode is never checked and keeps no plans,
    // because it could use a plan before the answer to a DISCARD has arrived.
    const isCheckDue =
      this.isDirect === undefined && planKeyOf(statement) !== undefined && !('pipeline' in client && client.pipeline);
    const steps = [...before, ...(isCheckDue ? [readBackend] : []), statement];
    const [shown, ...following] = [...before.filter((step) => step !== planForLargeTables), statement];
    const used = new Map<Plan, string>();
    const progress = { isWritten: false };
    const write = (connection: Connection): void => {
      progress.isWritten = true;
      for (const step of steps) {
        const name = this.parse(connection, step, used);
        connection.bind({ statement: name, values: (step.values ?? []).map((value) => value?.toString() ?? null) }, true);
        if (!before.includes(step)) connection.describe({ type: 'P', name: '' }, true);
        connection.execute({}, true);
      }
      connection.sync();
    };
    let results: readonly Result[];
    try {
      const answer = await this.submit(client, shown, write);
      results = Array.isArray(answer) ? answer : [answer as Result];
    } catch (error) {
      // The cause of an error may be a plan that is gone, although no command of this connection said so.
      for (const plan of used.keys()) plan.text = undefined;
      if (progress.isWritten) throw error;
      this.isBypassed = true;
      // A wrapper that expects a text fails in this way, before it has sent anything.
      if (!(error instanceof TypeError)) throw error;
      results = [await client.query(shown.text, shown.values as unknown[])];
    }
    for (const [plan, text] of used) plan.text = text;
    // If `write` was never called, a wrapper has replaced or refused the query object, and only `shown` has run.
    if (!progress.isWritten) {
      this.isBypassed = true;
      if (following.length > 0) return sendOneByOne(client, following);
    } else if (isCheckDue) {
      this.isDirect = isDirectConnection(client, results.at(-2)?.rows[0]?.pid);
    }
    return (results.at(-1)?.rows ?? []) as never[];
  }

  /** Passes `pg` a query that calls `write` when it is its turn. */
  private submit(
    client: Pick<Client, 'query'>,
    { text, values }: Statement,
    write: (connection: Connection) => void,
  ): Promise<Result | readonly Result[]> {
    return awaitAnswer((answer) => {
      const query = new this.Query(text, values, answer);
      replaceMethod(query, 'requiresPreparation', () => true);
      query.prepare = write;
      return client.query(query);
    });
  }

  /** Sends the statement's text unless the server has its plan. Returns its name on the server, which is empty if the plan is not kept. */
  private parse(connection: Connection, statement: Statement, used: Map<Plan, string>): string {
    const key = planKeyOf(statement);
    const { text } = statement;
    let plan = key === undefined ? undefined : this.plans.get(key);
    if (plan?.text !== text) {
      if (plan) connection.close({ type: 'S', name: plan.id }, true);
      if (key !== undefined && this.isDirect && (plan || this.plans.size < maxPlans)) {
        plan = { id: `eventing_${createHash('sha256').update(`${key} ${text}`).digest('hex').slice(0, 32)}` };
        this.plans.set(key, plan);
        // Another copy of the library may have prepared the same statement.
        connection.close({ type: 'S', name: plan.id }, true);
      }
      connection.parse({ text, name: plan?.id ?? '', types: [] }, true);
    }
    if (plan) used.set(plan, text);
    return plan?.id ?? '';
  }
}
