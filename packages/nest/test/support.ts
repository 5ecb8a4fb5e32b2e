import { randomUUID } from 'node:crypto';
import type { ModuleMetadata } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { type DatabaseClient, Eventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import pg from 'pg';
import { EventingModule, type EventingModuleOptions } from '../src/index.js';

export type Options = EventingModuleOptions<pg.PoolClient, undefined>;

/** Applications for the tests of one suite. Each test has its own service and namespace in one database. */
export class Applications {
  /** What `onError` got. */
  errors: unknown[] = [];
  /** What Nest's logger got. */
  logged: string[] = [];
  private name = '';
  private pool!: pg.Pool;
  private readonly open: TestingModule[] = [];

  constructor() {
    before(async () => {
      this.pool = new pg.Pool({ connectionString: await createEmptyDatabase() });
    });
    beforeEach(() => {
      [this.name, this.errors, this.logged] = [`s${randomUUID().slice(0, 8)}`, [], []];
    });
    // Nest 11 rejects `close` after a failed start.
    afterEach(() => Promise.allSettled(this.open.splice(0).map((app) => app.close())));
    after(() => this.pool.end());
  }

  get database(): DatabaseClient<pg.PoolClient> {
    return fromPg(this.pool);
  }

  options(options: Partial<Options> = {}): Options {
    const { name, database, errors } = this;
    return { service: name, namespace: name, database, onError: (error) => void errors.push(error), ...options };
  }

  start(metadata: ModuleMetadata, options?: Partial<Options>): Promise<TestingModule> {
    return this.init({ ...metadata, imports: [EventingModule.forRoot(this.options(options)), ...(metadata.imports ?? [])] });
  }

  async init(metadata: ModuleMetadata): Promise<TestingModule> {
    const log = (...parts: unknown[]): void => void this.logged.push(parts.join(' '));
    const app = await Test.createTestingModule(metadata)
      .setLogger({ log: () => undefined, warn: log, error: log })
      .compile();
    this.open.push(app);
    return app.init();
  }

  /** Publishes one event of each type. */
  async publish(app: TestingModule, ...types: string[]): Promise<void> {
    const events = types.map((type) => ({ type, subject: 'A-1', data: {} }));
    await this.database.transaction((tx) => eventingOf(app).publish(tx, events));
  }

  /** Publishes, and waits until the events are handled. */
  async handle(app: TestingModule, ...types: string[]): Promise<void> {
    await this.publish(app, ...types);
    await eventingOf(app).idle();
  }
}

export const eventingOf = (app: TestingModule): Eventing<pg.PoolClient> => app.get<Eventing<pg.PoolClient>>(Eventing);

export const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no failure',
    (error: unknown) => String(error),
  );
