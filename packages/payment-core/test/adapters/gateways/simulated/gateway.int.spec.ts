import type { Database } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { SystemClock } from '@ordermill/kernel';
import { SimulatedGateway } from '../../../../src/adapters/gateways/simulated/gateway.js';
import { Card, paymentModule } from '../../../../src/index.js';
import { gatewaySuite } from '../../../../src/testing/index.js';
import { cards, itKnowsTheTestCards } from '../../../support/test-cards.js';

describe('SimulatedGateway', () => {
  let database: Database;
  before(async () => {
    ({ database } = await openTestDatabase(paymentModule));
  });
  after(() => database.close());

  const chances: number[] = [];
  const random = (): number => chances.shift() ?? 1;
  const createGateway = () => new SimulatedGateway(database, new SystemClock(), { delayMs: 0, failureRate: 1 }, random);
  const selectAmounts = async (text: string, value: string): Promise<readonly string[]> =>
    (await database.query<{ amount: string }>({ text, values: [value] })).map(({ amount }) => amount);

  const checks = gatewaySuite({
    createGateway,
    cards,
    payOnPage: ({ pageId }) => createGateway().pages.pay(pageId, new Card(cards.accepted)),
    chargesOf: (orderId) =>
      selectAmounts('select amount::text from simulated_charges where order_id = $1 and code is null', orderId),
    refundsOf: (reference) => selectAmounts('select amount::text from simulated_refunds where reference = $1', reference),
    failNext: (when) => chances.push(when === 'before' ? 0 : 0.5),
  });
  for (const { title, run } of checks) it(title, run);

  itKnowsTheTestCards(createGateway);
});
