import { createRandom, type Random } from '../random.js';
import { type Episode, planEpisodes } from './faults.js';
import {
  type Behaviour,
  behaviourKinds,
  defaultConsumer,
  type EventData,
  handlersFor,
  type PlannedConsumer,
  type PlannedEvent,
} from './instance/settings.js';
import { jobConsumersIn, jobEventsIn } from './jobs.js';
import { type PlannedPause, planPauses } from './pauses.js';
import { renewalEventsIn } from './renewals.js';
import { sagaEventsIn } from './sagas.js';
import { type BrokerPlan, drawBrokerPlan, type Move, planMoves } from './transports.js';
import { trialConsumers } from './trials.js';
import { drawClock, planVersions, types, type Version } from './versions.js';

export interface Scenario {
  readonly durationMs: number;
  readonly episodes: readonly Episode[];
  readonly moves: readonly Move[];
  readonly pauses: readonly PlannedPause[];
  readonly versions: readonly Version[];
  /** The events of a second, while this version is the newest. On a busy machine, faults take longer than planned and the load goes on. */
  readonly eventsIn: (second: number, version: number) => readonly PlannedEvent[];
  /** Events that are half done when the deploy of this version changes their consumers. */
  readonly backlogBefore: (version: number) => readonly PlannedEvent[];
}

export const brokerOfSeed = (seed: number): BrokerPlan => drawBrokerPlan(createRandom(seed).fork('broker'));

interface ScenarioOptions {
  /** It changes nothing but the moves. */
  readonly broker?: BrokerPlan;
}

/** The same seed and length give the same scenario. */
export const planScenario = (seed: number, minutes: number, { broker }: ScenarioOptions = {}): Scenario => {
  const random = createRandom(seed);
  const durationMs = minutes * 60_000;
  const episodes = planEpisodes(random.fork('faults'), durationMs);
  const clock = drawSchedule(random.fork('schedule'));
  const versions = planVersions(random.fork('versions'), episodes.filter(({ deploy }) => deploy).length).map((version) => ({
    ...version,
    consumers: [...version.consumers, clock],
  }));
  return {
    durationMs,
    episodes,
    moves: broker === 'change' ? planMoves(random.fork('moves'), durationMs) : [],
    pauses: planPauses(random.fork('pauses'), durationMs, versions),
    // They are never paused, because their checks look for idle slots.
    versions: versions.map((version, index) => ({
      ...version,
      consumers: [...version.consumers, ...trialConsumers, ...jobConsumersIn(index)],
    })),
    eventsIn: (second, version) => [
      ...drawSecond(random.fork(`second ${second}`), second, version, versions[version]?.consumers ?? []),
      ...sagaEventsIn(random, second),
      ...renewalEventsIn(random, second),
      ...jobEventsIn(random.fork(`jobs ${second}`), second, drawBehaviours),
    ],
    backlogBefore: (version) => drawBacklog(random.fork(`backlog ${version}`), version, versions),
  };
};

const drawSchedule = (random: Random): PlannedConsumer => {
  const clock = drawClock(random);
  return { ...clock, runs: Array.from({ length: 20 }, () => drawBehaviours(random, [clock], types.run)) };
};

/** A subject is used for ten seconds, because a dead letter holds it until the end. */
const subjectSeconds = 10;
const backlogEvents = 25;
const everyCall = 1_000;

/** Events that arrive together make batches, and can overtake each other. */
const drawSecond = (random: Random, second: number, version: number, consumers: readonly PlannedConsumer[]) =>
  Array.from({ length: random.pick([1, 1, 2, 4]) }, (_, index): PlannedEvent => {
    const subject = `s${Math.floor(second / subjectSeconds)}-${random.pick([1, 2, 3])}`;
    return { subject, ...drawEvent(random, `e${second}.${index}`, version, consumers) };
  });

const drawBacklog = (random: Random, version: number, versions: readonly Version[]): readonly PlannedEvent[] => {
  const { consumers = [] } = versions[version - 1] ?? {};
  const changed = consumers.filter(({ name }) => versions[version]?.changes.some(({ consumer }) => consumer === name));
  return Array.from({ length: backlogEvents }, (_, index) => {
    const type = random.pick(types.entries);
    return {
      type,
      subject: `backlog-${version}`,
      data: { key: `b${version}.${index}`, behaviours: unfinishedIn(random, changed, type) },
    };
  });
};

const drawEvent = (random: Random, key: string, version: number, consumers: readonly PlannedConsumer[]) => {
  const dataOf = (ownKey: string, type: string): EventData => ({
    key: ownKey,
    behaviours: drawBehaviours(random, consumers, type),
  });
  const kind = random.pick([
    'entry',
    'entry',
    'entry',
    'entry',
    'forward',
    'timer',
    'named timer',
    version > 0 ? 'news' : 'entry',
  ]);
  if (kind === 'named timer') {
    const type = types.namedTimer;
    const named = consumers.filter((consumer) => consumer.name !== defaultConsumer && handlersFor(consumer, type).length > 0);
    const chosen = random.shuffle(named).slice(0, 1);
    const data = { key: `${key}-timer`, behaviours: drawBehaviours(random, chosen, type) };
    const next = { type, data, inMs: random.pick([0, 3_000]), consumer: chosen[0]?.name ?? '' };
    return { type: types.timer.request, data: { ...dataOf(key, types.timer.request), next } };
  }
  if (kind === 'forward' || kind === 'timer') {
    const { request, result } = types[kind];
    const next = {
      type: result,
      data: dataOf(`${key}-${kind}`, result),
      ...(kind === 'timer' && { inMs: random.pick([0, 3_000]) }),
    };
    return { type: request, data: { ...dataOf(key, request), next } };
  }
  const type = kind === 'news' ? types.addedIn(version) : random.pick(types.entries);
  return { type, data: dataOf(key, type) };
};

const drawBehaviours = (random: Random, consumers: readonly PlannedConsumer[], type: string): EventData['behaviours'] =>
  behavioursOf(random, consumers, type, ({ name }) => {
    if (!random.chance(type === types.timer.result || type === types.namedTimer ? 0.6 : 0.15)) return undefined;
    const kind = random.pick(behaviourKinds);
    // A timer has no dead letter. One that always fails would never end.
    const mayPark = name !== defaultConsumer || type !== types.timer.result;
    if (kind === 'throws PermanentError') return mayPark && random.chance(0.3) ? { kind, times: everyCall } : undefined;
    if (kind === 'sets its role' || kind === 'writes after it returns') return { kind, times: everyCall };
    return { kind, times: kind === 'throws' && mayPark ? random.pick([1, 2, 3, everyCall]) : random.pick([1, 1, 2]) };
  });

/** The event waits in the table of an ordered consumer, or for a retry. */
const unfinishedIn = (random: Random, consumers: readonly PlannedConsumer[], type: string): EventData['behaviours'] =>
  behavioursOf(random, consumers, type, ({ options: { ordered, retry } }) =>
    ordered ? { kind: 'is slow', times: 1 } : { kind: 'throws', times: retry.attempts * retry.delays.length },
  );

const behavioursOf = (
  random: Random,
  consumers: readonly PlannedConsumer[],
  type: string,
  draw: (consumer: PlannedConsumer) => Pick<Behaviour, 'kind' | 'times'> | undefined,
): EventData['behaviours'] =>
  Object.fromEntries(
    consumers.flatMap((consumer) => {
      const [handler] = random.shuffle(handlersFor(consumer, type));
      const drawn = handler && draw(consumer);
      return drawn ? [[consumer.name, { ...drawn, handler: handler.name, isEarly: random.chance(0.5) }]] : [];
    }),
  );
