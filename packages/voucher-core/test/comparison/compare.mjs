// Runs seeded histories through a built release and through this package: node compare.mjs RELEASE_FOLDER
import { deepStrictEqual } from 'node:assert/strict';
import { resolve } from 'node:path';
import { register } from 'prom-client';

const released = await import(resolve(process.argv[2], 'packages/voucher-core/dist/src/index.js'));
register.clear(); // Both copies register the same metrics.
const current = await import(process.argv[3] ?? '../../dist/src/index.js');

const pickerOf = (seed) => {
  let state = Math.imul(seed, 2654435761);
  return (...choices) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return choices[Math.floor((state / 2 ** 32) * choices.length)];
  };
};
const day = 86_400_000;
const settings = { threshold: '100.00', value: '5.00', currency: 'EUR', timeToLive: day };
const low = { ...settings, threshold: '50', value: '12' };
const high = { ...settings, threshold: '150.00' };
const faults = [{ currency: 'euro' }, { threshold: 1 }, { value: 5 }, { value: '0' }, { value: '1.001' }, { timeToLive: 0 }];
const ids = [1, 2, 3].map((number) => `00000000-0000-4000-8000-00000000000${number}`);
const orderOf = (pick) => ({
  userId: pick('ada', 'ada', 'ada', 'ada', 'ada', 'eve'),
  amount: pick('4.00', '80.00', '100.00', '103.00', '200.00', '200.00'),
  kept: pick('0.00', '50.00', '100.00', '100.01', '160.00'),
  discount: pick('0.00', '3.00'),
  currency: pick('EUR', 'EUR', 'EUR', 'EUR', 'EUR', 'USD'),
  noGoodsLeft: pick(true, false),
});

const runDomain = ({ decide, evolve }, pick) => {
  const log = [];
  let state;
  for (let step = 10; step < 24; step++) {
    const type = pick(
      'issue',
      'issue',
      'unlock',
      'unlock-under-any-rule',
      'reduce',
      'reserve',
      'reserve',
      'return',
      'revoke',
      'expire',
    );
    const command = { type, at: `2026-01-${step}T00:00:00.000Z`, order: orderOf(pick), rule: pick(settings, low), code: 'A' };
    const events = decide({ ...command, redeemingOrderId: pick('a', 'a', 'b'), reason: pick(undefined, 'why') }, state);
    for (const event of events) {
      log.push([undefined, 'unlocked', 'withheld'].map((other) => evolve(other, event, 'id')));
      state = evolve(state, event, 'id');
    }
    log.push(events, state);
  }
  return log;
};

/** The whole module on a unit of work in memory, which logs every read, event, timer and row. */
const runModule = async ({ voucherModule }, pick) => {
  const log = [];
  const streams = new Map();
  const rows = new Map();
  const known = new Set();
  let now = Date.parse('2026-01-01');
  let drawn = 1000;
  const putRow = (_view, id, row) => {
    rows.set(row.code, row);
    log.push(['row', id, row]);
  };
  const fakes = {
    Database: {},
    Warnings: console,
    ReplacedBindings: new Set(),
    Clock: { now: () => new Date(now) },
    IdGenerator: { next: () => `id-${drawn++}` },
    VoucherCodes: { next: () => (++drawn % 9 === 0 ? pick('', 7) : `aaaabbbb${drawn}`) },
    VoucherQueries: { findByCode: async (code) => (log.push(['find', code]), rows.get(code)) },
    KnownOrders: { add: async (id) => (log.push(['known', id]), known.add(id)), has: async (id) => known.has(id) },
    PostgresUnitOfWork: {
      run: (work) => work({ putRow }),
      refresh: async () => {},
      stream: async (_transaction, name, options) => {
        log.push(['read', name, options]);
        if (!streams.has(name)) streams.set(name, { isCurrent: true, events: [] });
        return streams.get(name);
      },
      append: (_transaction, stream, id, events) => (stream.events.push(...events), log.push(['append', id, events])),
      changeTimer: (_transaction, _stream, change) => log.push(['timer', change]),
    },
  };
  const ruleFor = async (order) => {
    log.push(['ask', order]);
    return pick(low, low, low, high, undefined, pick(null, ...faults.map((fault) => ({ ...low, ...fault }))));
  };
  const deploy = () => {
    const instances = { ...fakes, VoucherPolicy: pick(undefined, { ruleFor }, { ruleFor }, { ruleFor, ruleForEveryOrder: low }) };
    const factories = {};
    const get = ({ name }) => (instances[name] ??= factories[name]());
    const provide = (port, Type, ...needs) => (factories[port.name] = () => new Type(...needs.map(get)));
    const value = (port, instance) => (instances[port.name] = instance);
    voucherModule.wire({ provide, value, use: (Type, ...needs) => provide(Type, Type, ...needs) }, settings);
    const { router: _router, handlers, timers, ...options } = voucherModule.adapters(get);
    log.push(options);
    return {
      handlers: { ...handlers, ...timers },
      issue: get({ name: 'IssueVoucher' }),
      manage: get({ name: 'ManageVouchers' }),
    };
  };
  let service;
  for (let step = 0; step < 45; step++) {
    if (step % 15 === 0) service = deploy();
    now += pick(1, 1, 1, day / 4);
    const code = pick(...rows.keys(), ...rows.keys(), 'ZZZZ-ZZZZ-ZZZZ').toLowerCase();
    const data = { ...orderOf(pick), voucherCode: pick(code, code, code, null) };
    const subject = pick(...ids, `order-${step >> 3}`, pick(...rows.values())?.orderId ?? ids[0]);
    const { userId, currency } = data;
    const handle = async () => {
      await service.handlers[pick(...Object.keys(service.handlers), 'order.sent', 'order.sent', 'order.created')]({
        subject,
        data,
      });
    };
    const value = pick('10', '10', '10', 7, '1.001', '999999999999');
    const expiresAt = pick(undefined, '2020-01-01T00:00:00Z', '2027-01-01T00:00:00Z', '9000-01-01T00:00:00Z');
    const call = pick(
      () => service.issue.execute({ id: subject, userId, value, currency, timeToLive: pick(day, day, day, 5, 0) }),
      () => service.manage.grant({ userId, amount: value, currency: pick(undefined, currency), expiresAt }, 'admin'),
      () => service.manage.revoke(code, 'admin'),
    );
    log.push(await pick(handle, handle, handle, call)().catch((error) => [String(error), { ...error }]));
  }
  return log;
};

for (const [run, count] of [
  [runDomain, 3000],
  [runModule, 800],
]) {
  for (let seed = 1; seed <= count; seed++) {
    const [actual, expected] = [await run(current, pickerOf(seed)), await run(released, pickerOf(seed))];
    deepStrictEqual(actual, expected, `${run.name} differs for the seed ${seed}`);
    deepStrictEqual(
      JSON.stringify(actual),
      JSON.stringify(expected),
      `${run.name} orders fields differently for the seed ${seed}`,
    );
  }
  console.log(`${run.name}: ${count} equal histories`);
}
