import { randomUUID } from 'node:crypto';
import { orderNumberOf } from '@ordermill/contracts';
import { readEnvironment, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import sinon from 'sinon';
import { IsNull, Not } from 'typeorm';
import { mail } from '../../src/mail/index.js';
import { RecipientEntity } from '../../src/mail/recipients.js';
import { permute } from '../permutations.js';
import { TestSmtpServer } from './smtp-server.js';

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

const order = { userId: 'ada', amount: '120.00', currency: 'EUR', discount: '0.00' };
const customer = { id: 'ada', email: 'ada@example.org', name: 'Ada' };
const created = { ...order, description: '', paymentMode: 'auto' as const, items: [], customer };
const shipment = { carrier: 'Post', trackingNumber: 'PX123', trackingUrl: null };
const voucher = { code: '7GKQ-M2XW-94TB', userId: 'ada', amount: '5.00', currency: 'EUR', expiresAt: '2030-03-01T12:00:00Z' };

describe('The mail service', () => {
  const smtp = new TestSmtpServer();
  let shop: TestShop;
  let orderId: string;

  before(async () => {
    shop = await startTestShop({ services: [mail], env: { SMTP_URL: await smtp.start(), LOG_LEVEL: 'error' } });
  });
  beforeEach(() => {
    orderId = randomUUID();
  });
  afterEach(() => {
    smtp.reset();
    sinon.restore();
  });
  after(() => Promise.all([smtp.stop(), shop.stop()]));

  const isAddressStored = (): Promise<boolean> =>
    shop.get(mail, TypeOrmUnitOfWork).manager.existsBy(RecipientEntity, { orderId, email: Not(IsNull()) });

  it('tells the customer about a shipment', async () => {
    await shop.given('order.created', orderId, created);
    await shop.given('order.sent', orderId, { ...order, shipment });
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.recipients).to.deep.equal(['ada@example.org']);
    expect(smtp.mails[0]?.subject).to.equal(`Your order #${orderNumberOf(orderId)} is on its way`);
    expect(smtp.mails[0]?.text).to.contain('Hello Ada,').and.contain('Tracking number: PX123');
  });

  it('writes to the newest address, in whatever order the order and its corrections arrive', async () => {
    const correct = (email: string, sequence: number) => () =>
      shop.given('order.customer-changed', orderId, { ...order, customer: { ...customer, email } }, { sequence });
    const steps = [
      () => shop.given('order.created', orderId, created),
      correct('old@example.com', 2),
      correct('new@example.com', 3),
    ];
    for (const arrivals of permute(steps)) {
      orderId = randomUUID();
      for (const step of arrivals) await step();
      await shop.given('order.sent', orderId, order);
    }
    expect(smtp.mails.flatMap(({ recipients }) => recipients)).to.deep.equal(Array(6).fill('new@example.com'));
  });

  it('keeps a correction if the order arrives hours later', async () => {
    await shop.given('order.customer-changed', orderId, { ...order, customer: { ...customer, email: 'ada@example.com' } });
    await shop.advance(120 * minuteMs);
    await shop.given('order.created', orderId, created);
    await shop.given('order.sent', orderId, order);
    expect(smtp.mails.map(({ recipients }) => recipients)).to.deep.equal([['ada@example.com']]);
  });

  it('sends one mail for each parcel', async () => {
    await shop.given('order.created', orderId, created);
    await shop.given('order.sent', orderId, { ...order, shipment, inParcels: true });
    await shop.given('order.parcel-sent', orderId, { ...order, shipment, number: 1, lines: [] });
    await shop.given('order.parcel-sent', orderId, { ...order, number: 2, lines: [] });
    expect(smtp.mails.map(({ subject }) => subject?.slice(0, 8))).to.deep.equal(['Parcel 1', 'Parcel 2']);
  });

  it('tells the customer about a corrected tracking number', async () => {
    await shop.given('order.created', orderId, created);
    await shop.given('order.shipment-changed', orderId, { ...order, shipment: { ...shipment, trackingNumber: 'PX456' } });
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.text).to.contain('new tracking details').and.contain('Tracking number: PX456');
  });

  it('sends one mail for each parcel whose tracking number is corrected', async () => {
    await shop.given('order.created', orderId, created);
    await shop.given('order.shipment-changed', orderId, { ...order, shipment });
    await shop.given('order.parcel-tracking-changed', orderId, { ...order, shipment, number: 1, lines: [] });
    const second = { ...shipment, trackingNumber: 'PX789' };
    await shop.given('order.parcel-tracking-changed', orderId, { ...order, shipment: second, number: 2, lines: [] });
    expect(smtp.mails).to.have.lengthOf(2);
    expect(smtp.mails[1]?.text).to.contain('Parcel 2 of').and.contain('Tracking number: PX789');
  });

  it('tells the customer about a voucher, also if its event overtakes the order', async () => {
    await shop.given('voucher.issued', orderId, voucher);
    await shop.given('order.created', orderId, created);
    await shop.advance(minuteMs);
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.text).to.contain('7GKQ-M2XW-94TB').and.contain('2030-03-01');
  });

  it('sends a mail once the mail server accepts it again', async () => {
    await shop.given('order.created', orderId, created);
    smtp.refusal = { code: 451, text: '4.3.0 try again later' };
    await shop.given('order.sent', orderId, order);
    expect(smtp.mails).to.deep.equal([]);
    smtp.refusal = undefined;
    await shop.idle();
    expect(smtp.mails).to.have.lengthOf(1);
  });

  describe('while the mails for a shipment and a voucher wait for the mail server', () => {
    beforeEach(async () => {
      await shop.given('order.created', orderId, created);
      smtp.refusal = { code: 451, text: '4.3.0 try again later' };
      await shop.given('order.sent', orderId, order);
      await shop.given('voucher.issued', orderId, voucher);
    });

    it('skips both if the order is cancelled', async () => {
      await shop.given('order.cancelled', orderId, { ...order, reason: 'cancelled_by_user' });
      smtp.refusal = undefined;
      await shop.advance(120 * minuteMs);
      expect(smtp.mails).to.deep.equal([]);
    });

    it('skips the mail for the voucher if the voucher is revoked', async () => {
      await shop.given('voucher.revoked', orderId, { ...voucher, reason: 'order_refunded' });
      smtp.refusal = undefined;
      await shop.advance(120 * minuteMs);
      expect(smtp.mails.map(({ subject }) => subject)).to.deep.equal([`Your order #${orderNumberOf(orderId)} is on its way`]);
    });
  });

  it('sends nothing if the cancellation overtakes the order', async () => {
    await shop.given('order.cancelled', orderId, { ...order, reason: 'cancelled_by_user' });
    await shop.given('order.created', orderId, created);
    await shop.given('order.sent', orderId, order);
    expect(smtp.mails).to.deep.equal([]);
  });

  it('sends nothing about an order without an address, and warns only if the order is unknown', async () => {
    const warn = sinon.stub(console, 'warn');
    await shop.given('order.created', orderId, { ...created, customer: null });
    await shop.given('order.sent', orderId, order);
    orderId = randomUUID();
    await shop.given('order.sent', orderId, order);
    await shop.advance(120 * minuteMs);
    expect(smtp.mails).to.deep.equal([]);
    expect(warn.args).to.deep.equal([[`mail: nothing was sent about order ${orderId}, because its address is unknown`]]);
  });

  it('deletes the address 14 days after the delivery, and stores no later correction', async () => {
    await shop.given('order.created', orderId, created);
    await shop.given('order.delivered', orderId, order);
    await shop.advance(13 * dayMs);
    expect(await isAddressStored()).to.equal(true);
    await shop.advance(2 * dayMs);
    await shop.given('order.customer-changed', orderId, { ...order, customer }, { sequence: 9 });
    expect(await isAddressStored()).to.equal(false);
  });

  it('deletes the address just as soon if the cancellation overtakes the order', async () => {
    await shop.given('order.cancelled', orderId, { ...order, reason: 'cancelled_by_user' });
    await shop.given('order.created', orderId, created);
    await shop.advance(15 * dayMs);
    expect(await isAddressStored()).to.equal(false);
  });

  it('deletes the address of an order that never ends', async () => {
    await shop.given('order.created', orderId, created);
    await shop.advance(181 * dayMs);
    expect(await isAddressStored()).to.equal(false);
  });

  it('needs a mail server and a sender in production', () => {
    expect(() => readEnvironment({ NODE_ENV: 'production' }, mail.settings)).to.throw(/SMTP_URL[^]*MAIL_FROM/);
  });
});
