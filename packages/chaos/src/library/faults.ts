import type { Random } from '../random.js';

export const faultKinds = {
  killed: 'kill the process with SIGKILL and start it again',
  stopped: 'call stop(), end the process and start it again',
  'login refused': 'end the connections to PostgreSQL, and refuse new ones',
  'read-only': 'end these connections; new ones are read-only, and stay so after the fault',
  'database silent': 'keep these connections open, but pass no data',
  'broker silent': 'the same for the connections to the broker',
  'broker cut': 'reset the connections to the broker, and refuse new ones',
  'full queue': 'RabbitMQ refuses messages for queues that are not empty, and PostgreSQL refuses dead letters',
} as const;

export type FaultKind = keyof typeof faultKinds;

/** `shop` publishes. The instances of `ledger` handle its events, publish others and set timers. */
export const publisher = 'shop';
export const consumerService = 'ledger';
export const consumerInstances = ['ledger-1', 'ledger-2', 'ledger-3'] as const;

export interface PlannedFault {
  readonly kind: FaultKind;
  readonly instances: readonly string[];
  /** Milliseconds after the start of the episode. */
  readonly afterMs: number;
  readonly lastingMs: number;
  /** Which queues are full. */
  readonly queues: 'all' | 'retries and dead letters';
}

/** Faults and a deploy that overlap. An episode begins after the one before has ended. */
export interface Episode {
  /** Milliseconds after the start of the load. */
  readonly at: number;
  readonly faults: readonly PlannedFault[];
  readonly deploy?: 'rolling' | 'at once';
}

const allKinds = Object.keys(faultKinds) as [FaultKind, ...FaultKind[]];
/** `long` leaves time for a stall to show, and for other instances to take over. */
const milliseconds = { first: 3_000, long: 55_000, deploy: 12_000, restart: 2_000 };

/** Every kind of fault, two deploys and one long outage, in random order, and then again. */
export const planEpisodes = (random: Random, durationMs: number): readonly Episode[] => {
  const episodes: Episode[] = [];
  for (let at = milliseconds.first, hasGrown = true; hasGrown;) {
    hasGrown = false;
    for (const card of random.shuffle([...allKinds, 'deploy', 'deploy', 'long'] as const)) {
      const episode = { at, ...drawEpisode(random, card) };
      const ends = episode.faults.map(({ afterMs, lastingMs }) => afterMs + lastingMs + milliseconds.restart);
      const end = at + Math.max(...ends, episode.deploy ? milliseconds.deploy : 0);
      if (end > durationMs) continue;
      episodes.push(episode);
      at = end + Math.round(random.between(0, 3_000));
      hasGrown = true;
    }
  }
  return episodes;
};

const drawEpisode = (random: Random, card: FaultKind | 'deploy' | 'long'): Omit<Episode, 'at'> => {
  if (card === 'long') {
    const kind = random.pick([
      'login refused',
      'read-only',
      'read-only',
      'database silent',
      'broker silent',
      'broker cut',
      'full queue',
    ] as const);
    return { faults: [{ ...drawFault(random, kind, false), lastingMs: milliseconds.long }] };
  }
  const other = random.pick(allKinds);
  const afterMs = Math.round(random.between(0, 4_000));
  const others = other !== card && random.chance(0.4) ? [{ ...drawFault(random, other, true), afterMs }] : [];
  if (card === 'deploy') return { faults: others, deploy: random.pick(['rolling', 'rolling', 'at once']) };
  return { faults: [drawFault(random, card, false), ...others] };
};

const drawFault = (random: Random, kind: FaultKind, mayHitPublisher: boolean): PlannedFault => {
  const one = mayHitPublisher && random.chance(0.5) ? publisher : random.pick(consumerInstances);
  const longestMs = kind === 'killed' || kind === 'stopped' ? 2_000 : random.pick([5_000, 10_000, 25_000]);
  return {
    kind,
    instances: kind === 'full queue' || random.chance(0.4) ? consumerInstances : [one],
    afterMs: 0,
    lastingMs: Math.round(random.between(longestMs / 4, longestMs)),
    queues: random.pick(['all', 'retries and dead letters']),
  };
};

/** Times are milliseconds since 1970. */
export interface PastFault {
  readonly kind: FaultKind | 'deploy' | 'change' | 'rolling change';
  readonly instances: readonly string[];
  readonly detail?: string;
  readonly began: number;
  readonly ended: number;
}
