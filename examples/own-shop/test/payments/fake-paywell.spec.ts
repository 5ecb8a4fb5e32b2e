import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { type FakePaywell, startFakePaywell } from '../../src/payments/fake-paywell.js';
import { paywellPayment } from '../../src/payments/paywell-api.js';

describe('The fake of Paywell with a file', () => {
  let folder: string;
  let paywell: FakePaywell;
  const start = () => startFakePaywell({ file: join(folder, 'data', 'paywell.json') });
  const restart = async (): Promise<void> => {
    await paywell.close();
    paywell = await start();
  };

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'paywell-'));
    paywell = await start();
  });
  afterEach(async () => {
    await paywell.close();
    await rm(folder, { recursive: true });
  });

  const post = (url: string, key = '', body = {}) => {
    const headers = { Authorization: `Bearer ${paywell.settings.PAYWELL_KEY}`, 'Idempotency-Key': key, Connection: 'close' };
    return fetch(url, { method: 'POST', headers, body: JSON.stringify(body), redirect: 'manual' });
  };
  const open = async ({ url }: FakePaywell) => {
    const metadata = { orderId: 'order-1', checkoutId: 'checkout-1' };
    const body = { amount: '30.00', currency: 'EUR', metadata, returnUrl: url, expiresAt: '2999-01-01T00:00:00Z' };
    const response = await post(`${url}/payments`, 'checkout-1', body);
    return paywellPayment.parse(await response.json());
  };

  it('keeps its address across a restart before the first payment', async () => {
    const { url } = paywell;
    await restart();
    expect(paywell.url).to.equal(url);
  });

  it('keeps its pages, payments and idempotency keys across restarts', async () => {
    const { id, url } = await open(paywell);
    await restart();
    expect(await post(url)).to.have.property('status', 303);
    await restart();
    expect(await open(paywell)).to.include({ id, status: 'paid' });
    for (const key of ['refund-1', 'refund-1', 'refund-2']) {
      await post(`${paywell.url}/payments/${id}/refunds`, key, { amount: '1.00' });
      await restart();
    }
    expect(paywell.payments.get(id)?.refunds).to.deep.equal(['1.00', '1.00']);
  });

  it('saves without being closed, and moves its pages if its port is taken', async () => {
    const { id } = await open(paywell);
    const second = await start();
    try {
      expect(await open(second)).to.include({ id, url: `${second.url}/pay/${id}` });
    } finally {
      await second.close();
    }
  });
});
