import { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { HashedRefundIds } from '../../src/adapters/ids/refund-ids.js';
import { RefundNotes } from '../../src/application/ports/refunds.js';
import { ConfirmPayment, ReadPayments, RefundPayment, type RefundPaymentInput, StartCheckout } from '../../src/index.js';
import { type PaymentService, startPaymentService } from '../support/payment-service.js';
import sinon from 'sinon';

/** The code of the DomainError, with the first invalid field if there is one. */
const refusalOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'accepted',
    (error: unknown) =>
      error instanceof DomainError ? [error.code, error.errors[0]?.path ?? []].flat().join(' ') : String(error),
  );

describe('The exported use cases of payments', () => {
  let service: PaymentService;
  before(async () => {
    service = await startPaymentService({ PUBLIC_URL: 'https://portal.example' });
  });
  after(() => service.close());
  afterEach(() => sinon.restore());

  const payOrder = async (number = '4242424242424242'): Promise<string> => {
    const orderId = await service.place();
    await service.pay(orderId, number);
    return orderId;
  };
  const refundsOf = async (orderId: string) =>
    (await service.settled(orderId)).refunds.map(({ amount, status }) => `${amount} ${status}`);

  describe('RefundPayment', () => {
    const refund = (orderId: string, input: Partial<RefundPaymentInput> | object = {}) =>
      service.get(RefundPayment).execute({ orderId, requestedBy: 'support', ...input });

    it('refunds an amount, and by default the rest', async () => {
      const orderId = await payOrder();
      expect((await refund(orderId.toUpperCase(), { amount: 5 })).refund).to.include({ amount: '5.00', status: 'pending' });
      await refund(orderId);
      expect(await refundsOf(orderId)).to.deep.equal(['5.00 succeeded', '15.00 succeeded']);
    });

    it('refunds nothing for an invalid input, which could otherwise mean the whole amount', async () => {
      const orderId = await payOrder();
      for (const [input, field] of [
        [{ amont: '5.00' }, 'amont'],
        [{ amount: null }, 'amount'],
        [{ amount: '' }, 'amount'],
        [{ amount: -5 }, 'amount'],
        [{ amount: '5.001' }, 'amount'],
        [{ requestedBy: 7 }, 'requestedBy'],
        [{ note: 'a\0' }, 'note'],
        [{ idempotencyKey: '' }, 'idempotencyKey'],
        [{ orderId: '7' }, 'orderId'],
      ] as const)
        expect(await refusalOf(refund(orderId, input))).to.equal(`invalid_request ${field}`);
      expect(await refusalOf(refund(orderId, { requestedBy: undefined }))).to.equal('unauthenticated');
      expect(await refundsOf(orderId)).to.deep.equal([]);
    });

    it('refunds nothing if the note cannot be stored', async () => {
      const orderId = await payOrder();
      sinon.stub(service.get(RefundNotes), 'add').rejects(new Error('no database'));
      expect(await refusalOf(refund(orderId, { note: 'late' }))).to.equal('Error: no database');
      expect(await refundsOf(orderId)).to.deep.equal([]);
    });

    it("rolls back with the transaction of the payment service's own handler", async () => {
      const orderId = await payOrder();
      const handle = async (): Promise<never> => {
        await refund(orderId, { amount: '5.00' });
        throw new Error('the handler failed');
      };
      expect(await refusalOf(service.get(PostgresUnitOfWork).run(handle))).to.equal('Error: the handler failed');
      expect(await refundsOf(orderId)).to.deep.equal([]);
    });

    it('refunds each order once for an idempotency key', async () => {
      const orderIds = [await payOrder(), await payOrder()];
      const input = { amount: '5', note: 'recall', idempotencyKey: 'recall 7' };
      const results = await Promise.all([...orderIds, ...orderIds, ...orderIds].map((orderId) => refund(orderId, input)));
      expect(new Set(results.map((result) => result.refund.id))).to.have.property('size', 2);
      for (const orderId of orderIds) {
        await refund(orderId, input);
        expect(await refusalOf(refund(orderId, { ...input, amount: '6.00' }))).to.equal('idempotency_key_reused');
        expect(await refundsOf(orderId)).to.deep.equal(['5.00 succeeded']);
      }
    });

    it('does not bring back a refund that an admin has discarded', async () => {
      const orderId = await payOrder('4000000000005126');
      const input = { amount: '5.00', idempotencyKey: 'ticket 1' };
      const { id } = (await refund(orderId, input)).refund;
      expect(await refundsOf(orderId)).to.deep.equal(['5.00 failed']);
      await service.asAdmin(`/${orderId}/refunds/${id}/discard`);
      expect(await refusalOf(refund(orderId, input))).to.equal('idempotency_key_reused');
      expect(await refundsOf(orderId)).to.deep.equal([]);
    });

    it('derives the same id from a key in every release', () => {
      const ids = new HashedRefundIds({ next: () => expect.fail('no new id is needed') });
      expect(ids.create('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e', 'ticket 1')).to.equal('cbbd0aa1-81ab-8fc2-8dba-3512471b9c1a');
    });
  });

  describe('ConfirmPayment', () => {
    const confirm = (orderId: string, input: object) =>
      service.get(ConfirmPayment).execute({ orderId, reference: 'transfer 7', confirmedBy: 'bank-import', ...input });

    it('records a transfer once', async () => {
      const orderId = await service.place();
      expect(await confirm(orderId, {})).to.include({ status: 'confirmed' });
      expect(await confirm(orderId, { reference: ' transfer 7 ' })).to.include({ status: 'confirmed' });
      expect(await refusalOf(confirm(orderId, { reference: 'transfer 8' }))).to.equal('already_paid');
    });

    it('confirms nothing for an invalid input or a part of the amount', async () => {
      const orderId = await service.place();
      for (const [input, field] of [
        [{ reference: ' ' }, 'reference'],
        [{ reference: undefined }, 'reference'],
        [{ amount: '19.99' }, 'amount'],
        [{ amont: '19.99' }, 'amont'],
        [{ late: 'false' }, 'late'],
        [{ confirmedBy: '' }, 'confirmedBy'],
      ] as const)
        expect(await refusalOf(confirm(orderId, input))).to.equal(`invalid_request ${field}`);
      expect(await service.paymentOf(orderId)).to.include({ status: 'pending' });
    });
  });

  describe('StartCheckout', () => {
    it("returns one page for any customer's order", async () => {
      const input = { orderId: await service.place(), requestedBy: 'storefront', returnUrl: 'https://shop.example/thanks' };
      const page = await service.get(StartCheckout).execute(input);
      expect(page.url).to.match(/^https:\/\/portal.example\/api\/payments\/simulated\//);
      expect(await service.get(StartCheckout).execute(input)).to.deep.equal(page);
      const withScript = service.get(StartCheckout).execute({ ...input, returnUrl: 'javascript:0' });
      expect(await refusalOf(withScript)).to.equal('invalid_request returnUrl');
      const byNobody = service.get(StartCheckout).execute({ ...input, requestedBy: '' });
      expect(await refusalOf(byNobody)).to.equal('unauthenticated');
    });
  });

  describe('ReadPayments', () => {
    it('finds any payment, or only the payments of the named customer', async () => {
      const orderId = await service.place();
      const find = (request: object) => service.get(ReadPayments).find({ orderId, ...request });
      expect(await find({})).to.include({ orderId, amount: '20.00' });
      expect(await find({ userId: 'demo' })).to.include({ orderId });
      expect(await refusalOf(find({ userId: 'eve' }))).to.equal('payment_not_found');
      expect(await refusalOf(find({ userId: undefined, readsAll: true }))).to.equal('unauthenticated');
      expect(await refusalOf(find({ userID: 'eve' }))).to.equal('invalid_request userID');
      expect(await refusalOf(find({ orderId: '7' }))).to.equal('invalid_request orderId');
    });

    it('reads for one customer, whatever the input says', async () => {
      const orderId = await service.place({ userId: 'cleo' });
      const readPayments = service.get(ReadPayments);
      expect(await readPayments.forCustomer('cleo').find({ orderId })).to.include({ orderId });
      expect((await readPayments.forCustomer('cleo').list()).data).to.have.lengthOf(1);
      const other = readPayments.forCustomer('eve');
      for (const body of [{ userId: 'cleo' }, { readsAll: true }])
        expect(await refusalOf(other.find({ orderId, ...body }))).to.equal('payment_not_found');
      expect((await other.list({ userId: 'cleo' } as object)).data).to.deep.equal([]);
      expect(() => readPayments.forCustomer(undefined)).to.throw('Sign in first.');
    });

    it("lists a customer's payments in pages", async () => {
      const readPayments = service.get(ReadPayments);
      await service.place({ userId: 'ada' });
      await service.place({ userId: 'ada' });
      expect((await readPayments.list('ada')).data).to.have.lengthOf(2);
      expect((await readPayments.list('ada', { limit: 1 })).nextCursor).to.be.a('string');
      expect(await refusalOf(readPayments.list('ada', { limit: 101 }))).to.equal('invalid_request limit');
      expect(await refusalOf(readPayments.list(undefined as never))).to.equal('unauthenticated');
    });
  });
});
