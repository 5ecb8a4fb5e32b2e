import { setImmediate as turn } from 'node:timers/promises';
import { Clock, SystemClock } from '@ordermill/kernel';
import { expect } from 'chai';
import {
  ContainerModule,
  decorate,
  inject,
  injectable,
  LazyServiceIdentifier,
  multiInject,
  named,
  optional,
  postConstruct,
  preDestroy,
} from 'inversify';
import { ReplacedBindings, ServiceContainer, type Wiring } from '../../src/service/wiring.js';

abstract class Port {
  abstract readonly dependency?: unknown;
}

class Stock {
  readonly count = 1;
}

class Unbound extends Stock {}

const stock = new Stock();

const start = async (wire: (wiring: Wiring) => void) => {
  const container = new ServiceContainer('depot');
  container.wire((wiring) => {
    wire(wiring);
    wiring.value(Stock, stock);
  }, new SystemClock());
  await container.start();
  return container;
};

const failureOf = (wire: (wiring: Wiring) => void) => start(wire).then(() => 'started', String);

const dependencyOf = async (adapter: new () => Port, wire?: (wiring: Wiring) => void) => {
  const { get } = await start((wiring) => {
    wiring.provide(Port, adapter);
    wire?.(wiring);
  });
  return get(Port).dependency;
};

type Decorator = ParameterDecorator & PropertyDecorator;

const withProperty = (...decorators: Decorator[]) => {
  class Adapter {
    dependency?: unknown;
  }
  for (const decorator of decorators) decorator(Adapter.prototype, 'dependency');
  return Adapter;
};

const withParameter = (...decorators: Decorator[]) => {
  class Adapter {
    constructor(readonly dependency?: unknown) {}
  }
  decorate(decorators, Adapter, 0);
  return Adapter;
};

/** A class with a listed argument, whose lifecycle methods are asynchronous. */
const withLifecycle = (calls: string[]) => {
  class Connection {
    constructor(readonly dependency: Stock) {}

    async open() {
      await turn();
      calls.push('open');
    }

    async close() {
      await turn();
      calls.push('close');
    }
  }
  postConstruct()(Connection.prototype, 'open', {});
  preDestroy()(Connection.prototype, 'close', {});
  return Connection;
};

describe("Inversify's decorators", () => {
  for (const [place, decorated] of Object.entries({ property: withProperty, parameter: withParameter })) {
    describe(`on a ${place}`, () => {
      it("get the service's instance, also in a subclass", async () => {
        expect(await dependencyOf(decorated(inject(Stock)))).to.equal(stock);
        expect(await dependencyOf(class extends decorated(inject(Stock)) {})).to.equal(stock);
        expect(await dependencyOf(decorated(inject(new LazyServiceIdentifier(() => Stock))))).to.equal(stock);
      });

      it('get symbols, strings, named bindings and all bindings of a list', async () => {
        const symbol = Symbol('limit');
        const wire = ({ value, container }: Wiring) => {
          value(symbol, 3);
          value('url', 'amqp://broker');
          for (const name of ['post', 'courier']) container.bind('carriers').toConstantValue(name);
          for (const name of ['main', 'spare']) container.bind('depot').toConstantValue(name).whenNamed(name);
        };
        expect(await dependencyOf(decorated(inject(symbol)), wire)).to.equal(3);
        expect(await dependencyOf(decorated(inject('url')), wire)).to.equal('amqp://broker');
        expect(await dependencyOf(decorated(multiInject('carriers')), wire)).to.deep.equal(['post', 'courier']);
        expect(await dependencyOf(decorated(inject('depot'), named('spare')), wire)).to.equal('spare');
        expect((await start(wire)).get('depot', { name: 'main' })).to.equal('main');
      });

      it('may be optional', async () => {
        expect(await dependencyOf(decorated(inject(Stock), optional()))).to.equal(stock);
        expect(await dependencyOf(decorated(inject(Unbound), optional()))).to.equal(undefined);
      });

      it('stop the start if they ask for something that is not bound, or for their own port', async () => {
        expect(await failureOf(({ provide }) => provide(Port, decorated(inject(Unbound))))).to.match(
          /Port.* in depot.*No bindings found.*Unbound/s,
        );
        expect(await failureOf(({ provide }) => provide(Port, decorated(inject(Port))))).to.include('Circular dependency');
      });
    });
  }

  it('yield to a listed token, and leave the class as it was', async () => {
    const Adapter = withParameter(inject('of the host'));
    const listed = (await start(({ use }) => use(Adapter, Stock))).get(Adapter);
    expect(listed.dependency).to.equal(stock);
    expect(listed.constructor).to.equal(Adapter);
    expect(await dependencyOf(Adapter, ({ value }) => value('of the host', 7))).to.equal(7);
  });

  it('work on a property of a subclass whose base has a listed argument', async () => {
    class Base {
      constructor(readonly listed: Stock) {}
    }
    class Adapter extends Base {
      dependency?: unknown;
    }
    inject(Clock)(Adapter.prototype, 'dependency');
    const { get } = await start(({ use }) => use(Adapter, Stock));
    expect(get(Adapter)).to.deep.include({ listed: stock, dependency: get(Clock) });
  });

  it('work on a parameter after the listed ones, but not in a subclass that has parameters of its own', async () => {
    class Base {
      constructor(
        readonly listed: Stock,
        readonly dependency?: unknown,
      ) {}
    }
    decorate(inject(Clock), Base, 1);
    expect((await start(({ use }) => use(Base, Stock))).get(Base).dependency).to.be.instanceOf(SystemClock);
    class Adapter extends Base {
      constructor(listed: Stock, retries = 3) {
        super(listed, retries);
      }
    }
    expect((await start(({ use }) => use(Adapter, Stock))).get(Adapter).dependency).to.equal(3);
  });

  it('run every @preDestroy, also if one fails', async () => {
    class Broken {
      close() {
        throw new Error('closed already');
      }
    }
    preDestroy()(Broken.prototype, 'close', {});
    const calls: string[] = [];
    const container = await start(({ use }) => {
      use(Broken);
      use(withLifecycle(calls), Stock);
    });
    expect(await container.stop().then(() => 'stopped', String)).to.include('closed already');
    expect(calls).to.deep.equal(['open', 'close']);
  });

  it('are needed if no argument is listed', async () => {
    expect(await failureOf(({ provide }) => provide(Port, withLifecycle([])))).to.include(
      '"Connection" constructor requires at least 1',
    );
  });

  it('keep the scope of @injectable', async () => {
    const Adapter = withProperty(inject(Stock));
    injectable('Transient')(Adapter);
    const { get } = await start(({ use }) => use(Adapter));
    expect(get(Adapter)).not.to.equal(get(Adapter));
  });

  it('run @postConstruct before the start has ended, and @preDestroy at the stop', async () => {
    const calls: string[] = [];
    const container = await start(({ provide }) => provide(Port, withLifecycle(calls), Stock));
    expect(calls).to.deep.equal(['open']);
    expect(container.get(Port).dependency).to.equal(stock);
    await container.stop();
    expect(calls).to.deep.equal(['open', 'close']);
  });

  it('work in a ContainerModule', async () => {
    const calls: string[] = [];
    const Connection = withLifecycle(calls);
    decorate(inject(Stock), Connection, 0);
    const { get } = await start(({ container }) =>
      container.load(new ContainerModule(({ bind }) => void bind(Port).to(Connection))),
    );
    expect([get(Port).dependency, calls]).to.deep.equal([stock, ['open']]);
  });

  it('name the cause if @postConstruct fails', async () => {
    class Adapter {
      open() {
        return Promise.reject(new Error('the carrier refuses the key'));
      }
    }
    postConstruct()(Adapter.prototype, 'open', {});
    expect(await failureOf(({ use }) => use(Adapter))).to.include('the carrier refuses the key');
  });

  for (const key of ['inversify:tagged_props', 'inversify:tagged', 'post_construct'])
    it(`stop the start if they are from Inversify 6, as ${key} is`, async () => {
      const Adapter = withProperty();
      Reflect.defineMetadata(key, {}, Adapter);
      expect(await failureOf(({ use }) => use(Adapter))).to.include('Adapter has decorators of Inversify 6');
      expect(await failureOf(({ container }) => container.bind(Port).to(Adapter))).to.include('Inversify 6');
    });
});

describe('A binding', () => {
  it('counts as replaced, whether by the short way or by the container', async () => {
    const isReplaced = async (replace: (wiring: Wiring) => unknown) => (await start(replace)).get(ReplacedBindings).has(Clock);
    expect(await isReplaced(() => undefined)).to.equal(false);
    expect(await isReplaced(({ provide }) => provide(Clock, SystemClock))).to.equal(true);
    expect(await isReplaced(({ container }) => container.rebind(Clock).to(SystemClock))).to.equal(true);
  });

  it('stops the start if the container gets it beside the one that it should replace', async () => {
    const wire = ({ provide, container }: Wiring) => {
      provide(Port, withParameter(), Clock);
      container.bind(Clock).to(SystemClock);
    };
    expect(await failureOf(wire)).to.include('Ambiguous bindings');
  });
});
