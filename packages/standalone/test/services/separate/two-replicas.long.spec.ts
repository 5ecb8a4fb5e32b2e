import { fileURLToPath } from 'node:url';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePortRange, type Program, startProgram, stopPrograms, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { atEnd, cleanUp } from '../../support/clean-up.js';
import { type Client, clientOf } from '../../support/client.js';
import { skipWithoutBroker, startServers, tokens } from '../../support/system.js';
import { declined, deliveredWithVoucher, expectDelivered, type History, readHistories } from '../../support/histories.js';

const script = fileURLToPath(new URL('../../../../../../scripts/run/services.mjs', import.meta.url));

/** The possible histories of cancelled orders. */
const undone = {
  payment: [['payment.voided'], ['payment.requested', 'payment.confirmed', 'payment.refunded']],
  voucher: [['voucher.withheld'], ['voucher.issued', 'voucher.revoked']],
};

describe('start:services with two replicas of each', () => {
  let started: Program;
  let urls: readonly string[];
  let client: Client;
  let databaseUrl: string;

  before(async function () {
    skipWithoutBroker(this);
    const servers = await startServers();
    databaseUrl = servers.databaseUrl;
    atEnd(stopPrograms);
    const port = await freePortRange(15);
    // Four services with two replicas each, and the operations API.
    const ports = [0, 1, 2, 3, 4, 5, 11, 12, 13, 14].map((offset) => port + offset);
    urls = ports.map((each) => `http://127.0.0.1:${each}`);
    started = startProgram(script, { ...servers.env, PORT: String(port), LOG_LEVEL: 'info' }, [
      '--replicas=2',
      `--first-port=${port + 1}`,
    ]);
    client = clientOf(await started.says(/^ordermill ready on (http:\/\/localhost:\d+)$/m), tokens.user);
  });
  after(cleanUp);

  const place = async (amount: number | string, description: string) => (await client.place({ amount, description })).id;
  const endedOnce = async (ids: readonly string[], history: History): Promise<void> => {
    for (const id of ids) await client.reaching(id);
    const histories = await readHistories(databaseUrl);
    for (const id of ids) expect(histories.get(id), id).to.deep.equal(history);
  };

  it('completes thirty simultaneous orders', async () => {
    const thrice = await Promise.all(
      Array.from({ length: 10 }, () => Promise.all([place('100.01', 'test'), place('100.00', 'test'), place(207, 'xxx')])),
    );
    await expectDelivered(
      { client, databaseUrl },
      thrice.map(([earning]) => earning),
    );
    await endedOnce(
      thrice.map(([, modest]) => modest),
      { ...deliveredWithVoucher, voucher: [] },
    );
    await until(
      () => readHistories(databaseUrl),
      (found) => thrice.every(([, , unpaid]) => found.get(unpaid)?.voucher.length),
    );
    await endedOnce(
      thrice.map(([, , unpaid]) => unpaid),
      declined,
    );
    expect(await client.order(thrice[0]?.[2] ?? '')).to.include({ status: 'cancelled', cancelReason: 'payment_declined' });
  });

  it('neither delivers a cancelled order nor keeps its payment, also when both happen at once', async () => {
    const cancel = (id: string) => client.call(`/api/orders/${id}`, { method: 'DELETE' });
    const race = async (ms: number) => {
      const id = await place(207, 'test');
      await sleep(ms);
      const [first, second] = await Promise.all([cancel(id), cancel(id)]);
      expect(second.status).to.equal(first.status).and.to.be.oneOf([200, 409]);
      return { id, cancelled: first.status === 200 };
    };
    const races = await Promise.all(Array.from({ length: 20 }, (_, index) => race(index * 15)));
    expect(races.some(({ cancelled }) => cancelled)).to.equal(true);

    const settled = (history: History | undefined, cancelled: boolean): boolean => {
      const [payment = '', voucher = ''] = [history?.payment.at(-1), history?.voucher.at(-1)];
      return cancelled ? /voided|refunded/.test(payment) && /withheld|revoked/.test(voucher) : voucher !== '';
    };
    const histories = await until(
      () => readHistories(databaseUrl),
      (found) => races.every(({ id, cancelled }) => settled(found.get(id), cancelled)),
    );
    for (const { id, cancelled } of races) {
      const history = histories.get(id);
      if (!cancelled) expect(history, id).to.deep.equal(deliveredWithVoucher);
      else {
        expect(history?.order.indexOf('order.cancelled'), id).to.equal((history?.order.length ?? 0) - 1);
        expect(history?.payment, id).to.be.deep.oneOf(undone.payment);
        expect(history?.voucher, id).to.be.deep.oneOf(undone.voucher);
      }
    }
  });

  it('exits with 0 after two SIGTERMs, and leaves no process', async () => {
    for (const url of urls) expect((await fetch(`${url}/health/live`)).status, url).to.equal(200);
    started.child.kill('SIGTERM');
    started.child.kill('SIGTERM');
    expect(await started.exited).to.equal(0);
    // The script kills a process that takes too long, and such a process does not write this line.
    expect((started.stdout() + started.stderr()).match(/"msg":"stopped"/g)).to.have.length(urls.length);
    const answers = await Promise.allSettled(urls.map((url) => fetch(`${url}/health/live`)));
    expect(answers.map(({ status }) => status)).to.deep.equal(urls.map(() => 'rejected'));
  });
});
