import { Controller, Inject, Injectable, Module, type ModuleMetadata, Scope, UseGuards } from '@nestjs/common';
import { APP_GUARD, APP_INTERCEPTOR, REQUEST } from '@nestjs/core';
import type { CloudEvent, ContextWithoutTransaction, HandlerContext } from '@ordermill/eventing';
import { expect } from 'chai';
import type pg from 'pg';
import { Consumer, Handle, HandleBatch, Recurring } from '../src/index.js';
import { Applications, eventingOf, failureOf } from './support.js';

describe('Decorated methods', () => {
  const apps = new Applications();
  let calls: string[];
  beforeEach(() => void (calls = []));

  @Injectable()
  class Invoices {
    private readonly label = this.constructor.name;

    @Handle('order.sent')
    create({ type }: CloudEvent): void {
      calls.push(`${this.label} ${type}`);
    }
  }

  it('run once, however many tokens and modules provide their class', async () => {
    @Module({ providers: [Invoices] })
    class Other {}
    const providers = [
      { provide: 'alias', useExisting: Invoices },
      Invoices,
      { provide: 'factory', inject: [Invoices], useFactory: (invoices: Invoices) => invoices },
      { provide: 'class', useClass: Invoices },
      ...[null, 1, 'text', Object.create(null) as unknown, Invoices].map((useValue, index) => ({
        provide: `${index}`,
        useValue,
      })),
    ];
    await apps.handle(await apps.start({ imports: [Other], providers }), 'order.sent');
    expect(calls).to.deep.equal(['Invoices order.sent']);
    expect(apps.logged).to.deep.equal([]);
  });

  it('run on the first value of their class, with a warning for another one', async () => {
    const useValue = new Invoices();
    const providers = [
      { provide: 'first', useValue },
      { provide: 'same', useValue },
      { provide: 'second', useFactory: () => new Invoices() },
    ];
    await apps.handle(await apps.start({ providers }), 'order.sent');
    expect(calls).to.deep.equal(['Invoices order.sent']);
    expect(apps.logged).to.have.length(1);
    expect(apps.logged[0]).to.contain('Invoices run on its first instance, not on the one provided as second');
  });

  it('are inherited, also by an override without decorators', async () => {
    class Plain extends Invoices {}
    class Override extends Invoices {
      override create(): void {
        calls.push('override');
      }
    }
    class Changed extends Invoices {
      @Handle('order.paid')
      override create(event: CloudEvent): void {
        super.create(event);
      }
    }
    await apps.handle(await apps.start({ providers: [Plain, Override, Changed] }), 'order.sent', 'order.paid');
    expect(calls).to.have.members(['Plain order.sent', 'override', 'Changed order.paid']);
  });

  it('run in controllers, without guards and interceptors', async () => {
    const enhancer = { canActivate: () => !calls.push('guard'), intercept: () => calls.push('interceptor') };
    @Controller()
    @UseGuards(enhancer)
    class Routes extends Invoices {}
    const providers = [APP_GUARD, APP_INTERCEPTOR].map((provide) => ({ provide, useValue: enhancer }));
    await apps.handle(await apps.start({ controllers: [Routes], providers }), 'order.sent');
    expect(calls).to.deep.equal(['Routes order.sent']);
  });

  it('run once for overlapping patterns, inside decorators that replace them', async () => {
    const Wrapped = (): MethodDecorator => (_target, _method, descriptor: PropertyDescriptor) => {
      const inner = descriptor.value as (event: CloudEvent) => void;
      return { value: (event: CloudEvent) => inner({ ...event, type: `(${event.type})` }) } as PropertyDescriptor;
    };
    class Audit {
      @Wrapped()
      @Handle('order.*')
      @Wrapped()
      @Handle('order.created')
      @Handle('*.created')
      @Handle('*.created')
      note({ type }: CloudEvent): void {
        calls.push(type);
      }
    }
    await apps.handle(await apps.start({ providers: [Audit] }), 'order.created', 'order.sent', 'user.created');
    expect(calls).to.have.members(['((order.created))', '((order.sent))', '((user.created))']);
  });

  it('run once for overlapping patterns that match only the routing key', async () => {
    @Consumer('audit', { decode: ({ routingKey }) => ({ id: routingKey, type: 'Legacy', data: {} }) })
    class Audit {
      @Handle('order.*')
      @Handle('*.created')
      note({ id }: CloudEvent): void {
        calls.push(id);
      }
    }
    await apps.handle(await apps.start({ providers: [Audit] }), 'order.created', 'user.created');
    expect(calls).to.have.members(['order.created', 'user.created']);
  });

  it('share a consumer and its options by name, and are retried alone without a transaction', async () => {
    @Consumer('mail')
    class Receipts {
      @Handle('order.*')
      @Handle('order.sent')
      async send(_: CloudEvent, { transaction }: ContextWithoutTransaction<pg.PoolClient>): Promise<void> {
        await transaction(() => calls.push('receipt'));
      }
    }
    @Consumer('mail', { transaction: false })
    class Notices {
      @Handle('order.sent')
      send(_: CloudEvent, { attempt }: HandlerContext): void {
        calls.push(`notice ${attempt}`);
        if (attempt === 1) throw new Error('The first attempt fails');
      }
    }
    await apps.handle(await apps.start({ providers: [Receipts, Notices] }), 'order.sent');
    expect(calls).to.deep.equal(['receipt', 'notice 1', 'notice 2']);
  });

  it('get each event of a batch once', async () => {
    @Consumer('search')
    class Search {
      @HandleBatch('order.created')
      @HandleBatch('order.*')
      index(events: CloudEvent[]): void {
        calls.push(...events.map(({ type }) => type));
      }
    }
    await apps.handle(await apps.start({ providers: [Search] }), 'order.created', 'order.sent', 'order.created');
    expect(calls).to.have.members(['order.created', 'order.sent', 'order.created']);
  });

  it('run at the times of each schedule, beside their events', async () => {
    class Reports {
      @Recurring('early', { pattern: '0 2 * * *' })
      @Recurring('late', { pattern: '0 3 * * *' })
      @Handle('report.requested')
      write({ type }: CloudEvent): void {
        calls.push(type);
      }
    }
    const app = await apps.start({ providers: [Reports] });
    await apps.handle(app, 'report.requested');
    await eventingOf(app).advance(86_400_000);
    // A schedule can come twice, if its time passes during the test.
    expect([...new Set(calls)]).to.have.members(['report.requested', 'early', 'late']);
  });

  describe('are refused at the start', () => {
    const refuses = (what: string, metadata: ModuleMetadata, message: string): void =>
      void it(what, async () => expect(await failureOf(apps.start(metadata))).to.contain(message));

    @Injectable({ scope: Scope.REQUEST })
    class Scoped extends Invoices {}
    refuses('in a request-scoped provider', { providers: [Scoped] }, 'Scoped has handlers, but is request-scoped.');

    const factory = { provide: Invoices, scope: Scope.REQUEST, useFactory: () => new Invoices() };
    refuses('in a request-scoped factory', { providers: [factory] }, 'Invoices has handlers, but is request-scoped.');

    const transient = { provide: 'port', scope: Scope.TRANSIENT, useClass: Invoices };
    refuses('in a transient provider', { providers: [transient] }, 'Invoices has handlers, but is transient');

    class User {
      constructor(@Inject(REQUEST) readonly request: unknown) {}
    }
    class Dependent extends Invoices {
      constructor(@Inject(User) readonly user: User) {
        super();
      }
    }
    refuses(
      'with a dependency that needs the request',
      { providers: [User, Dependent] },
      'Dependent has handlers, but is request-scoped through User',
    );

    @Controller()
    class Routes extends Invoices {}
    refuses(
      'in a controller with a request-scoped guard',
      { controllers: [Routes], providers: [{ provide: APP_GUARD, scope: Scope.REQUEST, useClass: User }] },
      'Routes has handlers, but is request-scoped through User',
    );

    @Consumer('mail', { concurrency: 1 })
    class Slow extends Invoices {}
    @Consumer('mail', { concurrency: 2 })
    class Fast extends Invoices {}
    refuses('with different options', { providers: [Slow, Fast] }, 'Slow and Fast give the consumer "mail" different options');

    @Consumer('mail', { concurrency: 0 })
    class Stuck extends Invoices {}
    refuses('with a bad option', { providers: [Stuck] }, 'Stuck: concurrency: must be');

    class Nightly {
      @Recurring('nightly', { pattern: 'at night' })
      run(): void {}
    }
    refuses('with a bad pattern', { providers: [Nightly] }, 'Nightly.run: pattern');

    class Batches {
      @HandleBatch('order.sent')
      index(): void {}
    }
    refuses('for batches without a consumer', { providers: [Batches] }, 'Batches.index: @HandleBatch needs @Consumer');

    class Mixed {
      @HandleBatch('order.sent')
      @Handle('order.paid')
      index(): void {}
    }
    refuses('for batches and single events', { providers: [Mixed] }, 'Mixed.index: a method with @HandleBatch receives batches');
  });

  it('cannot be static', () => {
    expect(() => Handle('order.sent')(Invoices, 'create', {})).to.throw(
      'Invoices: a handler must be a method that is not static',
    );
  });
});
