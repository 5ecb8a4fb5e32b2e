import { freePort } from '../free-ports.js';
import { loadFromStandalone } from '../standalone.js';

/** A private broker. It and its data are deleted when the calling process ends, also after a crash. */
export interface PrivateRabbitmq {
  readonly url: string;
  readonly port: number;
  /** Starts the broker again after `stop` or `kill`, with the same port and data. Resolves when it answers. */
  readonly start: () => Promise<void>;
  readonly stop: () => Promise<void>;
  readonly kill: () => Promise<void>;
  /** Resolves with the output, and rejects if the command fails. */
  readonly rabbitmqctl: (...args: readonly string[]) => Promise<string>;
}

export interface Broker extends Omit<PrivateRabbitmq, 'url'> {
  /** Kills the broker without waiting, when this process exits. */
  readonly killNow: () => void;
}

type Epmd = Pick<Broker, 'kill' | 'killNow'> & { readonly ready: Promise<void> };

interface Nodes {
  readonly createNode: (server: string, baseDir: string, options: object) => Promise<Omit<Broker, 'port'>>;
  readonly startSharedEpmd: (server: string, port: number, pidFile: string) => Epmd;
  readonly answersAmqp: (port: number, timeoutMs: number) => Promise<'ready' | 'timeout'>;
}

/** After a crash RabbitMQ may move a message to a queue that is not ready. It tries again after this time; its default is 180,000 ms. */
export const SHORT_DEAD_LETTER_TIMEOUT = '-rabbit dead_letter_worker_publisher_confirm_timeout 1000';

export const loadNodes = (): Promise<Nodes> => loadFromStandalone('private-rabbitmq/node');

/** Nodes of a cluster share the cookie in `home`, and the running epmd at the port `epmd`. */
export const localRabbitmq = async (
  server: string,
  baseDir: string,
  cluster?: { readonly home: string; readonly epmd: number },
): Promise<Broker & { readonly name: string }> => {
  const port = await freePort();
  const name = `ordermill-${port}@localhost`;
  const options = { name, port, cluster, plugins: [], config: [], erlangArguments: SHORT_DEAD_LETTER_TIMEOUT };
  return { ...(await (await loadNodes()).createNode(server, baseDir, options)), name, port };
};
