import { withDeadline } from '../core/background.js';
import type { ConnectionEvents, OwnConnection, Queryable, Statement } from '../core/database-client.js';
import { isError } from '../core/realms.js';

export type Connect = (events: ConnectionEvents) => OwnConnection;

const answerMs = 5_000;
/** Which of two connections sends the next query. The pattern is irregular, so that it also detects a pooler that assigns sessions round-robin. */
const turns = [0, 0, 1, 0, 1, 1, 0, 1, 0, 0, 1, 1, 0, 1, 1, 0];

/** A connection outside the pool. It closes at its first failure, and its statements reject then. */
export class Listening implements Queryable {
  private readonly connection: OwnConnection;
  private readonly waiting = new Set<(error: unknown) => void>();
  private other: Listening | undefined;
  private failure: Error | undefined;

  constructor(
    private readonly connect: Connect,
    private readonly events: ConnectionEvents,
  ) {
    this.connection = connect({ ...events, onError: (error) => this.close(error) });
  }

  async query<Row extends object>(statement: Statement): Promise<Row[]> {
    this.checkOpen();
    const answer = new Promise<Row[]>((resolve, reject) => {
      this.waiting.add(reject);
      void this.connection
        .query<Row>(statement)
        .then(resolve, reject)
        .finally(() => this.waiting.delete(reject));
    });
    return withDeadline(answer, answerMs, () => {
      throw new Error(`no answer within ${answerMs / 1_000} seconds`);
    });
  }

  /**
   * Whether this connection has a server session to itself. Behind a pooler in transaction mode it has none, and LISTEN would
   * send notifications to other clients.
   *
   * On a direct connection, the process id from the handshake equals `pg_backend_pid()`. A proxy invents the id in the handshake, so
   * behind a proxy this opens a second connection briefly, and tests whether the two ever share a session.
   */
  async hasOwnSession(): Promise<boolean> {
    const own = await backendOf(this);
    if (own === this.connection.processId) return true;
    const other = new Listening(this.connect, { onNotification: () => undefined, onError: () => undefined });
    this.other = other;
    try {
      for (const turn of turns) {
        const isOwnTurn = turn === 0;
        const hasOwnBackend = (await backendOf(isOwnTurn ? this : other)) === own;
        if (hasOwnBackend !== isOwnTurn) return false;
      }
      return true;
    } finally {
      other.close();
    }
  }

  /** Throws the reason why it has closed. */
  checkOpen(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  close(reason: unknown = new Error('the connection is closed')): void {
    if (this.failure !== undefined) return;
    this.failure = isError(reason) ? reason : new Error(String(reason));
    this.connection.close();
    this.other?.close();
    for (const reject of this.waiting) reject(reason);
    this.events.onError(reason);
  }
}

const backendOf = async (connection: Queryable): Promise<number> =>
  Number((await connection.query<{ pid: number | string }>({ text: 'select pg_backend_pid() as pid' }))[0]?.pid);
