import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock } from '@ordermill/kernel';
import { expect } from 'chai';
import {
  Container,
  decorate,
  inject,
  LazyServiceIdentifier,
  multiInject,
  named,
  optional,
  postConstruct,
  tagged,
  unmanaged,
} from 'inversify';
import type { Wiring } from '../../src/index.js';
import { wireService } from '../../src/internal.js';

abstract class Port {
  abstract readonly dependency?: unknown;
}

class Stock {
  readonly count = 1;
}

class Unbound extends Stock {}

const stock = new Stock();
const advice = 'value(Port, container.get(Adapter))';

const start = (wire: (wiring: Wiring) => void) => {
  const warnings: string[] = [];
  const withStock = (wiring: Wiring): void => {
    wire(wiring);
    wiring.value(Stock, stock);
  };
  const warn = (message: string) => warnings.push(message);
  return { warnings, get: wireService({ wire: withStock }, {}, {} as PostgresUnitOfWork, {} as EventBus, { warn }) };
};

const dependencyOf = (adapter: new () => Port) => start(({ provide }) => provide(Port, adapter)).get(Port).dependency;

const newAdapter = () =>
  class Adapter {
    constructor(readonly dependency?: unknown) {}
  };

type Decorator = ParameterDecorator & PropertyDecorator;

const withProperty = (...decorators: Decorator[]) => {
  const adapter = newAdapter();
  for (const decorator of decorators) decorator(adapter.prototype, 'dependency');
  return adapter;
};

const withParameter = (...decorators: Decorator[]) => {
  const adapter = newAdapter();
  decorate(decorators, adapter, 0);
  return adapter;
};

describe("Inversify's decorators", () => {
  for (const [place, decorated] of Object.entries({ property: withProperty, parameter: withParameter })) {
    describe(`on a ${place}`, () => {
      it("get the service's instance, also in a subclass", () => {
        expect(dependencyOf(decorated(inject(Stock)))).to.equal(stock);
        expect(dependencyOf(class extends decorated(inject(Stock)) {})).to.equal(stock);
        expect(dependencyOf(decorated(inject(new LazyServiceIdentifier(() => Stock))))).to.equal(stock);
        expect(dependencyOf(decorated(multiInject(Stock)))).to.deep.equal([stock]);
      });

      it('may be optional', () => {
        expect(dependencyOf(decorated(inject(Stock), optional()))).to.equal(stock);
        expect(dependencyOf(decorated(inject(Unbound), optional()))).to.equal(undefined);
        expect(dependencyOf(decorated(multiInject(Unbound), optional()))).to.deep.equal([]);
      });

      const unmet = {
        'an unbound class': [inject(Unbound)],
        'a list of an unbound class': [multiInject(Unbound)],
        'a string': [inject('Logger')],
        'a symbol': [inject(Symbol('Stock'))],
        'a name': [inject(Stock), named('main')],
        'a tag': [inject(Stock), tagged('site', 'main')],
        'their own port': [inject(Port)],
      };
      for (const [what, decorators] of Object.entries(unmet)) {
        it(`warn at the start, and get nothing, if they ask for ${what}`, () => {
          const { get, warnings } = start(({ provide }) => provide(Port, decorated(...decorators)));
          expect(warnings).to.have.length(1);
          expect(warnings[0]).to.contain('Adapter cannot get').and.contain(advice);
          expect(get(Port).dependency).to.equal(undefined);
        });
      }

      it('yield to a listed token', () => {
        const adapter = decorated(inject('of the host'));
        const { get, warnings } = start(({ use }) => use(adapter, Stock));
        expect([get(adapter).dependency, warnings]).to.deep.equal([stock, []]);
      });

      it('yield to a subclass that supplies the dependency', () => {
        class Complete extends decorated(inject(Unbound)) {
          constructor() {
            super('own');
          }
        }
        expect(dependencyOf(Complete)).to.equal('own');
      });
    });
  }

  it('keep a default, with a warning', () => {
    class Adapter {
      constructor(readonly dependency: unknown = 'default') {}
    }
    decorate(inject(Stock), Adapter, 0);
    const { get, warnings } = start(({ provide }) => provide(Port, Adapter));
    expect(get(Port).dependency).to.equal('default');
    expect(warnings.join()).to.contain('keeps its default instead of @inject(Stock) for constructor parameter 1');
  });

  it('only warn of a constructor that fails without its dependency, until the class is used', () => {
    class Adapter {
      readonly dependency: number;
      constructor(unbound?: Unbound) {
        this.dependency = (unbound as Unbound).count;
      }
    }
    decorate(inject(Unbound), Adapter, 0);
    const { get, warnings } = start(({ provide }) => provide(Port, Adapter));
    expect(() => get(Port)).to.throw(TypeError);
    expect(warnings.join()).to.contain('Adapter could not be created');
    expect(warnings.join()).to.contain('cannot get @inject(Unbound) for constructor parameter 1');
  });

  it('warn if they form a cycle', () => {
    const other = withProperty(inject(Port));
    const wire = ({ use, provide }: Wiring): void => {
      provide(Port, withProperty(inject(other)));
      use(other);
    };
    expect(start(wire).warnings.join()).to.contain('does not depend on Port');
  });

  it('get a replaced Clock with its guard', () => {
    const { get } = start(({ provide, value }) => {
      provide(Port, withProperty(inject(Clock)));
      value(Clock, { now: () => new Date(Number.NaN) });
    });
    expect(() => (get(Port).dependency as Clock).now()).to.throw('must return a valid Date');
  });

  it('warn of @postConstruct, whether or not the class needs injection', () => {
    const adapter = withProperty(inject(Stock));
    postConstruct()(adapter.prototype, 'init', {});
    expect(start(({ provide }) => provide(Port, adapter)).warnings.join()).to.contain('@postConstruct');
    expect(start(({ provide }) => provide(Port, adapter, Stock)).warnings.join()).to.contain('@postConstruct');
  });

  it("only warn of an instance without its dependency, and not of the host's instance", () => {
    const Adapter = withProperty(inject('stock'));
    decorate(unmanaged(), Adapter, 0);
    const host = new Container({ autobind: true });
    host.bind('stock').toConstantValue(stock);
    expect(start(({ value }) => value(Port, new Adapter())).warnings.join()).to.contain(advice);
    expect(start(({ value }) => value(Port, host.get(Adapter))).warnings).to.deep.equal([]);
    expect(start(({ value }) => value(Port, Object.create(Adapter.prototype) as Port)).warnings).to.have.length(1);
  });

  it("accept the host's instance if the host injected an unset setting", () => {
    const Adapter = withProperty(inject('setting'));
    decorate(unmanaged(), Adapter, 0);
    const host = new Container({ autobind: true });
    host.bind('setting').toConstantValue(undefined);
    expect(start(({ value }) => value(Port, host.get(Adapter))).get(Port)).to.be.instanceOf(Adapter);
  });

  for (const [key, member] of Object.entries({ 'inversify:tagged_props': 'dependency', 'inversify:tagged': '0' })) {
    it(`are read from ${key} of Inversify 6`, () => {
      const adapter = newAdapter();
      const tags: object[] = [{ key: 'inject', value: Stock }];
      Reflect.defineMetadata(key, { [member]: tags }, adapter);
      expect(dependencyOf(adapter)).to.equal(stock);
      tags.push({ key: 'named', value: 'main' });
      expect(start(({ provide }) => provide(Port, adapter)).warnings.join()).to.contain(advice);
    });
  }
});
