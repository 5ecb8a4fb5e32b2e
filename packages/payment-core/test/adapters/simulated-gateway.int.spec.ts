import { openTestDatabase } from '@ordermill/eventing/testing';
import { SystemClock } from '@ordermill/kernel';
import { SimulatedGateway1764000200001 } from '../../src/adapters/migrations/1764000200001-simulated-gateway.js';
import { SimulatedGateway } from '../../src/adapters/simulated/gateway.js';
import { paymentGatewaySuite } from '../support/gateway-suite.js';

describe('SimulatedGateway', () => {
  paymentGatewaySuite(async () => {
    const schema = { catalog: {}, projections: [], migrations: [SimulatedGateway1764000200001] };
    const { database } = await openTestDatabase(schema);
    const chances: number[] = [];
    const random = (): number => chances.shift() ?? 1;
    const count = async (text: string, value: string) => (await database.query({ text, values: [value] })).length;
    return {
      gateway: new SimulatedGateway(database, new SystemClock(), { delayMs: 0, failureRate: 1 }, random),
      charges: (orderId) => count('select from simulated_charges where order_id = $1 and code is null', orderId),
      refunds: (reference) => count('select from simulated_refunds where reference = $1', reference),
      failNext: (when) => void chances.push(when === 'before' ? 0 : 0.5),
      close: () => database.close(),
    };
  });
});
