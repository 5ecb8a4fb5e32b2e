// Runs seeded histories through a built release and the current code, and requires equal results, events, timers and calls of ports.
// Usage: node orders.mjs FOLDER_OF_THE_RELEASE [HISTORIES]
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { register } from 'prom-client';

const load = async (root) => {
  register.clear();
  const files = ['kernel/dist/src/index', 'service-kit/dist/src/index', 'order-core/dist/src/index'];
  return Object.assign({}, ...(await Promise.all(files.map((file) => import(resolve(root, 'packages', `${file}.js`))))));
};
const released = await load(process.argv[2]);
const current = await load(resolve(import.meta.dirname, '../../../..'));
const orderId = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
const outcomes = new Set();

const run = async (core, seed) => {
  let bits = Math.imul(seed, 2654435761);
  const pick = (...values) => {
    bits = (Math.imul(bits, 1664525) + 1013904223) >>> 0;
    return values[Math.floor((bits / 2 ** 32) * values.length)];
  };
  const rarely = (value, usual) => pick(value, ...Array(7).fill(usual));
  const trace = [];
  const log = (...entry) => void trace.push(entry);
  console.warn = (text) => log('console', text);
  const events = [];
  const state = () => events.reduce((order, event) => core.evolve(order, event, orderId), undefined);
  const append = (added) => {
    for (const event of added) {
      outcomes.add(event.type);
      log(event, core.timersAfter(event, orderId, { dispatch: 5, delivery: 7 }));
    }
    events.push(...added);
  };
  const unitOfWork = {
    database: { query: async () => pick([], [{ source: '/fraud', version: 3, time: new Date(0) }]) },
    run: (work) => work({ putRow: (_view, _id, row) => log(row) }),
    stream: async (_, name, options) => (log('stream', name, options), { name, events: name.startsWith('order') ? events : [] }),
    refresh: async () => log('refresh'),
    append: (_, { name }, _id, added) => (name.startsWith('order') ? append(added) : log(added)),
    changeTimer: (_, _stream, change) => log(change),
    record: (_, stream) => log('record', stream),
  };
  const whenMissing = pick('own error', 'not found', 'undefined');
  const inMemory = (method) => async (_id, decide) => {
    log(method);
    if (rarely(rarely(true))) throw new Error('down');
    if (!state() && method === 'change' && whenMissing === 'not found') throw new core.DomainError('not-found', 'gone', 'Gone.');
    append(decide(state()));
    if (!state() && whenMissing === 'own error') throw new Error('missing');
    return state();
  };
  const policy = (name) => {
    const check = (value) => {
      log(name, value);
      if (rarely(true)) throw new core.DomainError('unprocessable', 'refused', name);
    };
    return { checkOrder: check, checkAddress: check };
  };
  const payments = {
    of: async () => {
      log('payments');
      const lostDisputes = pick([], [{ disputeId: 'd1', paymentVersion: 4 }]);
      return new Map(rarely([], [[orderId, { lostDisputes, onCredit: rarely(true), hasLoss: rarely(true) }]]));
    },
  };
  const settings = core.orderModule.settings.parse({
    FULFILMENT: pick('timer', 'manual', 'manual'),
    ORDER_APPROVALS: pick(undefined, undefined, undefined, 'fraud'),
  });
  let now = 0;
  const wire = (wiring) => {
    const bound = new Map();
    core.orderModule.wire(
      { ...wiring, use: (type, ...tokens) => (bound.set(type, tokens), wiring.use(type, ...tokens)) },
      settings,
    );
    wiring.value(core.Clock, { now: () => new Date((now += 1000)) });
    wiring.value(core.IdGenerator, { next: () => (log('id'), orderId) });
    wiring.value(core.PaymentSummaries, payments);
    wiring.value(core.LiveUpdates, {});
    if (pick(true, false)) wiring.value(core.OrderPolicy, policy('bound'));
    const safeguards = pick(undefined, undefined, { approvers: { names: ['x'] }, policy: policy('found'), payments });
    const isOwn = pick(true, false);
    if (isOwn) wiring.value(core.OrderRepository, { change: inMemory('change'), start: inMemory('start'), safeguards });
    for (const [type, ...lengths] of [
      [core.PlaceOrder, 3, 4, 5],
      [core.CancelOrder, 2, 3, 4, 5],
      [core.ManageOrder, 4, 5],
    ]) {
      const tokens = bound.get(type).slice(0, pick(...lengths));
      log(
        type.name,
        tokens.map(({ name }) => name),
      );
      if (tokens[4] === core.GuardedOrderPolicy) tokens[4] = pick(tokens[4], core.OrderPolicy);
      const subclass =
        !isOwn && rarely(true)
          ? class extends type {
              policy = 'of the subclass';
            }
          : class extends type {};
      if (pick(true, false)) wiring.provide(type, subclass, ...tokens);
    }
  };
  const get = core.wireService({ wire }, settings, unitOfWork, {}, { warn: log });
  const attempt = async (work) => {
    try {
      log('result', await work());
    } catch (error) {
      outcomes.add(error.code ?? error.message.slice(0, 40));
      log('error', error.name, error.kind, error.code, error instanceof TypeError || error.message, error.errors);
    }
  };
  const [place, cancel, manage, fulfil] = [core.PlaceOrder, core.CancelOrder, core.ManageOrder, core.FulfilOrder].map(get);
  log(core.PlaceOrder.keepsSafeguards(place), core.CancelOrder.keepsSafeguards(cancel));
  log(core.PlaceOrder.policyOf(place)?.constructor.name, core.ManageOrder.policyOf(manage)?.constructor.name);
  let handlers;
  await attempt(() => {
    const adapters = core.orderModule.adapters(get);
    handlers = { ...adapters.handlers, ...adapters.timers };
    return Object.keys(handlers);
  });
  const handle = (type, data) =>
    handlers?.[type]?.({ type, subject: orderId, source: '/fraud', sequence: pick('1', '2', '5'), data });
  const address = () => ({ name: 'Ada', line1: pick('A', 'B'), city: 'Bonn', postalCode: '53111', country: rarely('?', 'DE') });
  const request = () => ({ orderId, requestedBy: pick('ada', 'root'), ifVersions: rarely([pick(1, 2, 3)]) });
  const noted = () => ({ ...request(), note: rarely('Note') });
  const shipment = () => ({ ...request(), trackingNumber: pick(undefined, 'A', 'B'), carrier: pick(undefined, 'DHL') });
  const lines = () => [{ line: rarely(5, pick(0, 1)), quantity: pick(1, 1, 2) }];
  const items = [
    { name: 'Mug', price: 5, quantity: 2 },
    { name: 'Cap', price: 10, kind: rarely('fee') },
  ];
  const placeOrder = () =>
    place.execute({
      userId: rarely(`erased-${orderId}`, 'ada'),
      orderId: pick(undefined, orderId),
      ...rarely({ amount: pick(0, 0, 20, -1) }, { items }),
      currency: rarely('USD'),
      mayDiscount: pick(true, false),
      voucherCode: rarely('ABC'),
      customer: rarely({ id: pick('eve', `erased-${orderId}`) }),
      userProfile: pick(undefined, { name: 'Ada' }, { email: 'ada@example.org' }),
      shippingAddress: pick(undefined, address()),
      billingAddress: rarely(address()),
      reference: rarely('R'),
      metadata: rarely({ a: 'b' }),
    });
  const confirm = () => handle('payment.confirmed', { amount: '20.00', currency: 'EUR' });
  const sendParcel = () => fulfil.sendParcel({ ...shipment(), lines: rarely(undefined, lines()) });
  const cause = () => ({ reason: pick(undefined, 'why'), detail: rarely('Words') });
  const steps = [
    placeOrder,
    confirm,
    sendParcel,
    sendParcel,
    () => cancel.execute({ ...request(), ...cause(), isAdmin: pick(true, false), isStorefront: rarely(true) }),
    () => cancel.execute({ ...request(), ...cause(), requestedBy: undefined }),
    () =>
      handle(pick('payment.declined', 'payment.reversed', 'payment.voided', 'voucher.rejected', 'voucher.issued'), {
        reason: 'r',
      }),
    () => handle('voucher.redeemed', { code: 'ABC', amount: '5.00' }),
    () => handle(pick('payment.confirmation-withdrawn', 'payment.reconfirmed'), { onCredit: rarely(true) }),
    () => handle('payment.disputed', { disputeId: 'd1' }),
    () =>
      handle('payment.dispute-closed', {
        disputeId: 'd1',
        outcome: pick('won', 'lost'),
        reversed: rarely(true),
        surplus: rarely(true),
      }),
    () => handle(pick(...Object.keys(handlers ?? {}).filter((type) => type.includes('fraud'))), { reason: pick(null, 'No') }),
    () => handle('order.dispatch-due'),
    () => handle('order.delivery-due'),
    () => fulfil.send(shipment()),
    () => fulfil.deliver(shipment()),
    () => fulfil.changeTracking({ ...shipment(), number: pick(1, 2) }),
    () => fulfil.deliverParcel({ ...request(), number: pick(1, 2) }),
    () => manage.changeAddress({ ...request(), ...address() }),
    () => manage.changeCustomer({ ...request(), name: pick('Ada', null) }),
    () => manage.hold(noted()),
    () => manage.release({ ...noted(), approvals: pick(true, false) }),
    () => manage.cancelItems({ ...noted(), lines: lines(), refund: pick(undefined, 0, 3) }),
    () => manage.openReturn({ ...request(), lines: lines(), reason: pick(undefined, '', 'Small') }),
    () => manage.receiveReturn({ ...noted(), number: 1, refund: pick(undefined, 3) }),
    () => manage.cancelReturn({ ...noted(), number: 1 }),
    () => manage.addNote({ orderId, requestedBy: 'root', text: 'Note' }),
  ];
  for (const step of [placeOrder, confirm]) await attempt(rarely(pick(...steps), step));
  for (let count = 0; count < 30; count += 1) await attempt(pick(...steps));
  return trace;
};

const histories = Number(process.argv[3] ?? 1500);
for (let seed = 1; seed <= histories; seed += 1) {
  const expected = await run(released, seed);
  const actual = await run(current, seed);
  expected.forEach((entry, index) => assert.deepEqual({ seed, entry: actual[index] }, { seed, entry }));
  assert.equal(actual.length, expected.length);
}
console.log(`${histories} histories are equal. They reached: ${[...outcomes].sort().join(', ')}`);
