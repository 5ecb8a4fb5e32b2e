import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import fc from 'fast-check';
import { countOf, Services, transports } from '../../support/services.js';
import { column, declareSignup, never, published, send } from './signup.js';

type World = ReturnType<Services['open']>;

/** What a saga gets. A name is sent with one id, so a name that repeats is a second delivery. */
const names = ['signup.requested', 'signup.requested 2', 'seat.reserved', 'card.charged', 'card.declined'];
const typeOf = (name: string): string => name.replace(/ \d$/, '');

const history = fc.record({
  sent: fc
    .tuple(fc.subarray(names.slice(1)), fc.subarray(names))
    .map(([others, twice]) => ['signup.requested', ...others, ...twice])
    .chain((all) => fc.shuffledSubarray(all, { minLength: all.length })),
  deadlineMs: fc.constantFrom(0, 10, 50, 200, never, never),
});
type History = typeof history extends fc.Arbitrary<infer Value> ? Value : never;

/** The rules of the sign-up: for a step and a handler, the next step and what is published. */
const rules: Readonly<Record<string, readonly [string, ...string[]]>> = {
  'none start': ['reserving', 'seat.reserve'],
  'reserving reserved': ['charging', 'card.charge'],
  'reserving deadline': ['failed'],
  'charging charged': ['done', 'account.activate'],
  'charging declined': ['failed', 'seat.release'],
  'charging deadline': ['failed', 'seat.release'],
  'failed late-reserved': ['failed', 'seat.release'],
  'failed late-charged': ['failed', 'card.refund'],
};

const sendAll = async (
  services: Services,
  world: World,
  histories: readonly History[],
): Promise<ReadonlyMap<string, History>> => {
  const bySubject = new Map(histories.map((one) => [randomUUID(), one]));
  await Promise.all(
    [...bySubject].map(async ([subject, { sent, deadlineMs }]) => {
      for (const name of sent)
        await send(services, world, typeOf(name), { subject, eventId: `${subject} ${name}`, data: { ms: deadlineMs } });
    }),
  );
  return bySubject;
};

const check = async (services: Services, histories: ReadonlyMap<string, History>): Promise<void> => {
  // One statement, so that no step commits between the two questions.
  const isSettled = `select (select count(*) from eventing.inbox where source = '/world' and left(id, 36) = any ($1)) = $2
    and not exists (select from eventing.jobs where due < now() + interval '30 minutes')`;
  const events = [...histories.values()].reduce((sum, { sent }) => sum + new Set(sent).size, 0);
  await until(async () => {
    expect(await column(services, 'select error from eventing.dead_letters')).to.deep.equal([]);
    return (await column<boolean>(services, isSettled, [...histories.keys()], events))[0] === true;
  });
  for (const [subject, { sent, deadlineMs }] of histories) {
    const calls = await column(
      services,
      'select substr(text, 38) from effect where starts_with(text, $1) order by position',
      subject,
    );
    const story = `${sent.join()} within ${deadlineMs}: ${calls.join()}`;
    let step = 'none';
    const expected = calls.flatMap((call) => {
      const [next = '', ...types] = rules[`${step} ${call}`] ?? [];
      expect(next, story).not.to.equal('');
      step = next;
      return types;
    });
    expect(await published(services, subject), story).to.deep.equal(expected);
    expect(await column(services, 'select step from eventing.sagas where subject = $1', subject), story).to.deep.equal([step]);
    const count = (name: string): number => calls.filter((call) => call.endsWith(name)).length;
    const has = (type: string): boolean => sent.includes(type);
    // No answer is lost, and none counts twice. Money is taken or refunded, unless its answer still waits.
    expect(count('reserved'), story).to.equal(Number(has('seat.reserved')));
    expect(count('charged'), story).to.equal(Number(has('card.charged') && step !== 'reserving'));
    const mustEnd = deadlineMs !== never || (has('seat.reserved') && (has('card.charged') || has('card.declined')));
    expect(step === 'done' || step === 'failed', story).to.equal(mustEnd);
    if (deadlineMs === never) expect(count('deadline'), story).to.equal(0);
    const waiting = await column(services, 'select type from eventing.saga_events where subject = $1', subject);
    expect(waiting, story).to.have.members(step === 'reserving' ? ['card.charged', 'card.declined'].filter(has) : []);
  }
};

describe('a saga with answers in any order, twice, and racing its deadline', () => {
  let services: Services;
  afterEach(() => services.close());

  const startInstances = async (): Promise<void> => {
    const instances = [services.open({ reportUnrouted: false }), services.open({ reportUnrouted: false })];
    // A deadlock or any other failure is a dead letter at once.
    for (const instance of instances) declareSignup(instance, { retry: { attempts: 1, delays: [] } });
    for (const instance of instances) await instance.start();
  };

  for (const [seed, transport] of transports.entries())
    it(`takes each step and each compensation once, on two instances ${transport}`, async function () {
      services = await Services.create(this, transport);
      await startInstances();
      const world = services.open({ service: 'world' });
      await world.start();
      const property = fc.asyncProperty(fc.array(history, { minLength: 20, maxLength: 20 }), async (histories) =>
        check(services, await sendAll(services, world, histories)),
      );
      await fc.assert(property, { seed, numRuns: 2, endOnFailure: true });
      expect(await services.deadLetters('shop.signup', 0)).to.deep.equal([]);
    });

  it('does so when its process is killed', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const subscribers = { 'shop.signup': [...new Set(names.map(typeOf))] };
    const world = services.open({ service: 'world', subscribers });
    await world.start();
    const histories = await sendAll(services, world, fc.sample(history, { seed: 9, numRuns: 40 }));
    for (const calls of [12, 15]) {
      const program = fileURLToPath(new URL('signup-program.js', import.meta.url));
      const env = { DATABASE_URL: services.url, NAMESPACE: services.namespace, CALLS: `${calls}` };
      const [, signal] = (await once(spawn(process.execPath, [program], { env, stdio: 'inherit' }), 'exit')) as unknown[];
      expect(signal).to.equal('SIGKILL');
    }
    expect(await countOf(services, 'sagas')).to.be.above(0);
    await startInstances();
    await check(services, histories);
  });
});
