import { parseArgs } from 'node:util';
import { lastRelease } from '@ordermill/testbed';
import { allFaultKinds, type FaultKind, faultKinds } from './faults.js';
import { faultKinds as libraryFaultKinds, trialKinds } from './library/faults.js';
import { brokerOfSeed } from './library/scenario.js';
import { type BrokerPlan, brokerPlans } from './library/transports.js';

export const usage = `Places orders while processes, servers and connections fail. Then looks for lost and repeated effects.

Usage: npm run chaos -- [--orders N] [--minutes N] [--seed N] [--faults KIND,...] [--shared] [--json FILE]
       npm run chaos -- --library [--minutes N] [--seed N] [--broker NAME] [--release NAME] [--json FILE]

  --orders N         orders to place, evenly over the time (default 5000)
  --minutes N        length of the run, also fractions (default 3)
  --seed N           repeats the orders and faults of another run (default: a random number, which the report shows)
  --faults KIND,...  only these kinds of faults, or "none" (default: all)
  --shared           keep the whole shop in one database, with DATABASE_LAYOUT=shared
  --library          test @ordermill/eventing in services of its own, and not the shop
  --broker NAME      with --library: ${Object.keys(brokerPlans).join(', ')} (default: the seed chooses)
  --release NAME     with --library: run on the library of the last release, ${lastRelease}
  --json FILE        also write the result to FILE
  --help             show this

Kinds of faults:

${Object.entries(faultKinds)
  .map(([kind, { meaning }]) => `  ${kind.padEnd(15)}  ${meaning}`)
  .join('\n')}

Starts PostgreSQL, RabbitMQ, two replicas of each service, the operations API and the gateway on free ports, and stops them at the end.

With --library, a publisher and three instances of a service run on all database clients. Their handlers throw, hang, write late and change
their role, and deploys change their consumers. Sagas get their answers in any order, and timers set their own key while others replace
or cancel it. The first run installs Prisma. These faults hit one instance or all:

${Object.entries(libraryFaultKinds)
  .map(([kind, meaning]) => `  ${kind.padEnd(15)}  ${meaning}`)
  .join('\n')}

These trials run without other faults, if the run is long enough:

${Object.entries(trialKinds)
  .map(([kind, meaning]) => `  ${kind.padEnd(15)}  ${meaning}`)
  .join('\n')}

Brokers:

${Object.entries(brokerPlans)
  .map(([name, meaning]) => `  ${name.padEnd(15)}  ${meaning}`)
  .join('\n')}

Exits with 0 when every check has passed, otherwise with 1, and with 130 after Ctrl-C.`;

interface Range {
  readonly pattern: RegExp;
  readonly least: number;
  readonly most: number;
  readonly what: string;
}

const numberOf = (name: string, value: string, { pattern, least, most, what }: Range): number => {
  const number = Number(value);
  if (!pattern.test(value) || number < least || number > most)
    throw new Error(`--${name} must be ${what} from ${least} to ${most}, not "${value}"`);
  return number;
};

const isKind = (name: string): name is FaultKind => Object.hasOwn(faultKinds, name);

const kindsOf = (value = allFaultKinds.join()): readonly FaultKind[] =>
  (value === 'none' ? [] : value.split(',')).map((kind) => {
    if (isKind(kind)) return kind;
    throw new Error(`--faults must be "none" or some of ${allFaultKinds.join(', ')}, not "${kind}"`);
  });

const checkRelease = (release: string, library: boolean): void => {
  if (!library) throw new Error('--release needs --library');
  if (release !== lastRelease) throw new Error(`--release must be ${lastRelease}, not "${release}"`);
};

const isBrokerPlan = (name: string): name is BrokerPlan => Object.hasOwn(brokerPlans, name);

const brokerOf = (name: string | undefined, seed: number): BrokerPlan => {
  if (name === undefined) return brokerOfSeed(seed);
  if (!isBrokerPlan(name)) throw new Error(`--broker must be one of ${Object.keys(brokerPlans).join(', ')}, not "${name}"`);
  return name;
};

const whole = { pattern: /^\d+$/, what: 'a whole number' };
const decimal = { pattern: /^\d+(\.\d+)?$/, what: 'a number' };

/** Throws an error that names the wrong option. */
export const readOptions = (args: string[]) => {
  const { values } = parseArgs({
    args,
    options: {
      orders: { type: 'string' },
      minutes: { type: 'string', default: '3' },
      seed: { type: 'string', default: String(Math.floor(Math.random() * 1_000_000)) },
      faults: { type: 'string' },
      shared: { type: 'boolean', default: false },
      library: { type: 'boolean', default: false },
      broker: { type: 'string' },
      release: { type: 'string' },
      json: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  const { orders = '5000', minutes, faults, shared, library, release, json, help } = values;
  if (library && (values.orders ?? faults) !== undefined) throw new Error('--library takes neither --orders nor --faults');
  if (library && shared) throw new Error('--shared is for the shop, not for --library');
  if (release !== undefined) checkRelease(release, library);
  if (!library && values.broker !== undefined) throw new Error('--broker needs --library');
  const seed = numberOf('seed', values.seed, { ...whole, least: 0, most: 4_294_967_295 });
  const broker = brokerOf(values.broker, seed);
  const flags = [library ? `--library --broker ${broker}` : `--orders ${orders}`, `--minutes ${minutes} --seed ${seed}`];
  if (faults !== undefined) flags.push(`--faults ${faults}`);
  if (shared) flags.push('--shared');
  if (release !== undefined) flags.push(`--release ${release}`);
  return {
    library,
    broker,
    release,
    help,
    json,
    orders: numberOf('orders', orders, { ...whole, least: 1, most: 1_000_000 }),
    minutes: numberOf('minutes', minutes, { ...decimal, least: 0.1, most: 600 }),
    seed,
    kinds: kindsOf(faults),
    isShared: shared,
    command: `npm run chaos -- ${flags.join(' ')}`,
  };
};
