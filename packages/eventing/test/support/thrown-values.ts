import { parse } from 'node:querystring';
import { inspect } from 'node:util';
import fc from 'fast-check';

const fail = (): never => {
  throw new Error('thrown by a look at the value');
};

const keys = ['name', 'message', 'stack', 'code', 'cause', 'errors', 'meta', 'permanent', 'then', 'toString', 'constructor'];
const symbols = [Symbol.toPrimitive, Symbol.toStringTag, inspect.custom];
const traps = ['get', 'has', 'getPrototypeOf', 'ownKeys', 'getOwnPropertyDescriptor'];

const makeRevokedProxy = () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
};

const makeCycle = () => {
  const first = new Error('first');
  return Object.assign(first, { cause: new Error('second', { cause: first }) });
};

const target = fc.constantFrom<() => object>(
  () => new Error('declined'),
  () => ({ status: 502 }),
  () => parse('result=failure'),
);

/** Functions that make a value which a careless handler can throw. A value itself could break the code that draws or awaits it. */
export const thrownValues = fc.letrec<{ any: () => unknown }>((tie) => ({
  any: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom<() => unknown>(
      () => undefined,
      () => null,
      () => Symbol('declined'),
      () => 7n,
      () => 'NUL \0 and half a pair \ud800',
      () => parse('result=failure'),
      () => new Promise(() => undefined),
      makeRevokedProxy,
      makeCycle,
    ),
    fc.tuple(target, fc.constantFrom<PropertyKey>(...keys, ...symbols)).map(
      ([make, key]) =>
        () =>
          Object.defineProperty(make(), key, { get: fail, enumerable: true }),
    ),
    fc.tuple(target, fc.constantFrom(...traps)).map(
      ([make, trap]) =>
        () =>
          new Proxy(make(), { [trap]: fail }),
    ),
    fc.tuple(target, fc.constantFrom(...keys), tie('any')).map(
      ([make, key, makeInner]) =>
        () =>
          Object.defineProperty(make(), key, { value: makeInner(), enumerable: true }),
    ),
    tie('any').map((makeInner) => () => new AggregateError([makeInner()], '', { cause: makeInner() })),
  ),
})).any;
