// Runs seeded histories through the payment domains of two built checkouts, and requires equal events, states, timers and errors.
// Usage: node compare.mjs OLD_CHECKOUT NEW_CHECKOUT [histories] [firstSeed]
import { existsSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect, isDeepStrictEqual } from 'node:util';
import { History } from './history.mjs';

const [oldCheckout, newCheckout, histories = '3000', firstSeed = '1'] = process.argv.slice(2);
if (!newCheckout) throw new Error('Usage: node compare.mjs OLD_CHECKOUT NEW_CHECKOUT [histories] [firstSeed]');

const entryPoints =
  `decide evolve reconcile recordPage startCheckout refundItems retryRefund confirmRefund discardRefund closeCase
  endUnreportedDispute recordSurplus withdrawSurplus withdrawReceipt openUnpaidCase notePendingReason stopUnreportedRefunds
  chargedBackBy`.split(/\s+/);

/** Lists the sources, because `dist` keeps the files that have moved. */
const load = async (checkout) => {
  const importFirst = (name, ...files) => {
    const file = files.find((each) => existsSync(resolve(checkout, 'packages', name, 'src', each)));
    return file && import(pathToFileURL(resolve(checkout, 'packages', name, 'dist/src', file.replace(/\.ts$/, '.js'))));
  };
  const modules = [];
  for (const file of readdirSync(resolve(checkout, 'packages/payment-core/src/domain'), { recursive: true }))
    if (file.endsWith('.ts')) modules.push(await importFirst('payment-core', `domain/${file}`));
  const all = Object.assign({}, ...modules);
  const side = {};
  for (const name of entryPoints) {
    const found = new Set(modules.map((module) => module[name]).filter(Boolean));
    if (found.size !== 1) throw new Error(`The domain in ${checkout} exports ${found.size} functions named ${name}`);
    [side[name]] = found;
  }
  const timers = await importFirst('payment-core', 'adapters/postgres/follow-up-timers.ts', 'adapters/payment-timers.ts');
  if (timers && !timers.timersAfter) throw new Error(`${checkout} does not export timersAfter`);
  const summary = await importFirst('order-core', 'domain/payment-summary.ts', 'domain/payment.ts');
  return {
    ...side,
    ...summary,
    timersAfter: timers?.timersAfter,
    refundsToSend: (payment) =>
      (all.refundsToSend?.(payment) ?? all.refundsOf(payment).filter(({ state }) => state === 'requested')).map(
        ({ id, amount }) => ({ id, amount }),
      ),
  };
};

const before = await load(oldCheckout);
const now = await load(newCheckout);
if (!now.timersAfter) console.log('Timers are NOT compared: the new checkout has no adapters/postgres/follow-up-timers.ts.');

/** Both sides get the same arguments, so neither may change them. */
const freeze = (value) => {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  for (const key in Object.freeze(value)) freeze(value[key]);
};

const outcomeOf = (call, input) => {
  try {
    return { value: call(...input) };
  } catch (error) {
    return { error: { ...error, class: error.constructor.name, message: error.message } };
  }
};

class Difference extends Error {}
let calls = 0;

/** Returns what both sides return, or undefined if both throw the same error. */
const callBoth = (name, ...input) => {
  if (name === 'timersAfter' && !now.timersAfter) return undefined;
  calls += 1;
  input.forEach(freeze);
  Error.stackTraceLimit = 0;
  const expected = outcomeOf(before[name], input);
  const actual = outcomeOf(now[name], input);
  Error.stackTraceLimit = 10;
  if (!isDeepStrictEqual(expected, actual)) throw Object.assign(new Difference(), { entryPoint: name, input, expected, actual });
  return expected.value;
};

const show = (value) => inspect(value, { depth: null, breakLength: Infinity, compact: true, maxArrayLength: null });
const showEvent = ({ type, actor, data: { userId, currency, decision, card, label, ...data } }) =>
  `${type.replace('payment.', '')}${actor === 'payment' ? '' : ` by ${actor}`} ${show(data)}`;
const showOutcome = ({ value, error }) =>
  value?.[0]?.actor ? value.map((event) => `\n    ${showEvent(event)}`).join('') : show(error ?? value);

const firstDifference = (one, other, path = '') => {
  if (one && other && typeof one === 'object' && typeof other === 'object')
    for (const key of Object.keys({ ...one, ...other })) {
      if (!isDeepStrictEqual(one[key], other[key])) return firstDifference(one[key], other[key], `${path}.${key}`);
      if (key in one !== key in other) return `${path}.${key}: only the ${key in one ? 'old' : 'new'} side has this key`;
    }
  return `${path}: old ${show(one)}, new ${show(other)}`;
};

/** By entry point. A plausible history is preferred to a wild one, and then the shortest. */
const failures = new Map();
const costOf = ({ isWild, events }) => events.length + (isWild ? 10_000 : 0);
let events = 0;
for (let seed = Number(firstSeed); seed < Number(firstSeed) + Number(histories); seed += 1) {
  const history = new History(seed, callBoth);
  try {
    history.run();
    history.summarize(before.summarizedTypes);
  } catch (error) {
    if (!(error instanceof Difference)) throw new Error(`The history with the seed ${seed} broke`, { cause: error });
    const known = failures.get(error.entryPoint);
    const best = known && costOf(known.history) <= costOf(history) ? known : { ...error, seed, history };
    failures.set(error.entryPoint, { ...best, count: (known?.count ?? 0) + 1 });
  }
  events += history.events.length;
}

for (const { entryPoint, count, seed, history, input, expected, actual } of failures.values()) {
  console.log(`\n${entryPoint} differs in ${count} histories. Seed ${seed} (${history.isWild ? 'wild' : 'plausible'}):`);
  for (const step of history.steps) console.log(`  ${step.name}: ${step.events.map(showEvent).join('\n      ')}`);
  for (const argument of input) console.log(`input: ${show(argument)}`);
  console.log(`old: ${showOutcome(expected)}\nnew: ${showOutcome(actual)}\nfirst at ${firstDifference(expected, actual)}`);
}
console.log(`${histories} histories, ${events} events, ${calls} calls: ${failures.size > 0 ? 'DIFFERENT' : 'equal'}`);
process.exitCode = failures.size > 0 ? 1 : 0;
