import { until } from '@ordermill/testbed';
import { useBrokenPayments } from '../support/broken-payments.js';

describe('Dead letters after the fix of a bug', () => {
  const { system, placeBroken, repairPayments, lettersOfPayment, readRequested, expectEachHandledOnce } = useBrokenPayments();

  it('are handled once, also when the service and the operations API are killed meanwhile', async () => {
    const ids = await placeBroken(150);
    await repairPayments();
    const redrive = (limit: number) =>
      system().admin.call('/api/ops/dead-letters/redrive', {
        method: 'POST',
        body: JSON.stringify({ service: 'payment', limit }),
      });
    const interrupted = redrive(150).catch(() => undefined);
    await until(readRequested, (requested) => ids.some((id) => requested.includes(id)));
    await Promise.all([system().restart('operations'), system().restart('payment')]);
    await interrupted;
    const redriveRest = async (): Promise<number> => {
      await redrive(100);
      return lettersOfPayment();
    };
    await until(redriveRest, (left) => left === 0);
    await expectEachHandledOnce(ids);
  });
});
