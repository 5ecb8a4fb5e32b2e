import { expect } from 'chai';
import { type Answer, Load, type PlannedOrder, planOrders } from '../src/orders.js';
import { createRandom } from '../src/random.js';
import { planRun } from '../src/run.js';

const plan = (seed: number) =>
  planOrders(createRandom(seed), { orders: 2_000, clients: 4, durationMs: 60_000, latestCancelMs: 1_000 });

describe('Planned orders', () => {
  it('depend only on the seed, not on the faults', () => {
    expect(plan(1)).to.deep.equal(plan(1));
    expect(plan(1)).not.to.deep.equal(plan(2));
    const options = { orders: 50, minutes: 1, seed: 4 };
    expect(planRun({ ...options, kinds: [] }).orders).to.deep.equal(planRun(options).orders);
  });

  it('are spread evenly over time and clients', () => {
    const orders = plan(1);
    for (const [index, { at }] of orders.entries()) expect(at).to.be.within(index * 30, (index + 1) * 30);
    expect(new Set(orders.map(({ client }) => client))).to.deep.equal(new Set([0, 1, 2, 3]));
  });

  it('have every possible outcome', () => {
    const orders = plan(1);
    const share = (those: (order: (typeof orders)[number]) => boolean) => orders.filter(those).length / orders.length;
    expect(share(({ description }) => description === 'test')).to.be.closeTo(0.75, 0.05);
    expect(share(({ description }) => description === 'xxx')).to.be.closeTo(0.15, 0.05);
    expect(share(({ cancelAfter }) => cancelAfter !== undefined)).to.be.closeTo(0.15, 0.05);
    expect(share(({ price }) => price.items !== undefined)).to.be.closeTo(0.2, 0.05);
    expect(share(({ price }) => price.currency === 'JPY')).to.be.closeTo(0.2, 0.05);
    expect(share(({ price }) => Number(price.amount) > 100)).to.be.closeTo(0.36, 0.05);
    expect(share(({ price }) => Number(price.amount) === 100)).to.be.greaterThan(0.05);
    for (const { price } of orders) expect(price.amount ?? '1.00').to.match(price.currency === 'EUR' ? /^\d+\.\d\d$/ : /^\d+/);
  });
});

const planned: PlannedOrder = { number: 7, at: 0, client: 0, description: 'test', price: { currency: 'EUR', amount: '1.00' } };
const accepted: Answer = { status: 201, id: 'the order', text: '' };
const answer = (status: number): Answer => ({ status, text: 'why' });

/** Loads with one order, whose client is given these answers in turn. */
const loadWith = async (placing: readonly Answer[], cancelling: readonly Answer[] = []) => {
  const asked: unknown[] = [];
  const answers = { placing: [...placing], cancelling: [...cancelling] };
  const load = new Load([
    {
      place: (body) => {
        asked.push(body);
        return Promise.resolve(answers.placing.shift());
      },
      cancel: (id) => {
        asked.push(id);
        return Promise.resolve(answers.cancelling.shift());
      },
    },
  ]);
  const { signal } = new AbortController();
  await load.run([cancelling.length > 0 ? { ...planned, cancelAfter: 0 } : planned], signal);
  return { load, asked };
};

describe('Clients', () => {
  it('repeat a request with an unknown outcome, with another description', async () => {
    const { load, asked } = await loadWith([undefined, answer(503), accepted]);
    const body = { currency: 'EUR', amount: '1.00' };
    expect(asked).to.deep.equal([1, 2, 3].map((attempt) => ({ ...body, description: `test 7/${attempt}` })));
    expect(load.accepted.map(({ id, number }) => ({ id, number }))).to.deep.equal([{ id: 'the order', number: 7 }]);
    expect(load.unknown).to.equal(2);
  });

  it('report a refusal and do not repeat the request', async () => {
    const { load } = await loadWith([answer(422)]);
    expect(load.accepted).to.deep.equal([]);
    expect(load.refusals).to.deep.equal(['order 7: 422 why']);
  });

  it('know whether a cancellation was in time', async () => {
    const inTime = await loadWith([accepted], [answer(503), answer(200)]);
    expect(inTime.load.accepted[0]).to.include({ id: 'the order', cancelled: true });
    expect(inTime.asked.slice(1)).to.deep.equal(['the order', 'the order']);
    const late = await loadWith([accepted], [answer(409)]);
    expect(late.load.accepted[0]).to.include({ id: 'the order', cancelled: false });
  });

  it('report an accepted order that is unknown when it is cancelled', async () => {
    const { load } = await loadWith([accepted], [answer(404)]);
    expect(load.refusals).to.deep.equal(['cancelling the order: 404 why']);
  });
});
