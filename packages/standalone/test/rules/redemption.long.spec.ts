import type { OrderResponse, VoucherResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { dayMs, earnVoucher, type Shop, theShop } from './shop.js';

describe('Redeeming a voucher', () => {
  let shop: Shop;

  before(async () => {
    shop = await theShop();
  });

  const redeem = async (voucherCode: string, body: object = {}, client = shop.client): Promise<OrderResponse> => {
    const placed = await client.place({ amount: '20.00', description: 'test', voucherCode, ...body });
    expect(placed).to.include({ status: 'created', discount: '0.00' });
    await shop.idle();
    return client.order(placed.id);
  };
  const statusOf = async (code: string): Promise<string> => {
    const answer = await shop.client.call(`/api/vouchers/${code}`);
    return ((await answer.json()) as VoucherResponse).status;
  };
  /** The exact reason is in the history of the order. */
  const expectRefused = async (order: OrderResponse, detail: string): Promise<void> => {
    expect(order).to.include({ status: 'cancelled', cancelReason: 'voucher_rejected', discount: '0.00' });
    const text = `select data -> 'detail' as detail from eventing.event_log where subject = $1 and type = 'order.cancelled'`;
    expect(await shop.query('order', text, order.id)).to.deep.equal([{ detail }]);
  };

  it('reduces the charged amount, which decides about a new voucher', async () => {
    const voucherCode = await earnVoucher(shop);
    const order = await redeem(voucherCode, { amount: '104.00' });
    expect(order).to.include({ status: 'confirmed', amount: '104.00', discount: '5.00', voucherCode });
    expect(await shop.client.payment(order.id)).to.include({ status: 'confirmed', amount: '99.00' });
    expect(await statusOf(voucherCode)).to.equal('redeemed');
    await shop.send(order.id);
    expect(await shop.client.vouchersOf(order.id)).to.deep.equal([]);
  });

  it('confirms an order that costs nothing', async () => {
    const order = await redeem(await earnVoucher(shop), { amount: '3.00', description: 'xxx' });
    expect(order).to.include({ status: 'confirmed', discount: '3.00' });
    expect(await shop.client.payment(order.id)).to.include({ status: 'confirmed', amount: '0.00' });
  });

  it('succeeds for one order, and again after its cancellation', async () => {
    const code = await earnVoucher(shop);
    const first = await redeem(code);
    await expectRefused(await redeem(code), 'already_redeemed');
    await shop.cancel(first.id);
    expect(await statusOf(code)).to.equal('issued');
    expect(await redeem(code)).to.include({ status: 'confirmed', discount: '5.00' });
  });

  it('is refused with the reason', async () => {
    const earned = await earnVoucher(shop);
    await expectRefused(await redeem('nonsense'), 'unknown');
    await expectRefused(await redeem(earned, {}, shop.admin), 'not_yours');
    await expectRefused(await redeem(earned, { currency: 'USD' }), 'wrong_currency');
    const undelivered = await shop.place();
    await shop.send(undelivered);
    const [locked] = await shop.client.vouchersOf(undelivered);
    const code = locked?.code ?? expect.fail('no voucher was earned');
    await expectRefused(await redeem(code), 'earning_order_not_delivered');
    await shop.cancel(undelivered);
    await expectRefused(await redeem(code), 'revoked');
  });

  it('fails after its expiry', async () => {
    const code = await earnVoucher(shop);
    await shop.advance(31 * dayMs);
    expect(await statusOf(code)).to.equal('expired');
    await expectRefused(await redeem(code), 'expired');
  });

  it('refuses an empty code, and ignores the case of a code', async () => {
    expect((await shop.client.post({ amount: 1, voucherCode: ' ' })).status).to.equal(400);
    const code = await earnVoucher(shop);
    expect(await redeem(` ${code.toLowerCase()} `)).to.include({ status: 'confirmed', discount: '5.00' });
  });
});
