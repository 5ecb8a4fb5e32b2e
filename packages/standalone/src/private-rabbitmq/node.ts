// Runs one node of RabbitMQ without root. The tests start their brokers with this file too, so it imports none of our packages.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { answers, freePort } from '../processes/ports.js';
import { type Epmd, startEpmd } from './epmd.js';

interface RabbitmqNode extends Readonly<Record<'start' | 'stop' | 'kill', () => Promise<void>>> {
  readonly rabbitmqctl: (...args: readonly string[]) => Promise<string>;
  /** Kills the broker without waiting, when this process exits. */
  readonly killNow: () => void;
}

interface NodeOptions {
  /** The port for AMQP. */
  readonly port: number;
  /** Nodes of a cluster share the cookie in `home`, and a running epmd. */
  readonly cluster?: { readonly home: string; readonly epmd: number } | undefined;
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

/** RabbitMQ also reads most of its variables without their prefix, such as DEFAULT_USER, so it inherits only what its programs need to run. */
const inherited = /^(LANG|LC_\w+|TZ|TMPDIR|USER|LOGNAME|ERL_LIBS|(DY)?LD_\w+|(ASDF|MISE)_\w+)$/;

/** The environment in which the programs of this RabbitMQ and of its Erlang are found. */
const environmentFor = (server: string): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
  PATH: [dirname(server), process.env['PATH'] ?? ''].join(delimiter),
});

const settings = (baseDir: string, epmd: number, distribution: number, options: NodeOptions) => ({
  ERL_EPMD_ADDRESS: '127.0.0.1',
  ERL_EPMD_PORT: String(epmd),
  HOME: options.cluster?.home ?? baseDir,
  RABBITMQ_ADVANCED_CONFIG_FILE: join(baseDir, 'advanced.config'),
  RABBITMQ_CONFIG_FILE: join(baseDir, 'rabbitmq.conf'),
  RABBITMQ_CONF_ENV_FILE: join(baseDir, 'rabbitmq-env.conf'),
  RABBITMQ_CTL_ERL_ARGS: `${LOOPBACK} ${NO_BUSY_WAITING}`,
  RABBITMQ_DIST_PORT: String(distribution),
  RABBITMQ_ENABLED_PLUGINS_FILE: join(baseDir, 'enabled_plugins'),
  RABBITMQ_LOG_BASE: join(baseDir, 'log'),
  RABBITMQ_MNESIA_BASE: join(baseDir, 'data'),
  RABBITMQ_NODENAME: options.name,
  RABBITMQ_NODE_IP_ADDRESS: '127.0.0.1',
  RABBITMQ_NODE_PORT: String(options.port),
  RABBITMQ_PID_FILE: join(baseDir, 'server.pid'),
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `${LOOPBACK} ${options.erlangArguments}`,
});

/** A broker with its own ports, data, cookie and epmd, on the loopback interface. `server` is the path of `rabbitmq-server`. */
export const createNode = async (server: string, baseDir: string, options: NodeOptions): Promise<RabbitmqNode> => {
  const { port, cluster, adopt } = options;
  const epmd = cluster?.epmd ?? (await freePort());
  const bin = dirname(server);
  const env = { ...environmentFor(server), ...settings(baseDir, epmd, await freePort(), options) };
  mkdirSync(baseDir, { recursive: true });
  writeFileSync(env.RABBITMQ_ENABLED_PLUGINS_FILE, `[${options.plugins.join(',')}].\n`);
  writeFileSync(env.RABBITMQ_CONFIG_FILE, ['log.file.level = warning', ...options.config, ''].join('\n'), { mode: 0o600 });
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
    running = cluster ? {} : { nameServer: startEpmd(epmd, { env, pidFile: join(baseDir, 'epmd.pid'), adopt }) };
    await running.nameServer?.ready;
    const { ended } = Object.assign(running, spawnServer());
    const outcome = await Promise.race([ended.then(() => 'ended'), answersAmqp(port, START_TIMEOUT_MS)]);
    if (outcome === 'ready') return;
    await end('SIGKILL');
    throw new Error(`RabbitMQ did not start (${outcome}):\n${readFileSync(join(baseDir, 'output.log'), 'utf8').slice(-4000)}`);
  };

  return {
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

/** The epmd that the nodes of a cluster share. @public The testbed imports it by its URL. */
export const startSharedEpmd = (server: string, port: number, pidFile: string): Epmd =>
  startEpmd(port, { env: environmentFor(server), pidFile });

// RabbitMQ answers the protocol header when it is ready. Its port is open earlier.
const PROTOCOL_HEADER = Buffer.from('AMQP\0\0\x09\x01', 'latin1');

/** Waits until RabbitMQ answers on the port. Resolves with 'ready' or 'timeout'. @public The testbed imports it by its URL. */
export const answersAmqp = async (port: number, timeoutMs: number): Promise<'ready' | 'timeout'> => {
  const deadline = Date.now() + timeoutMs;
  while (Date.now() < deadline) {
    if (await answers(port, PROTOCOL_HEADER)) return 'ready';
    await delay(100);
  }
  return 'timeout';
};
