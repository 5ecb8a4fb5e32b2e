import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import type { Random } from './random.js';
import type { ChaosSystem } from './system.js';

/** Every kind of fault, and how long it lasts in milliseconds: at least, at most. */
export const faultKinds = {
  kill: { meaning: 'kill a process with SIGKILL and start it again', lasts: [0, 4_000] },
  terminate: { meaning: 'end a process with SIGTERM and start it again', lasts: [0, 2_000] },
  'broker-stop': { meaning: 'shut RabbitMQ down and start it again', lasts: [500, 5_000] },
  'broker-kill': { meaning: 'kill RabbitMQ and start it again', lasts: [500, 5_000] },
  'broker-blocked': { meaning: 'raise a memory alarm: RabbitMQ stops reading from publishers', lasts: [2_000, 10_000] },
  'stray-consumer': {
    meaning: 'lose messages to another reader of the queues, and resend them at the end',
    lasts: [3_000, 6_000],
  },
  'database-crash': { meaning: 'shut PostgreSQL down in immediate mode and start it again', lasts: [0, 3_000] },
  cut: { meaning: 'reset the connections between a service and a server', lasts: [0, 0] },
  'half-open': { meaning: 'keep these connections open, but drop all data from the server', lasts: [0, 0] },
  unplugged: { meaning: 'hold back all data on these connections for a while', lasts: [1_000, 15_000] },
  slow: { meaning: 'delay all data on these connections for a while', lasts: [2_000, 10_000] },
} as const satisfies Readonly<Record<string, { readonly meaning: string; readonly lasts: readonly [number, number] }>>;

export type FaultKind = keyof typeof faultKinds;
export const allFaultKinds = Object.keys(faultKinds) as readonly FaultKind[];

export interface PlannedFault {
  readonly kind: FaultKind;
  /** Milliseconds after the start of the load. */
  readonly at: number;
  readonly lasting: number;
  readonly service: ServiceName;
  readonly server: 'broker' | 'database';
  /** Selects a replica of the service: from 0 up to, but not including, 1. */
  readonly replica: number;
  /** Of a slow connection, in milliseconds. */
  readonly delayMs: number;
}

export interface FaultOptions {
  readonly kinds: readonly FaultKind[];
  readonly durationMs: number;
  /** Mean time between the starts of two faults. No fault lasts longer than twice that. */
  readonly spacingMs: number;
}

/** After each round of all kinds there is no fault for this many times the spacing. */
const pauseSlots = 2;

/** Schedules every kind once in each round, in random order. The same random numbers give the same schedule. */
export const scheduleFaults = (random: Random, { kinds, durationMs, spacingMs }: FaultOptions): readonly PlannedFault[] => {
  if (kinds.length === 0) return [];
  const faults: PlannedFault[] = [];
  for (let round = 0; ; round += 1) {
    for (const [index, kind] of random.shuffle(kinds).entries()) {
      const slot = round * (kinds.length + pauseSlots) + index;
      const at = (slot + random.between(0.1, 0.9)) * spacingMs;
      if (at > durationMs) return faults;
      const [least, most] = faultKinds[kind].lasts;
      faults.push({
        kind,
        at,
        lasting: Math.min(random.between(least, most), 2 * spacingMs),
        service: random.pick(serviceNames),
        server: random.pick(['broker', 'database']),
        replica: random.fraction(),
        delayMs: Math.round(random.between(10, 150)),
      });
    }
  }
};

/** A fault and how it ends. */
export interface Fault {
  /** Two faults of one target never overlap. */
  readonly target: string;
  readonly begin: () => unknown;
  readonly end: () => unknown;
}

/** Binds a planned fault to the parts of a running system. */
export const faultIn = (system: ChaosSystem, { kind, service, server, replica, delayMs }: PlannedFault): Fault => {
  const { broker, database } = system.servers;
  const replicas = system.processes.services[service];
  const process = replicas[Math.floor(replica * replicas.length)];
  if (!process) throw new RangeError(`the ${service} service has no replica`);
  const proxy = system.proxies[server][service];
  const nothing = (): void => undefined;

  const onProcess = (signal: 'SIGKILL' | 'SIGTERM'): Fault => ({
    target: process.name,
    begin: () => process.end(signal),
    end: () => process.start(),
  });
  const onConnections = (begin: () => void, end = nothing): Fault => ({ target: `${service}–${server}`, begin, end });
  const setWatermark = (...value: readonly string[]) => broker.rabbitmqctl('set_vm_memory_high_watermark', ...value);

  const faults: Readonly<Record<FaultKind, () => Fault>> = {
    kill: () => onProcess('SIGKILL'),
    terminate: () => onProcess('SIGTERM'),
    'broker-stop': () => ({ target: 'broker', begin: broker.stop, end: broker.start }),
    'broker-kill': () => ({ target: 'broker', begin: broker.kill, end: broker.start }),
    'broker-blocked': () => ({
      target: 'broker',
      begin: () => setWatermark('absolute', '1'),
      end: () => setWatermark('0.4'),
    }),
    'stray-consumer': () => ({
      target: 'broker',
      begin: () => system.strayConsumer.start(serviceNames),
      end: () => system.strayConsumer.stop(),
    }),
    'database-crash': () => ({ target: 'database', begin: database.crash, end: database.start }),
    cut: () => onConnections(() => proxy.cut()),
    'half-open': () => onConnections(() => proxy.mute()),
    unplugged: () =>
      onConnections(
        () => proxy.freeze(),
        () => proxy.thaw(),
      ),
    slow: () =>
      onConnections(
        () => (proxy.delayMs = delayMs),
        () => (proxy.delayMs = 0),
      ),
  };
  return faults[kind]();
};

/** A fault that is over. Times are milliseconds since 1970. */
export interface PastFault {
  readonly kind: FaultKind;
  readonly target: string;
  readonly beganAt: number;
  readonly endedAt: number;
}

export interface ScheduleOptions {
  readonly faultOf: (planned: PlannedFault) => Fault;
  readonly onEnd: (fault: PastFault) => void;
  /** Milliseconds without a fault that every target gets after a fault. */
  readonly restMs: number;
  readonly signal: AbortSignal;
}

/** Begins each fault at its time, or later when its target had another one. Settles when no fault lasts any more. */
export const runFaults = async (
  schedule: readonly PlannedFault[],
  { faultOf, onEnd, restMs, signal }: ScheduleOptions,
): Promise<readonly PastFault[]> => {
  const lastOn = new Map<string, Promise<void>>();
  const past: PastFault[] = [];

  const run = async ({ kind, lasting }: PlannedFault, { target, begin, end }: Fault): Promise<void> => {
    signal.throwIfAborted();
    const beganAt = Date.now();
    await begin();
    await sleep(lasting, undefined, { signal });
    await end();
    const fault = { kind, target, beganAt, endedAt: Date.now() };
    past.push(fault);
    onEnd(fault);
  };
  const runInTurn = async (planned: PlannedFault): Promise<void> => {
    await sleep(planned.at, undefined, { signal });
    const fault = faultOf(planned);
    const running = (lastOn.get(fault.target) ?? Promise.resolve()).then(() => run(planned, fault));
    const rested = running.then(() => sleep(restMs, undefined, { signal }));
    rested.catch(() => undefined); // the next fault of the target reports it, if there is one
    lastOn.set(fault.target, rested);
    await running;
  };

  const outcomes = await Promise.allSettled(schedule.map(runInTurn));
  const failure = outcomes.find((outcome) => outcome.status === 'rejected');
  if (failure) throw failure.reason;
  return past;
};
