import type { QueueResponse } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from './clean-up.js';
import { skipWithoutBroker, startSystem, type TestSystem } from './system.js';
import { withDatabase } from './histories.js';

const atOnce = 50;

/** Starts a system for a suite whose tests break the payment service, repair it, and redrive its dead letters. */
export const useBrokenPayments = () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  after(cleanUp);

  const inPayments = <Result>(text: string) =>
    withDatabase(system.databaseUrl, 'payment', async (client) => (await client.query(text)).rows as Result[]);

  /** The payment service rejects every message. */
  const breakPayments = () =>
    inPayments(`
      create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '22021', message = 'a bug'; end $$;
      create trigger bug before insert on eventing.event_log for each row
        when (new.service = 'payment') execute function refuse()`);
  const repairPayments = () => inPayments('drop function refuse cascade');

  const lettersOfPayment = async (): Promise<number> => {
    const answer = await system.admin.call('/api/ops/queues?service=payment');
    if (!answer.ok) return NaN;
    const { data } = (await answer.json()) as { readonly data: readonly QueueResponse[] };
    return data.find(({ role }) => role === 'dead letters')?.ready ?? NaN;
  };

  /** The orders wait for a payment, so that the other services have no work with them after the redrive. */
  const placeBroken = async (orders: number): Promise<readonly string[]> => {
    await breakPayments();
    const ids: string[] = [];
    while (ids.length < orders) {
      const placed = await Promise.all(
        Array.from({ length: Math.min(atOnce, orders - ids.length) }, () =>
          system.client.place({ amount: 50, paymentMode: 'manual' }),
        ),
      );
      ids.push(...placed.map(({ id }) => id));
    }
    await until(lettersOfPayment, (ready) => ready === orders);
    return ids;
  };

  /** The order of each payment that has been requested. */
  const readRequested = async (): Promise<readonly string[]> => {
    const text = `select subject from eventing.event_log where service = 'payment' and type = 'payment.requested'`;
    return (await inPayments<{ subject: string }>(text)).map(({ subject }) => subject);
  };

  const expectEachHandledOnce = async (ids: readonly string[]): Promise<void> => {
    const requested = await until(readRequested, (found) => ids.every((id) => found.includes(id)));
    expect(requested.filter((id) => ids.includes(id))).to.have.length(ids.length);
  };

  const redriveAll = async (orders: number): Promise<void> => {
    const ids = await placeBroken(orders);
    const listed = await system.ordermill('dead-letters', 'list', '--error', 'CANNOT BE STORED', '--limit', '3');
    expect(listed.stdout).to.match(
      /^ID +FAILED AT +TYPE +REASON +TRIES +ERROR\n(payment\.[\da-f-]{36} .* order\.created +rejected +1 .*\n){3}$/,
    );
    const dry = await system.ordermill('dead-letters', 'redrive', '--all', '--dry-run');
    const number = orders.toLocaleString('en-US');
    expect([dry.code, dry.stdout]).to.deep.equal([0, `Would send ${number} of ${number} dead letters.\n`]);

    await repairPayments();
    const { code, stdout } = await system.ordermill('dead-letters', 'redrive', '--all', '--json');
    expect(code).to.equal(0);
    expect(JSON.parse(stdout)).to.include({ status: 'done', total: orders, sent: orders, failedAgain: 0, tooOld: 0 });
    await expectEachHandledOnce(ids);
    expect(await lettersOfPayment()).to.equal(0);

    const log = await system.ordermill('dead-letters', 'log', '--json', '--limit', '2000');
    const { data } = JSON.parse(log.stdout) as {
      readonly data: readonly { readonly actor: string; readonly action: string }[];
    };
    expect(data.filter(({ actor, action }) => actor === 'admin' && action === 'redrive')).to.have.length(orders);
  };

  return {
    system: () => system,
    placeBroken,
    repairPayments,
    lettersOfPayment,
    readRequested,
    expectEachHandledOnce,
    redriveAll,
  };
};
