import type { Random } from '../random.js';
import { groupBy, lifetimesOf } from './deliveries.js';
import type { History, RenewalEffect } from './history.js';
import { defaultConsumer, type PlannedEvent, renewalConsumers, renewalRounds, renewalTypes } from './instance/settings.js';
import type { Violation } from './violations.js';

const eachSeconds = 4;
const { named, withoutTransaction } = renewalConsumers;

/** Every four seconds a timer begins to renew itself. While it does, up to two requests replace or cancel it, for any consumer. */
export const renewalEventsIn = (random: Random, second: number): readonly PlannedEvent[] => {
  const age = second % eachSeconds;
  const own = random.fork(`renewal ${second}`);
  if (age > 2 || (age === 2 && own.chance(0.6))) return [];
  const subject = `plan-${second - age}`;
  const consumer = age > 0 && own.chance(0.5) ? null : own.pick([defaultConsumer, named, withoutTransaction]);
  const renewal = { consumer, setsFirst: own.chance(0.5), failures: age > 0 ? own.pick([0, 2]) : 0 };
  return [{ type: renewalTypes.requested, subject, data: { key: `${subject}-${age}`, behaviours: {}, renewal } }];
};

/** One timer per key: the last request wins, and a running timer that was replaced or cancelled cannot set its key again. */
export const checkRenewals = (history: History): readonly Violation[] => {
  const { sent, renewalEffects, deadLetters } = history;
  const boundAt = Math.min(...lifetimesOf(history).map((lifetime) => lifetime.boundAt));
  // The check of dead letters says whether one is founded.
  const isDead = (request: string): boolean => deadLetters.some(({ key }) => key === request);
  const unhandled = sent
    .filter(({ type, key, at }) => type === renewalTypes.requested && at > boundAt && !isDead(key))
    .filter(({ key }) => !renewalEffects.some(({ request }) => request === key))
    .map(({ key, at }): Violation => ({ kind: 'lost', about: `request ${key}`, problem: 'has no effect', at }));
  const unfinished = [...groupBy(renewalEffects, ({ subject }) => subject).values()].flatMap((own) => {
    const last = own.findLast(({ round }) => round === 0);
    if (!last || isDead(last.request)) return [];
    const rounds = new Set(own.filter(({ request, round }) => request === last.request && round > 0).map(({ round }) => round));
    if (last.isCancel || rounds.size === renewalRounds) return [];
    return violation('lost', last, `was set last, but has run only ${rounds.size} of ${renewalRounds} rounds`);
  });
  return [...unhandled, ...unfinished, ...[...groupBy(renewalEffects, ({ request }) => request).values()].flatMap(checkRounds)];
};

const checkRounds = (effects: readonly RenewalEffect[]): readonly Violation[] => {
  const repeated = effects.find((effect) => effects.find(({ round }) => round === effect.round) !== effect);
  // The first round that sees the later request may have begun before it.
  const revived = effects.find((effect) => effects.some(({ round, isSuperseded }) => isSuperseded && round === effect.round - 1));
  const shifted = effects.find(({ shiftMs }) => shiftMs !== 0);
  return [
    repeated ? violation('repeated', repeated, `ran round ${repeated.round} twice`) : [],
    revived ? violation('revived', revived, `ran round ${revived.round}, although it was replaced or cancelled before`) : [],
    shifted ? violation('wrong time', shifted, `got an event.time ${shifted.shiftMs} ms after the time that it was set for`) : [],
  ].flat();
};

const violation = (kind: Violation['kind'], { request, process, at }: RenewalEffect, problem: string): Violation => ({
  kind,
  about: `timer ${request}`,
  problem: `${problem} (${process})`,
  at,
});
