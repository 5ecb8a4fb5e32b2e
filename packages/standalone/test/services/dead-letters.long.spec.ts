import { until } from '@ordermill/testbed';
import { useBrokenPayments } from '../support/broken-payments.js';

describe('Dead letters after the fix of a bug', () => {
  const { system, placeBroken, repairPayments, lettersOfPayment, confirmedSoFar, expectEachPaidOnce, redriveAll } =
    useBrokenPayments();

  it('go back with one command, and each of 1,000 is handled once @release', () => redriveAll(1_000));

  it('are handled once, also when the service and the operations API are killed meanwhile', async () => {
    const ids = await placeBroken(150);
    const before = await confirmedSoFar();
    await repairPayments();
    const redrive = (limit: number) =>
      system().admin.call('/api/ops/dead-letters/redrive', {
        method: 'POST',
        body: JSON.stringify({ service: 'payment', limit }),
      });
    const interrupted = redrive(150).catch(() => undefined);
    await until(confirmedSoFar, (confirmed) => confirmed > before);
    await Promise.all([system().restart('operations'), system().restart('payment')]);
    await interrupted;
    const redriveRest = async (): Promise<number> => {
      await redrive(100);
      return lettersOfPayment();
    };
    await until(redriveRest, (left) => left === 0);
    await expectEachPaidOnce(ids);
  });
});
