import { randomUUID } from 'node:crypto';
import { Database, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Signal } from '@ordermill/eventing/internal';
import { Arrivals, createEmptyDatabase } from '@ordermill/testbed/eventing';
import { startPgbouncer, until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { createLogger, defineTypeOrmService, startServices, TypeOrmUnitOfWork } from '../../src/index.js';
import { bareService } from '../support/host.js';
import { basics } from '../support/orders.js';

type Replica = Awaited<ReturnType<typeof startServices>>;
type Module = Parameters<typeof startServices>[0]['services'][number]['module'];

const orderModule = bareService('order');
const stock = defineTypeOrmService({ name: 'stock', adapters: () => undefined });

/** How each kind of service commits an event and runs a statement. */
const orders = {
  module: orderModule,
  type: 'order.created',
  commit: (replica: Replica) => {
    const unitOfWork = replica.get(orderModule, PostgresUnitOfWork);
    const id = randomUUID();
    const data = { ...basics, description: '', paymentMode: 'auto', discount: '0.00', items: [] };
    return unitOfWork.run(async (transaction) => {
      const stream = await unitOfWork.stream(transaction, `order-${id}`);
      unitOfWork.append(transaction, stream, id, [{ type: 'order.created', time: new Date().toISOString(), actor: 'ann', data }]);
    });
  },
  query: (replica: Replica, text: string) => replica.get(orderModule, Database).query({ text }),
};
const added = {
  module: stock,
  type: 'stock.counted',
  commit: (replica: Replica) => {
    const unitOfWork = replica.get(stock, TypeOrmUnitOfWork);
    return unitOfWork.run(() => unitOfWork.publish({ type: 'stock.counted', subject: randomUUID(), data: {} }));
  },
  query: (replica: Replica, text: string): Promise<unknown> => replica.get(stock, TypeOrmUnitOfWork).manager.query(text),
};

describe('Two replicas of a service', () => {
  const stops: (() => Promise<void>)[] = [];
  afterEach(async () => {
    sinon.restore();
    for (const stop of stops.splice(0).toReversed()) await stop();
  });

  const start = async (module: Module, database: string, env = {}, log = createLogger('silent')) => {
    const replica = await startServices({ services: [{ module, database }], authenticate: () => undefined, env, log });
    stops.push(() => replica.stop());
    return replica;
  };

  const startPooler = async (database: string, mode: 'session' | 'transaction') => {
    const pooler = await startPgbouncer(database, mode);
    stops.push(pooler.stop);
    return pooler.url;
  };

  /** From now on, a relay reads its log only when it is woken. Returns the relays that have waited for that. */
  const turnOffPolls = () => {
    const waiting = new Arrivals<Signal>();
    const wait = sinon.stub(Signal.prototype, 'wait');
    wait.callsFake(function (this: Signal, ms: number) {
      if (this.constructor.name !== 'LogSignal') return wait.wrappedMethod.call(this, ms);
      waiting.add(this);
      return wait.wrappedMethod.call(this, 3_600_000);
    });
    return waiting;
  };

  const expectWakeup = async (kind: typeof orders | typeof added, database: string, env = {}) => {
    const heard = new Arrivals<string>();
    const listener = defineTypeOrmService({
      name: 'listener',
      adapters: (_get, eventing) => void eventing.on(kind.type, ({ type }) => heard.add(type)),
    });
    const waiting = turnOffPolls();
    await start(listener, await createEmptyDatabase());
    const leader = await start(kind.module, database, env);
    await waiting.until((signals) => new Set(signals).size === 2);
    // The leader renews its lease when it polls. Without a trigger that extends the lease, the other replica would take over.
    await kind.query(
      leader,
      `create function public.extend() returns trigger language plpgsql as
         $$ begin new.leader_until = now() + interval '1 hour'; return new; end $$`,
    );
    await kind.query(
      leader,
      `create trigger extend before update on eventing.relays for each row when (new.leader is not null) execute function public.extend()`,
    );
    await kind.query(leader, 'update eventing.relays set leader = leader');
    const follower = await start(kind.module, database, env);

    // A wake-up is lost if the leader does not listen yet.
    const commitUnlessHeard = async (): Promise<boolean> => {
      if (heard.all.length === 0) await kind.commit(follower);
      return heard.all.length > 0;
    };
    await until(commitUnlessHeard, { pauseMs: 50 });
    expect(heard.all[0]).to.equal(kind.type);
  };

  it('publish an order that was placed on the one that does not lead, without a poll', async () => {
    await expectWakeup(orders, await createEmptyDatabase());
  });

  it('do so behind PgBouncer in session mode', async () => {
    await expectWakeup(orders, await startPooler(await createEmptyDatabase(), 'session'));
  });

  it('do so behind PgBouncer in transaction mode with DATABASE_LISTEN_URL, also in an added service', async () => {
    const database = await createEmptyDatabase();
    const env = { DATABASE_LISTEN_URL: new URL('/postgres', database).href };
    await expectWakeup(added, await startPooler(database, 'transaction'), env);
  });

  it('name that setting if they cannot be woken, unless it is off', async () => {
    const pooled = await startPooler(await createEmptyDatabase(), 'transaction');
    const [silent, log] = [createLogger('silent'), createLogger('silent')];
    const warnings = new Arrivals<string>();
    for (const [name, each] of Object.entries({ off: silent, unset: log })) {
      sinon.stub(each, 'child').returnsThis();
      sinon.stub(each, 'warn').callsFake((...parts: unknown[]) => warnings.add(`${name} ${JSON.stringify(parts)}`));
    }
    await start(stock, pooled, { DATABASE_LISTEN_URL: 'off' }, silent);
    await start(stock, pooled, {}, log);
    await warnings.until((all) => all.length > 0);
    expect(warnings.all.join()).to.match(/^unset .*pooler in transaction mode.*DATABASE_LISTEN_URL/);
  });

  it('refuse a DATABASE_LISTEN_URL that is not the URL of a server', async () => {
    const starting = start(orderModule, await createEmptyDatabase(), { DATABASE_LISTEN_URL: 'localhost:5432' });
    expect(await starting.catch(String)).to.include('DATABASE_LISTEN_URL: must be the URL of a PostgreSQL server');
  });
});
