// A pooler may refuse settings at login, and may run each transaction on another server connection, which other clients use too. So behind a
// pooler, no statement is prepared under a name, and the settings travel with the first statement of each transaction and end with it.
import pg from 'pg';
import { type Answer, type QueryClass, type Settings, setLocally } from '../clients/pg-plans.js';
import { PgSession } from '../clients/pg-session.js';
import { codeOf } from '../core/database-client.js';
import { readSearchPath, setSearchPathLocally } from './search-path.js';

/** Statements such as CREATE INDEX CONCURRENTLY, or a procedure that commits, fail with these codes unless they are sent alone. */
const mustRunAlone = /^(25001|2D000)$/;
const setsSearchPath =
  /(?:^|;|\*\/)\s*set\s+(?:session\s+)?(?:search_path|schema)\b|set_config\(\s*'search_path'[^)]*false\s*\)/i;

interface PoolerConfig extends pg.ClientConfig {
  readonly localSettings?: Settings;
  /** From `readSearchPath`. */
  readonly searchPath?: string | undefined;
}

/** The client of a pool behind a pooler. It also covers the statements that TypeORM and other libraries send through the pool. */
export class PoolerClient extends pg.Client {
  private readonly session = PgSession.take(this);
  private readonly settings: Settings;
  private searchPath: string | undefined;

  constructor(config: PoolerConfig = {}) {
    super(config);
    this.settings = config.localSettings ?? [];
    this.searchPath = config.searchPath;
  }

  /** For a connected client that got no `searchPath`. It has no effect on a direct connection. */
  async pinSearchPath(): Promise<void> {
    this.searchPath = await readSearchPath(this);
  }

  /** Takes the same arguments as `query` of `pg`. Only `never` fits the results of all its overloads. */
  override query(query: string | pg.QueryConfig | pg.Submittable, ...rest: unknown[]): never {
    if (typeof query !== 'string' && 'submit' in query) return super.query(query as never, ...(rest as []));
    const config: pg.QueryConfig = typeof query === 'string' ? { text: query } : { ...query, text: query.text };
    config.values = rest.find((each) => Array.isArray(each)) ?? (query as pg.QueryConfig).values ?? [];
    delete config.name;
    const hasNoSettings = this.settings.length === 0 && this.searchPath === undefined;
    const answer = hasNoSettings ? super.query(config) : this.sendWithSettings(config);
    const callback = rest.find((each) => typeof each === 'function') as ((error: unknown, result?: unknown) => void) | undefined;
    if (!callback) return answer as never;
    void answer.then((result) => callback(null, result), callback);
    return undefined as never;
  }

  private sendWithSettings(config: pg.QueryConfig & { readonly query_timeout?: number }): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const settings: Settings =
        this.searchPath === undefined ? this.settings : [...this.settings, ['search_path', this.searchPath]];
      const query = new QueryWithSettings({ ...config }, settings, this.session, (error, result) => {
        // A program that sets `search_path` outside a transaction relies on a session of its own, so this client stops overriding the path.
        if (!error && query.hasSettings && setsSearchPath.test(config.text)) this.searchPath = undefined;
        if (!error) resolve(result);
        else if (query.hasSettings && mustRunAlone.test(codeOf(error))) resolve(super.query(config));
        else reject(error);
      });
      super.query(Object.assign(query, { query_timeout: config.query_timeout }));
    });
  }
}

/** Sends the settings in the same round trip as the statement, and leaves their answers out of the result. */
class QueryWithSettings extends (pg.Query as unknown as QueryClass) {
  hasSettings = false;
  private answersToSkip = 0;

  constructor(
    private readonly config: pg.QueryConfig,
    private readonly settings: Settings,
    private readonly session: PgSession,
    answer: Answer,
  ) {
    super(config, undefined, answer);
  }

  override submit(connection: pg.Connection): void {
    // 'I' means idle: no transaction is open, so this statement begins one. A statement with parameters gets its settings in `prepare`.
    this.hasSettings = this.session.status === 'I';
    if (!this.hasSettings || this.requiresPreparation()) return super.submit(connection);
    // Unlike a SELECT, SET takes no snapshot, so the text may still choose an isolation level.
    const commands = this.settings.map(([name, value]) =>
      name === 'search_path' ? setSearchPathLocally(value) : `set local ${name} = '${value}'`,
    );
    this.answersToSkip = commands.length;
    connection.query([...commands, this.config.text].join('; '));
  }

  override prepare(connection: pg.Connection): void {
    if (this.hasSettings) {
      this.answersToSkip = 1;
      connection.parse({ text: setLocally(this.settings), name: '', types: [] }, true);
      connection.bind({}, true);
      connection.execute({}, true);
    }
    super.prepare(connection);
  }

  override handleCommandComplete(message: unknown, connection: pg.Connection): void {
    if (this.answersToSkip > 0) this.answersToSkip -= 1;
    else super.handleCommandComplete(message, connection);
  }
}
