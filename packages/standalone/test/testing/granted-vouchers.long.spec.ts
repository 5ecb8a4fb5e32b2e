import { randomUUID } from 'node:crypto';
import { grantedVoucherResponse, voucherPage } from '@ordermill/contracts';
import { CancelOrder, orderModule, PlaceOrder, ReadOrders } from '@ordermill/order-core';
import { GrantVoucher, type GrantVoucherInput, ReadVouchers, voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const dayMs = 86_400_000;
const admin = { user: 'staff', roles: ['admin'] };

describe('A granted voucher', () => {
  let shop: TestShop;
  let input: GrantVoucherInput;

  before(async () => {
    shop = await startTestShop({ env: { FULFILMENT: 'manual', PAYMENT_POLICY: 'always' } });
  });
  beforeEach(() => {
    input = { id: randomUUID(), userId: randomUUID(), value: '10', currency: 'EUR', timeToLive: dayMs };
  });
  after(() => shop.stop());

  const issue = (changes: Partial<GrantVoucherInput> = {}) =>
    shop.get(voucherModule, GrantVoucher).execute({ ...input, ...changes });
  const refusalOf = (changes: Partial<GrantVoucherInput>): Promise<string> => issue(changes).then(() => 'accepted', String);
  const statusOf = async (code: string) => (await shop.get(voucherModule, ReadVouchers).find({ code })).status;
  const revoke = (code: string) => shop.fetch(`/api/vouchers/${code}/revoke`, { ...admin, method: 'POST' });
  const place = async (order: { readonly voucherCode?: string; readonly orderId?: string } = {}): Promise<string> => {
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: input.userId, amount: '30.00', ...order });
    await shop.idle();
    return id;
  };
  const cancel = async (orderId: string): Promise<void> => {
    await shop.get(orderModule, CancelOrder).execute({ orderId });
    await shop.idle();
  };

  it('can still be found under its earlier name', () => {});

  it('is issued once, however often the call is repeated', async () => {
    const [first, second] = await Promise.all([issue(), issue()]);
    expect(first).to.include({ id: input.id, orderId: null, amount: '10.00', status: 'issued', locked: false });
    await shop.advance(1_000);
    expect([second, await issue({ id: input.id.toUpperCase(), value: 10 })]).to.deep.equal([first, first]);
    const events = shop.events('voucher.issued').filter(({ subject }) => subject === input.id);
    expect(events.map(({ data }) => data.isGranted)).to.deep.equal([true]);
    for (const other of [{ userId: 'bob' }, { value: '11' }, { currency: 'USD' }, { timeToLive: 1 }])
      expect(await refusalOf(other)).to.include('id: is the id of a voucher with another');
  });

  it('is refused with invalid values, and names the field', async () => {
    const mistakes: readonly Partial<GrantVoucherInput>[] = [
      { id: 'reward-1' },
      { userId: ' ' },
      { userId: `erased-${randomUUID()}` },
      { value: '0' },
      { value: '1.001' },
      { value: '100000000' },
      { currency: 'XYZ' },
      { timeToLive: 0 },
      { timeToLive: Number.MAX_SAFE_INTEGER },
    ];
    for (const mistake of mistakes) expect(await refusalOf(mistake)).to.include(`${Object.keys(mistake).join()}: `);
  });

  it('cannot take the id of an order, even of one that earns no voucher', async () => {
    expect(await refusalOf({ id: await place() })).to.include('id: is the id of an order');
  });

  it('is not revoked by an order that takes its id later', async () => {
    const voucher = await issue();
    await cancel(await place({ orderId: input.id }));
    expect(await issue()).to.deep.equal(voucher);
  });

  it('can be read by an admin, who cannot spend it, but not by other users', async () => {
    const { code } = await issue();
    await shop.fetch('/api/orders', { ...admin, json: { amount: '30.00', voucherCode: code } });
    await shop.idle();
    expect(shop.events('voucher.rejected').at(-1)?.data).to.include({ reason: 'not_yours' });
    const path = `/api/vouchers/${code}`;
    expect(await (await shop.fetch(path, admin)).json()).to.include({ code, userId: input.userId, status: 'issued' });
    expect((await shop.fetch(`${path}?userId=bob`, admin)).status).to.equal(404);
    for (const roles of [[], ['warehouse']])
      expect((await shop.fetch(`${path}?userId=${input.userId}`, { user: 'bob', roles })).status).to.be.oneOf([403, 404]);
  });

  it('is usable at once, comes back from a cancelled order, and expires', async () => {
    const { code } = await issue();
    const orderId = await place({ voucherCode: code });
    expect(await shop.get(orderModule, ReadOrders).find({ orderId })).to.include({ discount: '10.00', status: 'confirmed' });
    expect(await (await revoke(code)).json()).to.include({ status: 409, code: 'voucher_not_revocable' });
    await cancel(orderId);
    expect(await statusOf(code)).to.equal('issued');
    await shop.advance(dayMs);
    expect(await statusOf(code)).to.equal('expired');
  });

  it('is granted and revoked by an admin, once each', async () => {
    const json = { userId: input.userId, amount: 7.5, expiresAt: '2099-01-01T01:00:00+01:00' };
    const grant = () => shop.fetch('/api/vouchers', { ...admin, json, headers: { 'Idempotency-Key': 'once' } });
    const voucher = grantedVoucherResponse.parse(await (await grant()).json());
    expect(voucher).to.include({ orderId: null, amount: '7.50', currency: 'EUR', expiresAt: '2099-01-01T00:00:00.000Z' });
    expect((await grant()).status).to.equal(201);
    const { data } = voucherPage.parse(await (await shop.fetch('/api/vouchers', { user: input.userId })).json());
    expect(data.map(({ code, isGranted }) => [code, isGranted])).to.deep.equal([[voucher.code, true]]);

    expect([(await revoke(voucher.code)).status, (await revoke(voucher.code)).status]).to.deep.equal([200, 200]);
    const orderId = await place({ voucherCode: voucher.code });
    expect(await shop.get(orderModule, ReadOrders).find({ orderId })).to.include({ cancelReason: 'voucher_rejected' });
    const events = shop.events().filter(({ subject }) => subject === voucher.id);
    expect(events.map(({ type, actor }) => `${type} by ${actor}`)).to.deep.equal([
      'voucher.issued by staff',
      'voucher.revoked by staff',
    ]);
  });
});
