import type { Random } from '../random.js';

export const faultKinds = {
  killed: 'kill the process with SIGKILL and start it again',
  stopped: 'call stop(), end the process and start it again',
  frozen: 'halt the process with SIGSTOP, and let it continue later',
  'login refused': 'end the connections to PostgreSQL, and refuse new ones',
  'read-only': 'end these connections; new ones are read-only, and stay so after the fault',
  'database silent': 'keep these connections open, but pass no data',
  'broker silent': 'the same for the connections to the broker',
  'broker cut': 'reset the connections to the broker, and refuse new ones',
  'full queue': 'RabbitMQ refuses messages for queues that are not empty, and PostgreSQL refuses dead letters',
} as const;

export type FaultKind = keyof typeof faultKinds;

/** Situations that run without other faults, because those would hide or excuse what goes wrong. */
export const trialKinds = {
  'slow jobs': 'as many jobs of 40 seconds as all instances have slots',
  'lost workers': 'freeze two instances for 95 seconds while their handlers hold locks',
  'old instance': 'start an instance without `ordered` and with another cron pattern, and end it',
} as const;

type TrialKind = keyof typeof trialKinds;

export const trialMs: Readonly<Record<TrialKind, number>> = {
  'slow jobs': 50_000,
  'lost workers': 98_000,
  'old instance': 75_000,
};

/** Stored settings follow the running instances within 45 seconds after one has gone. The rest is for a busy machine. */
export const settingsFollowMs = 50_000;

export interface PlannedTrial {
  readonly kind: TrialKind;
  /** Those that are frozen. */
  readonly instances: readonly string[];
  /** Ends the old instance. */
  readonly signal: 'SIGKILL' | 'SIGTERM';
}

/** `shop` publishes. The instances of `ledger` handle its events, publish others and set timers. */
export const publisher = 'shop';
export const consumerService = 'ledger';
export const consumerInstances = ['ledger-1', 'ledger-2', 'ledger-3'] as const;
/** Runs only during the trial `old instance`. */
export const oldInstance = 'ledger-old';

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
  readonly trial?: PlannedTrial;
}

const allKinds = Object.keys(faultKinds) as [FaultKind, ...FaultKind[]];
const allTrials = Object.keys(trialKinds) as TrialKind[];
const isTrial = (card: string): card is TrialKind => Object.hasOwn(trialKinds, card);
/** `long` leaves time for a stall to show, and for other instances to take over. */
const milliseconds = { first: 3_000, long: 55_000, deploy: 12_000, restart: 2_000 };

/** Every kind of fault and trial, two deploys and one long outage, in random order, and then again. */
export const planEpisodes = (random: Random, durationMs: number): readonly Episode[] => {
  const episodes: Episode[] = [];
  for (let at = milliseconds.first, hasGrown = true; hasGrown;) {
    hasGrown = false;
    for (const card of random.shuffle([...allKinds, ...allTrials, 'deploy', 'deploy', 'long'] as const)) {
      const episode = { at, ...drawEpisode(random, card) };
      const ends = episode.faults.map(({ afterMs, lastingMs }) => afterMs + lastingMs + milliseconds.restart);
      const end =
        at + Math.max(...ends, episode.deploy ? milliseconds.deploy : 0, episode.trial ? trialMs[episode.trial.kind] : 0);
      if (end > durationMs) continue;
      episodes.push(episode);
      at = end + Math.round(random.between(0, 3_000));
      hasGrown = true;
    }
  }
  return episodes;
};

const drawEpisode = (random: Random, card: FaultKind | TrialKind | 'deploy' | 'long'): Omit<Episode, 'at'> => {
  if (isTrial(card)) {
    const instances = random.shuffle(consumerInstances).slice(1);
    return { faults: [], trial: { kind: card, instances, signal: random.pick(['SIGKILL', 'SIGTERM']) } };
  }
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
  readonly kind: FaultKind | Exclude<TrialKind, 'lost workers'> | 'deploy' | 'change' | 'rolling change';
  readonly instances: readonly string[];
  readonly detail?: string;
  readonly began: number;
  readonly ended: number;
}
