import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** A proxy between clients and a server on this machine that simulates faults of a network. */
export class TcpProxy {
  /** Delay in milliseconds in each direction. */
  delayMs = 0;
  private readonly links = new Set<TcpLink>();
  private readonly hanging = new Set<Socket>();
  private refusing = false;
  private frozen = false;

  private constructor(
    private readonly server: Server,
    private readonly target: number,
    private readonly intercept: () => Interceptor,
  ) {
    server.on('connection', (client) => this.receive(client));
  }

  /** Listens on a free port for the server on port `target`. `intercept` is called for each connection. */
  static async listen(target: number, intercept: () => Interceptor = () => ({})): Promise<TcpProxy> {
    const server = createServer({ allowHalfOpen: true });
    const proxy = new TcpProxy(server, target, intercept);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return proxy;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** Resets all connections. Clients can reconnect at once. */
  cut(): void {
    for (const link of this.links) link.cut();
    for (const socket of this.hanging) socket.resetAndDestroy();
  }

  /** Resets only the clients' ends of the current connections, as a firewall can. The server keeps its ends open, and receives nothing more. */
  cutClients(): void {
    for (const link of this.links) link.cutClient();
  }

  /** Drops everything that the server sends on the current connections. */
  mute(): void {
    for (const link of this.links) link.mute();
  }

  /** Simulates an unplugged cable: connections stay open, but nothing passes. New connections are accepted and hang. */
  freeze(): void {
    this.frozen = true;
    for (const link of this.links) link.freeze();
  }

  /** Resets frozen connections. New connections work again. */
  thaw(): void {
    this.frozen = false;
    this.cut();
  }

  /** Resets new connections until `accept` is called. Existing connections stay. */
  refuse(): void {
    this.refusing = true;
  }

  accept(): void {
    this.refusing = false;
  }

  async close(): Promise<void> {
    this.server.close();
    this.cut();
    await once(this.server, 'close');
  }

  private receive(client: Socket): void {
    if (this.refusing) client.resetAndDestroy();
    else if (this.frozen) this.hang(client);
    else this.join(client);
  }

  private hang(client: Socket): void {
    this.hanging.add(client.pause());
    client.on('error', () => undefined);
    client.on('close', () => this.hanging.delete(client));
  }

  private join(client: Socket): void {
    const link = new TcpLink({ client, port: this.target, interceptor: this.intercept(), delayMs: () => this.delayMs });
    this.links.add(link);
    client.on('close', () => this.links.delete(link));
  }
}

/** The bytes that an interceptor passes on. All other bytes are dropped. */
export type Passed = Iterable<Buffer> | AsyncIterable<Buffer>;

/** Decides which bytes of one connection pass, and when. */
export interface Interceptor {
  readonly fromClient?: (bytes: Buffer) => Passed;
  readonly fromServer?: (bytes: Buffer) => Passed;
}

export interface TcpLinkOptions {
  readonly client: Socket;
  readonly port: number;
  readonly interceptor: Interceptor;
  readonly delayMs: () => number;
}

const everything = (bytes: Buffer): Passed => [bytes];

/** One client's connection to the server behind the proxy. */
class TcpLink {
  private readonly sockets: readonly [client: Socket, server: Socket];
  private muted = false;
  private frozen = false;

  constructor({ client, port, interceptor, delayMs }: TcpLinkOptions) {
    const server = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const { fromClient = everything, fromServer = everything } = interceptor;
    this.sockets = [client, server];
    for (const socket of this.sockets) socket.setNoDelay(true);
    this.carry(client, server, { delayMs, pass: fromClient });
    this.carry(server, client, { delayMs, pass: (bytes) => (this.muted ? [] : fromServer(bytes)) });
  }

  cut(): void {
    this.sockets.forEach(reset);
  }

  cutClient(): void {
    const [client, server] = this.sockets;
    this.frozen = true;
    reset(client);
    server.unref().once('end', () => server.destroy());
  }

  mute(): void {
    this.muted = true;
  }

  /** Cannot be undone, because the dropped bytes are lost. */
  freeze(): void {
    this.frozen = true;
    for (const socket of this.sockets) socket.pause();
  }

  private carry(
    from: Socket,
    to: Socket,
    { delayMs, pass }: Pick<TcpLinkOptions, 'delayMs'> & { pass: typeof everything },
  ): void {
    let line = Promise.resolve();
    const inTurn = (work: () => Promise<void> | void): void => {
      const due = performance.now() + delayMs();
      line = line.then(async () => {
        const wait = Math.ceil(due - performance.now());
        if (wait > 0) await sleep(wait, undefined, { ref: false });
        if (!this.frozen) await work();
      });
    };
    const write = async (bytes: Buffer): Promise<void> => {
      for await (const passed of pass(bytes)) if (!this.frozen && !to.write(passed)) from.pause();
    };
    from.on('data', (bytes: Buffer) => inTurn(() => write(bytes)));
    to.on('drain', () => {
      if (!this.frozen) from.resume();
    });
    from.on('end', () => inTurn(() => void to.end()));
    from.on('error', () => reset(to));
  }
}

// A socket that was shut down cannot be reset: Node would not close its handle, which then keeps the process alive.
const reset = (socket: Socket): void => void (socket.writableEnded ? socket.destroy() : socket.resetAndDestroy());
