import { once } from 'node:events';
import { until } from '@ordermill/testbed';
import { TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { DatabaseUnavailable } from '../../src/core/database-client.js';
import { countOf, gate, Services, writeEffect } from '../support/services.js';

const kinds = ['job', 'job of a group', 'ordered job', 'timer', 'schedule'] as const;
type Kind = (typeof kinds)[number];
type Handler = (context: { attempt: number; signal: AbortSignal }) => Promise<unknown>;
/** What the proxy does with a renewal. */
type Fate = 'pass' | 'silence' | 'reset';

// A claim lasts nine seconds, so the cases of a test run at the same time.
describe('The renewal of a claim', () => {
  const closing: (() => Promise<unknown>)[] = [];
  afterEach(() => Promise.all(closing.splice(0).map((close) => close())));

  /** `fateOf` gets the number of each renewal, from 1. */
  const connect = async (test: Mocha.Context, fateOf: (renewal: number) => Fate, isAway = () => false) => {
    const services = await Services.create(test, 'on PostgreSQL');
    const seen = { renewals: 0 };
    const proxy = await TcpProxy.listen(Number(new URL(services.url).port), () => {
      let fate: Fate = 'pass';
      return {
        fromClient: (bytes) => {
          if (fate === 'pass' && bytes.includes('eventing.renew_')) fate = fateOf((seen.renewals += 1));
          if (fate === 'pass') return [bytes];
          // The server closes the connection when it gets this Terminate message.
          return fate === 'reset' ? [Buffer.from('X\0\0\0\u0004')] : [];
        },
      };
    });
    const pool = new pg.Pool({ connectionString: Object.assign(new URL(services.url), { port: proxy.port }).href, max: 5 });
    const database = fromPg(pool);
    // A statement without a name is sent with its text each time, so the proxy can recognize it.
    const eventing = services.open({
      database: {
        ...database,
        query: ({ text, values = [] }) => database.query({ text, values }),
        transaction: (...args) =>
          isAway() ? Promise.reject(new DatabaseUnavailable('as planned')) : database.transaction(...args),
      },
    });
    closing.push(async () => {
      proxy.cut();
      await services.close();
      await pool.end();
      await proxy.close();
    });
    return { services, eventing, seen };
  };

  const start = async (test: Mocha.Context, kind: Kind, fateOf: (renewal: number) => Fate, handle: Handler) => {
    const { services, eventing, seen } = await connect(test, fateOf);
    const consumer = eventing.consumer('slow', {
      transaction: false,
      ...(kind === 'job of a group' && { group: { by: 'subject', concurrency: 1 } }),
      ...(kind === 'ordered job' && { ordered: true }),
    });
    if (kind === 'schedule') consumer.cron('export', { pattern: '* * * * * *' }, (_, context) => handle(context));
    else consumer.on('thing.made', (_, context) => handle(context));
    await eventing.start();
    const timer = { type: 'thing.made', subject: 'a', data: {}, consumer: 'slow', key: 'a', inMs: 0 };
    if (kind === 'timer') await services.database.transaction((tx) => eventing.schedule(tx, timer));
    else if (kind !== 'schedule') await services.publish(eventing, ['a']);
    return { services, seen };
  };

  for (const fate of ['silence', 'reset'] as const)
    it(`keeps the claim of every kind of work after one ${fate}`, async function () {
      const run = async (kind: Kind) => {
        const signals: AbortSignal[] = [];
        const end = gate();
        const fateOf = (renewal: number) => (renewal === 1 ? fate : 'pass');
        const { seen } = await start(this, kind, fateOf, ({ signal }) => (signals.push(signal), end.opened));
        // By the fourth renewal, a claim that was not renewed has expired.
        await until(() => seen.renewals >= 4 || signals.some(({ aborted }) => aborted));
        const aborted = signals.map((signal) => signal.aborted);
        end.open();
        expect(aborted, kind).to.deep.equal([false]);
      };
      await Promise.all(kinds.map(run));
    });

  it('aborts the signal when the claim lapses, and repeats the attempt although the handler has returned', async function () {
    const run = async (kind: Kind) => {
      const calls: { attempt: number; signal: AbortSignal; overlaps: boolean }[] = [];
      const fateOf = () => (calls.length < 2 ? 'reset' : 'pass');
      const { services } = await start(this, kind, fateOf, async ({ attempt, signal }) => {
        calls.push({ attempt, signal, overlaps: calls[0]?.signal.aborted === false });
        if (calls.length === 1) await once(signal, 'abort');
      });
      await until(() => calls.length >= 2);
      expect(calls[1], kind).to.include({ attempt: 1, overlaps: false });
      expect(String(calls[0]?.signal.reason), kind).to.include('a claim could not be renewed');
      expect(await countOf(services, 'dead_letters'), kind).to.equal(0);
    };
    const runWithoutSignal = async () => {
      const { services, eventing } = await connect(this, () => 'reset');
      eventing.on('thing.made', async (event, tx) => {
        await services.errors.until((all) => all.some((error) => error.includes('a claim could not be renewed')));
        await writeEffect(event, tx);
      });
      await eventing.start();
      await services.publish(eventing, ['a']);
      await services.effects(1);
      await until(async () => (await countOf(services, 'jobs')) === 0);
      expect(await services.effects(), 'a handler that ignores its signal').to.deep.equal(['a']);
    };
    const runThroughOutage = async (readsSignal: boolean) => {
      const signals: (AbortSignal | undefined)[] = [];
      const hasLapsed = () => services.errors.all.some((error) => error.includes('a claim could not be renewed'));
      const isAway = (): boolean => signals.length > 0 && !hasLapsed();
      const { services, eventing } = await connect(this, () => (isAway() ? 'reset' : 'pass'), isAway);
      // Without a free slot, the instance does not claim the job again.
      eventing.consumer('pay', { transaction: false, concurrency: 1, prefetch: 1 }).on('thing.made', async (event, context) => {
        signals.push(readsSignal ? context.signal : undefined);
        await context.transaction((tx) => writeEffect(event, tx));
      });
      await eventing.start();
      await services.publish(eventing, ['a']);
      await services.effects(1);
      expect(signals, 'the calls of a handler that waits for its transaction').to.have.length(1);
    };
    await Promise.all([...kinds.map(run), runWithoutSignal(), runThroughOutage(false), runThroughOutage(true)]);
  });
});
