// Interrupts a program at each of its statements in turn, so that a statement that is added later is tested too.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** `cut` resets all connections, and `cut-one` only that of the statement. With `silence`, one connection stays open and passes nothing more, while the others work. */
export type StatementFault = 'cut' | 'cut-one' | 'silence';

export interface FaultyStep {
  /** The text of the statement, or `login`. */
  readonly text: string;
  readonly isInTransaction: boolean;
}

/** A proxy for a PostgreSQL server on this machine. It fails once, at the first login or statement that is not in `tested`. */
export class StatementProxy {
  /** Set once the fault has happened. */
  failedAt: FaultyStep | undefined;
  private isArmed = true;
  private readonly occurrences = new Map<string, number>();
  private readonly clients = new Set<Socket>();
  private readonly server = createServer((client) => this.join(client));

  constructor(
    private readonly serverUrl: string,
    private readonly fault: StatementFault,
    private readonly tested: Set<string>,
  ) {}

  get connections(): number {
    return this.clients.size;
  }

  /** Returns a URL of the server that leads through this proxy. */
  through(url: string): string {
    return Object.assign(new URL(url), { port: (this.server.address() as AddressInfo).port }).href;
  }

  /** From now on, nothing fails. */
  disarm(): void {
    this.isArmed = false;
  }

  async listen(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
  }

  close(): void {
    this.server.close();
    this.cut();
  }

  private cut(): void {
    for (const client of this.clients) client.destroy();
  }

  /** A step is known by its text, without random ids, and by how often that text has occurred. Its position varies with timing. */
  private claim(text: string): boolean {
    const pattern = text.replaceAll(/[\da-f]{8,}/g, '');
    const occurrence = (this.occurrences.get(pattern) ?? 0) + 1;
    this.occurrences.set(pattern, occurrence);
    const step = `${occurrence} ${pattern}`;
    if (this.tested.has(step)) return false;
    this.tested.add(step);
    return true;
  }

  private join(client: Socket): void {
    const server = connect(Number(new URL(this.serverUrl).port), '127.0.0.1');
    let pending = Buffer.alloc(0);
    let isFirst = true;
    let isSilent = false;
    let isInTransaction = false;
    this.clients.add(client);
    // `close` follows each error.
    for (const socket of [client, server]) socket.setNoDelay(true).on('error', () => undefined);
    client.on('close', () => {
      this.clients.delete(client);
      server.destroy();
    });
    server.on('close', () => isSilent || client.end());
    server.on('data', (bytes) => isSilent || client.write(bytes));
    client.on('data', (bytes: Buffer) => {
      pending = Buffer.concat([pending, bytes]);
      while (!isSilent) {
        const message = readMessage(pending, isFirst);
        if (!message) return;
        const { length, text } = message;
        if (text !== undefined && /^(begin|start transaction)/i.test(text)) isInTransaction = true;
        if (text !== undefined && this.isArmed && this.claim(text)) {
          this.disarm();
          this.failedAt = { text, isInTransaction };
          isSilent = true;
          if (this.fault === 'cut') this.cut();
          if (this.fault === 'cut-one') client.destroy();
          return;
        }
        if (text !== undefined && /^(commit|rollback)/i.test(text)) isInTransaction = false;
        server.write(pending.subarray(0, length));
        pending = pending.subarray(length);
        isFirst = false;
      }
    });
  }
}

/** Undefined while the first message is incomplete. Only a message that begins a step has a text. */
const readMessage = (bytes: Buffer, isLogin: boolean): { readonly length: number; readonly text?: string } | undefined => {
  if (bytes.length < 5) return undefined;
  const length = isLogin ? bytes.readInt32BE(0) : 1 + bytes.readInt32BE(1);
  if (bytes.length < length) return undefined;
  if (isLogin) return { length, text: 'login' };
  const withoutTags = bytes.toString('utf8', 5, length).replaceAll(/\/\* eventing (migration|[\da-f-]{36}) \*\//g, '');
  const [first = '', second = ''] = withoutTags.replaceAll(/\s+/g, ' ').split('\0');
  const type = bytes.toString('latin1', 0, 1);
  if (type === 'Q') return { length, text: first.trim() };
  return type === 'P' ? { length, text: second.trim() } : { length };
};

/**
 * Calls `trial` with a proxy that fails at the first step, then with one that fails at the second, and so on, until a trial has no
 * new step. `concurrency` trials run at once. Resolves with the texts of the steps that have failed.
 */
export const failEachStatement = async (
  { serverUrl, fault, concurrency }: { readonly serverUrl: string; readonly fault: StatementFault; readonly concurrency: number },
  trial: (proxy: StatementProxy) => Promise<void>,
): Promise<readonly string[]> => {
  const texts: string[] = [];
  const failures: Error[] = [];
  const tested = new Set<string>();
  const runTrials = async (): Promise<void> => {
    while (failures.length === 0) {
      const proxy = new StatementProxy(serverUrl, fault, tested);
      await proxy.listen();
      await trial(proxy).catch((cause: unknown) => {
        failures.push(new Error(`After a ${fault} at "${proxy.failedAt?.text.slice(0, 200)}": ${String(cause)}`, { cause }));
      });
      proxy.close();
      if (!proxy.failedAt) return;
      texts.push(proxy.failedAt.text);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, runTrials));
  if (failures[0]) throw failures[0];
  return texts;
};
