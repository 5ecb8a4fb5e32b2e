import { Global, Inject, Injectable, Module } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type BatchContext, type CloudEvent, Eventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { once } from 'node:events';
import pg from 'pg';
import { Consumer, EventingHealthIndicator, EventingModule, Handle, Recurring } from '../src/index.js';
import { Lifecycle } from '../src/lifecycle.js';
import { Applications, eventingOf, failureOf, type Options } from './support.js';

describe('EventingModule', () => {
  const apps = new Applications();
  let steps: string[];
  beforeEach(() => void (steps = []));
  const untilStep = (step: string) =>
    until(
      () => steps,
      (all) => all.includes(step),
    );

  for (const isGlobal of [false, true])
    it(`starts after all modules, and stops before a ${isGlobal ? 'global' : 'local'} pool closes`, async () => {
      class Pool extends pg.Pool {
        async onModuleDestroy(): Promise<void> {
          steps.push('pool closes');
          await this.end();
        }
      }
      const pool = new Pool({ connectionString: await createEmptyDatabase() });
      const database = fromPg(pool);
      @Module({ providers: [{ provide: Pool, useValue: pool }], exports: [Pool] })
      class Database {}
      if (isGlobal) Global()(Database);

      @Injectable()
      class Worker {
        constructor(@Inject(Eventing) private readonly eventing: Eventing<pg.PoolClient>) {}

        async onApplicationBootstrap(): Promise<void> {
          await database.transaction((tx) => this.eventing.publish(tx, { type: 'app.started', subject: 'app', data: {} }));
          steps.push(`published while ready is ${(await this.eventing.status()).ready}`);
        }

        @Handle('app.started')
        async work(): Promise<void> {
          steps.push('handler begins');
          await untilStep('shutdown');
          await until(async () => !(await this.eventing.status()).ready);
          await pool.query('select');
          steps.push('handler ends');
        }

        onModuleDestroy(): void {
          steps.push('worker closes');
        }
      }
      const useFactory = (injected: Pool): Options => apps.options({ database: fromPg(injected), stopTimeoutMs: 600_000 });
      const eventing = EventingModule.forRootAsync({ imports: [Database], inject: [Pool], useFactory });
      const app = await apps.init({ imports: [Database, eventing], providers: [Worker] });
      await untilStep('handler begins');
      steps.push('shutdown');
      await app.close();
      expect(steps).to.deep.equal([
        'published while ready is false',
        'handler begins',
        'shutdown',
        'handler ends',
        'worker closes',
        'pool closes',
      ]);
      expect(apps.errors).to.deep.equal([]);
    });

  it('aborts a handler after stopTimeoutMs', async () => {
    class Endless {
      @Handle('order.sent')
      async work(_event: CloudEvent, _tx: unknown, { signal }: BatchContext): Promise<void> {
        steps.push('begins');
        await once(signal, 'abort');
      }
    }
    const app = await apps.start({ providers: [Endless] }, { stopTimeoutMs: 1 });
    await apps.publish(app, 'order.sent');
    await untilStep('begins');
    await app.close();
    expect(apps.errors.join()).to.contain('timed out after 1 ms');
  });

  it('fails the start of the application when the schema is not there', async () => {
    const pool = new pg.Pool({ connectionString: await createEmptyDatabase() });
    const failure = await failureOf(apps.start({}, { database: fromPg(pool), migrate: false }));
    await pool.end();
    expect(failure).to.contain('Run: npx @ordermill/eventing migrate');
  });

  // An HTTP application does not wait for its start before it shuts down, but a testing module does. So these tests call the hooks.
  const createLifecycle = async (options: Partial<Options>) => {
    const app = await Test.createTestingModule({ imports: [EventingModule.forRoot(apps.options(options))] }).compile();
    return { eventing: eventingOf(app), lifecycle: app.get(Lifecycle) };
  };

  it('ends a blocked migration when it is shut down, so that the pool can close', async () => {
    const connectionString = await createEmptyDatabase();
    const [pool, other] = [new pg.Pool({ connectionString }), new pg.Client({ connectionString })];
    const countWaiting = async () =>
      (await other.query('select from pg_locks where pg_backend_pid() = any(pg_blocking_pids(pid))')).rowCount;
    await other.connect();
    try {
      await other.query('begin; create schema eventing');
      const { lifecycle } = await createLifecycle({ database: fromPg(pool) });
      const failure = failureOf(lifecycle.onModuleInit());
      await until(countWaiting, (count) => count !== 0);
      await lifecycle.onModuleDestroy();
      await Promise.all([until(() => pool.totalCount === 0), pool.end()]);
      await until(countWaiting, (count) => count === 0);
      expect(await failure).to.contain('AbortError');
    } finally {
      await other.end();
    }
  });

  it('does not start after it was shut down', async () => {
    const { eventing, lifecycle } = await createLifecycle({});
    await lifecycle.onModuleInit();
    await lifecycle.onModuleDestroy();
    await lifecycle.onApplicationBootstrap();
    const { ready } = await eventing.status();
    await eventing.stop();
    expect(ready).to.equal(false);
  });

  it('refuses bad options, and a second import', async () => {
    for (const [name, value] of Object.entries({ consume: 'false', middleware: {}, stopTimeoutMs: -1, concurrency: 0 }))
      expect(await failureOf(apps.start({}, { [name]: value }))).to.contain(`${name}: must be`);
    const second = EventingModule.forRoot(apps.options());
    expect(await failureOf(apps.start({ imports: [second] }))).to.contain('forRootAsync once');
  });

  it('runs middleware in order, and logs the stack of a failed handler', async () => {
    class Failing {
      @Handle('order.sent')
      refuseOrder(): void {
        throw new PermanentError('no such order');
      }
    }
    const middleware: Options['middleware'] = ['outer', 'inner'].map((name) => (_, next) => {
      steps.push(name);
      return next();
    });
    await apps.handle(await apps.start({ providers: [Failing] }, { middleware, onError: undefined }), 'order.sent');
    expect(steps).to.deep.equal(['outer', 'inner']);
    expect(apps.logged.join()).to.match(/order\.sent .* failed.*no such order[^]*at Failing\.refuseOrder/);
  });

  it('with consume: false leaves all work to other processes, and reads sagas', async () => {
    @Consumer('mail')
    class Worker {
      readonly saga;

      constructor(
        @Inject(Eventing) eventing: Eventing<pg.PoolClient>,
        @Inject('role') private readonly role: string,
      ) {
        eventing.on('user.created', () => this.work());
        this.saga = eventing.saga('signup', { steps: ['waiting'] }).start('user.created', (_, begin) => begin('waiting', {}));
      }

      @Handle('user.created')
      @Recurring('yearly', { pattern: '0 0 29 2 *' })
      work(): void {
        steps.push(this.role);
      }
    }
    const start = (role: string, consume: boolean) =>
      apps.start({ providers: [Worker, { provide: 'role', useValue: role }] }, { broker: 'postgres', consume });
    await (await start('worker', true)).close();

    const web = await start('web', false);
    await apps.handle(web, 'user.created');
    expect(steps).to.deep.equal([]);
    expect(await web.get(Worker).saga.get('A-1')).to.equal(undefined);

    await eventingOf(await start('worker', true)).idle();
    expect(steps).to.deep.equal(['worker', 'worker']);
    expect(await web.get(Worker).saga.get('A-1')).to.include({ step: 'waiting' });
  });

  it('is healthy until it stops, also with a paused consumer', async () => {
    @Consumer('mail')
    class Mail {
      @Handle('order.sent')
      send(): void {}
    }
    const app = await apps.start({ providers: [Mail] });
    const indicator = app.get(EventingHealthIndicator);
    await eventingOf(app).pause('mail');
    expect((await indicator.isHealthy('events')).events).to.deep.include({ status: 'up', paused: ['mail'], problems: [] });
    await app.close();
    expect((await indicator.isHealthy('events')).events.status).to.equal('down');
  });
});
