import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from '../free-ports.js';
import { type Epmd, startEpmd } from './epmd.js';

/** A private broker. It and its data are deleted when the calling process ends, also after a crash. */
export interface PrivateRabbitmq {
  readonly url: string;
  readonly port: number;
  /** Starts a stopped or killed broker again, with the same port and data. Resolves when it answers. */
  readonly start: () => Promise<void>;
  /** Shuts the broker down. Its data stays. */
  readonly stop: () => Promise<void>;
  /** Kills the broker. Its data stays. */
  readonly kill: () => Promise<void>;
  /** Runs rabbitmqctl and resolves with its output. Rejects when it fails. */
  readonly rabbitmqctl: (...args: readonly string[]) => Promise<string>;
}

export interface Broker extends Omit<PrivateRabbitmq, 'url'> {
  /** Kills the broker without waiting, when this process exits. */
  readonly killNow: () => void;
}

interface Ports {
  readonly amqp: number;
  readonly distribution: number;
  readonly epmd: number;
}

/** What differs between a broker for tests and one that people use. */
export interface Profile {
  /** The node's name. RabbitMQ finds its data only under the name that wrote it. */
  readonly name: string;
  readonly plugins: readonly string[];
  /** Lines of `rabbitmq.conf`. */
  readonly config: readonly string[];
  readonly erlangArguments: string;
  /** If given, epmd and the server each get a process group, which Ctrl-C does not reach, and are passed to this function. */
  readonly adopt?: (leader: ChildProcess) => void;
}

const START_TIMEOUT_MS = 180_000;
const LOOPBACK = '-kernel inet_dist_use_interface {127,0,0,1}';
/** Idle threads of Erlang would spin, which takes CPU time from other tests. The server turns this off by itself. */
const NO_BUSY_WAITING = '+sbwt none +sbwtdcpu none +sbwtdio none';
/** After a crash RabbitMQ may move a message to a queue that is not ready. It tries again after this time; its default is 180,000 ms. */
export const SHORT_DEAD_LETTER_TIMEOUT = '-rabbit dead_letter_worker_publisher_confirm_timeout 1000';

/** The environment in which the programs of this RabbitMQ and of its Erlang are found. */
export const environmentFor = (server: string): NodeJS.ProcessEnv => ({
  ...process.env,
  PATH: [dirname(server), process.env['PATH'] ?? ''].join(delimiter),
});

const settings = (baseDir: string, home: string, { amqp, distribution, epmd }: Ports, profile: Profile) => ({
  ERL_EPMD_ADDRESS: '127.0.0.1',
  ERL_EPMD_PORT: String(epmd),
  HOME: home,
  RABBITMQ_ADVANCED_CONFIG_FILE: join(baseDir, 'advanced.config'),
  RABBITMQ_CONFIG_FILE: join(baseDir, 'rabbitmq.conf'),
  RABBITMQ_CONF_ENV_FILE: join(baseDir, 'rabbitmq-env.conf'),
  RABBITMQ_CTL_ERL_ARGS: `${LOOPBACK} ${NO_BUSY_WAITING}`,
  RABBITMQ_DIST_PORT: String(distribution),
  RABBITMQ_ENABLED_PLUGINS_FILE: join(baseDir, 'enabled_plugins'),
  RABBITMQ_LOG_BASE: join(baseDir, 'log'),
  RABBITMQ_MNESIA_BASE: join(baseDir, 'data'),
  RABBITMQ_NODENAME: profile.name,
  RABBITMQ_NODE_IP_ADDRESS: '127.0.0.1',
  RABBITMQ_NODE_PORT: String(amqp),
  RABBITMQ_PID_FILE: join(baseDir, 'server.pid'),
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `${LOOPBACK} ${profile.erlangArguments}`,
});

const testProfile = (amqp: number): Profile => ({
  name: `ordermill-${amqp}@localhost`,
  plugins: [],
  config: [],
  erlangArguments: SHORT_DEAD_LETTER_TIMEOUT,
});

/**
 * A private broker with its own ports, data, cookie and epmd, on the loopback interface. Nodes of a cluster share the cookie in `home`, and the
 * running epmd at port `ports.epmd`.
 */
export const localRabbitmq = async (
  server: string,
  baseDir: string,
  { home = baseDir, ports, profile: given }: { readonly home?: string; readonly ports?: Ports; readonly profile?: Profile } = {},
): Promise<Broker & { readonly name: string }> => {
  const { amqp, distribution, epmd } = ports ?? {
    amqp: await freePort(),
    distribution: await freePort(),
    epmd: await freePort(),
  };
  const profile = given ?? testProfile(amqp);
  const { adopt } = profile;
  const bin = dirname(server);
  const env = { ...environmentFor(server), ...settings(baseDir, home, { amqp, distribution, epmd }, profile) };
  mkdirSync(baseDir, { recursive: true });
  writeFileSync(env.RABBITMQ_ENABLED_PLUGINS_FILE, `[${profile.plugins.join(',')}].\n`);
  writeFileSync(env.RABBITMQ_CONFIG_FILE, ['log.file.level = warning', ...profile.config, ''].join('\n'), { mode: 0o600 });
  // After a crash, the file names a process that may be another program by now.
  rmSync(env.RABBITMQ_PID_FILE, { force: true });

  let running: { nameServer?: Epmd; child?: ChildProcess; ended?: Promise<unknown> } | undefined;

  // The Erlang VM and its helpers inherit the pipe, so `close` is emitted when all of them have ended.
  const spawnServer = () => {
    const output = openSync(join(baseDir, 'output.log'), 'a');
    const child = spawn(server, [], { env, cwd: baseDir, stdio: ['ignore', output, output, 'pipe'], detached: Boolean(adopt) });
    adopt?.(child);
    closeSync(output);
    const ended = new Promise((resolve) => {
      child.once('close', resolve);
      child.once('error', resolve);
    });
    return { child, ended };
  };

  // The program is a shell script. It forwards SIGTERM to the Erlang VM and waits for it. SIGKILL must be sent to both. Until the pid of the VM is
  // known, only SIGTERM reaches it.
  const signal = (name: NodeJS.Signals): void => {
    const pid = existsSync(env.RABBITMQ_PID_FILE) ? Number(readFileSync(env.RABBITMQ_PID_FILE, 'utf8')) : 0;
    running?.child?.kill(pid > 0 ? name : 'SIGTERM');
    if (name === 'SIGTERM' || !running || !(pid > 0)) return;
    try {
      process.kill(pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  };

  const end = async (name: NodeJS.Signals): Promise<void> => {
    if (!running) return;
    const { ended, nameServer } = running;
    signal(name);
    await ended;
    await nameServer?.kill();
    running = undefined;
    rmSync(env.RABBITMQ_PID_FILE, { force: true });
  };

  const start = async () => {
    if (running) return;
    running = ports ? {} : { nameServer: startEpmd(epmd, { env, pidFile: join(baseDir, 'epmd.pid'), adopt }) };
    await running.nameServer?.ready;
    const { ended } = Object.assign(running, spawnServer());
    const outcome = await Promise.race([ended.then(() => 'ended'), answersAmqp(amqp, START_TIMEOUT_MS)]);
    if (outcome === 'ready') return;
    await end('SIGKILL');
    throw new Error(`RabbitMQ did not start (${outcome}):\n${readFileSync(join(baseDir, 'output.log'), 'utf8').slice(-4000)}`);
  };

  return {
    name: profile.name,
    port: amqp,
    start,
    stop: () => end('SIGTERM'),
    kill: () => end('SIGKILL'),
    rabbitmqctl: async (...args) => (await promisify(execFile)(join(bin, 'rabbitmqctl'), ['--quiet', ...args], { env })).stdout,
    killNow: () => {
      signal('SIGKILL');
      running?.nameServer?.killNow();
    },
  };
};

const PROTOCOL_HEADER = Buffer.from('AMQP\0\0\x09\x01', 'latin1');

// RabbitMQ answers the protocol header when it is ready. Its port is open earlier.
const attempt = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port }, () => socket.write(PROTOCOL_HEADER));
    const settle = (answered: boolean): void => {
      socket.destroy();
      resolve(answered);
    };
    socket.setTimeout(2_000, () => settle(false));
    socket.once('data', () => settle(true));
    socket.once('error', () => settle(false));
    socket.once('close', () => settle(false));
  });

/** Waits until RabbitMQ answers on the port. Resolves with 'ready' or 'timeout'. */
export const answersAmqp = async (port: number, timeoutMs: number): Promise<'ready' | 'timeout'> => {
  const deadline = Date.now() + timeoutMs;
  while (Date.now() < deadline) {
    if (await attempt(port)) return 'ready';
    await delay(100);
  }
  return 'timeout';
};
