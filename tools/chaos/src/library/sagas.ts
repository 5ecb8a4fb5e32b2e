import type { Random } from '../random.js';
import { groupBy, lifetimesOf } from './deliveries.js';
import type { History, SagaEffect, Sent } from './history.js';
import { type PlannedEvent, sagaTypes } from './instance/settings.js';
import type { Violation } from './violations.js';

const { requested, reserved, charged, declined } = sagaTypes;

/** A saga begins every two seconds. Its events come within three seconds, in any order, and race its deadline. */
export const sagaEventsIn = (random: Random, second: number): readonly PlannedEvent[] =>
  [2, 1, 0].flatMap((age) => {
    const first = second - age;
    if (first < 1 || first % 2 === 0) return [];
    const own = random.fork(`saga ${first}`);
    const subject = `trip-${first}`;
    const deadlineMs = own.pick([0, 1_000, 2_000, 4_000, 4_000]);
    const answers = [reserved, own.pick([charged, charged, declined])].filter(() => own.chance(0.9));
    return own.shuffle([requested, ...answers]).flatMap((type) => {
      const data = { key: `${subject}-${type}`, behaviours: {}, saga: { deadlineMs, throws: own.chance(0.15) } };
      return own.pick([0, 0, 1, 2]) === age ? { type, subject, data } : [];
    });
  });

/** What `instance/sagas.ts` must do: for a step and a type, the next step and the commands, compensations included. */
const transitions: Readonly<Record<string, readonly [next: string, ...commands: string[]]>> = {
  [`none ${requested}`]: ['reserving', 'seat.reserve'],
  [`reserving ${reserved}`]: ['charging', 'card.charge'],
  'reserving deadline': ['failed', 'trip.cancel'],
  [`charging ${charged}`]: ['done', 'trip.confirm'],
  [`charging ${declined}`]: ['failed', 'seat.release', 'trip.cancel'],
  'charging deadline': ['failed', 'seat.release', 'trip.cancel'],
  [`failed ${reserved}`]: ['failed', 'seat.release'],
  [`failed ${charged}`]: ['failed', 'card.refund'],
  [`failed ${declined}`]: ['failed'],
};

/** Each saga that was requested has ended. Each of its events made one step, and each command and compensation had one effect. */
export const checkSagas = (history: History): readonly Violation[] => {
  const boundAt = Math.min(...lifetimesOf(history).map((lifetime) => lifetime.boundAt));
  const effects = groupBy(history.sagaEffects, ({ subject }) => subject);
  const events = history.sent.filter(({ type }) => Object.values<string>(sagaTypes).includes(type));
  return [...groupBy(events, ({ subject }) => subject)].flatMap(([subject, sent]) => {
    // The check of dead letters says whether one is founded.
    const mayLack = sent.some(({ key, at }) => at <= boundAt || history.deadLetters.some((letter) => letter.key === key));
    return checkSaga(subject, sent, effects.get(subject) ?? []).filter(({ kind }) => kind !== 'lost' || !mayLack);
  });
};

const checkSaga = (subject: string, sent: readonly Sent[], effects: readonly SagaEffect[]): readonly Violation[] => {
  const violation = (kind: Violation['kind'], problem: string, at = sent[0]?.at ?? 0): Violation => ({
    kind,
    about: `saga ${subject}`,
    problem,
    at,
  });
  const steps = effects.filter(({ step }) => step !== null);
  // Without a start, its answers only wait.
  const expected = sent.some(({ type }) => type === requested) ? sent.map(({ type }) => type) : [];
  let present = 'none';
  for (const [index, { step, type, count, process, at }] of steps.entries()) {
    if (steps.slice(0, index).some((earlier) => earlier.type === type))
      return [violation('repeated', `took ${type} again, in ${process}`, at)];
    const [next, ...commands] = transitions[`${present} ${type}`] ?? [];
    if (next === undefined || step !== present)
      return [violation('disorder', `was in ${present}, and took ${type} in ${step}`, at)];
    if (count !== null && count !== index) return [violation('disorder', `took ${type} with the state of step ${count}`, at)];
    present = next;
    expected.push(...commands);
  }
  const found = effects.map(({ type }) => type).filter((type) => type !== 'deadline');
  const counts = [...new Set([...expected, ...found])].flatMap((type) => {
    const [wanted = 0, actual = 0] = [expected, found].map((types) => types.filter((each) => each === type).length);
    return actual === wanted
      ? []
      : violation(actual < wanted ? 'lost' : 'repeated', `has ${actual} of ${wanted} effects of ${type}`);
  });
  return ['none', 'done', 'failed'].includes(present)
    ? counts
    : [...counts, violation('lost', `has not left the step ${present}`)];
};
