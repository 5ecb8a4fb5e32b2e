import { randomUUID } from 'node:crypto';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { orderNumberOf } from '@ordermill/contracts';
import { createEventing, type Eventing } from '@ordermill/eventing';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import { readEnvironment } from '@ordermill/service-kit';
import { startEmbeddedPostgres } from '@ordermill/standalone';
import { expect } from 'chai';
import sinon from 'sinon';
import { DataSource, type EntityManager } from 'typeorm';
import { keepAddresses, type MailEventing, sendMails } from '../../src/mail/handlers.js';
import { mail } from '../../src/mail/index.js';
import { SmtpMailer } from '../../src/mail/mailer.js';
import { AddCancellations1770000000001, CreateRecipients1770000000000, RecipientEntity } from '../../src/mail/recipients.js';
import { TestSmtpServer } from './smtp-server.js';

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

const order = { userId: 'ada', amount: '120.00', currency: 'EUR', discount: '0.00' };
const customer = { id: 'ada', email: 'ada@example.org', name: 'Ada' };
const created = { ...order, description: '', paymentMode: 'auto', items: [], customer };
const shipment = { carrier: 'Post', trackingNumber: 'PX123', trackingUrl: null };
const voucher = { code: '7GKQ-M2XW-94TB', userId: 'ada', amount: '5.00', currency: 'EUR', expiresAt: '2030-03-01T12:00:00Z' };

describe('The mail service', () => {
  const smtp = new TestSmtpServer();
  /** Only what has started is stopped, in reverse order. */
  const cleanUps: (() => Promise<unknown>)[] = [];
  let dataSource: DataSource;
  let eventing: Eventing<EntityManager>;
  let orderId: string;

  before(async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'mail-test-'));
    cleanUps.push(() => rm(dataDir, { recursive: true }));
    await chmod(dataDir, 0o711); // PostgreSQL runs as another user if the tests run as root
    const postgres = await startEmbeddedPostgres({ dataDir });
    cleanUps.push(() => postgres.stop());
    dataSource = await new DataSource({
      type: 'postgres',
      url: postgres.url,
      entities: [RecipientEntity],
      migrations: [CreateRecipients1770000000000, AddCancellations1770000000001],
      migrationsRun: true,
    }).initialize();
    cleanUps.push(() => dataSource.destroy());

    const mailer = new SmtpMailer(await smtp.start(), 'shop@example.org');
    cleanUps.push(() => smtp.stop());

    // In a namespace of its own, the test may publish the shop's events.
    eventing = createEventing({ service: 'mail', namespace: 'test', database: fromTypeOrm(dataSource), onError: () => {} });
    const withShopTypes = eventing as unknown as MailEventing;
    keepAddresses(withShopTypes);
    sendMails(withShopTypes, dataSource, mailer);
    await eventing.start();
    cleanUps.push(() => eventing.stop());
  });
  beforeEach(() => {
    orderId = randomUUID();
  });
  afterEach(() => {
    smtp.reset();
    sinon.restore();
  });
  after(async () => {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  });

  /** Resolves when the mail service has handled or postponed the event. */
  const publish = async (type: string, data: object): Promise<void> => {
    await dataSource.transaction((tx) => eventing.publish(tx, { type, subject: orderId, data }));
    await eventing.advance(0);
  };
  const isAddressStored = (): Promise<boolean> => dataSource.manager.existsBy(RecipientEntity, { orderId });

  it('tells the customer about a shipment', async () => {
    await publish('order.created', created);
    await publish('order.sent', { ...order, shipment });
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.recipients).to.deep.equal(['ada@example.org']);
    expect(smtp.mails[0]?.subject).to.equal(`Your order #${orderNumberOf(orderId)} is on its way`);
    expect(smtp.mails[0]?.text).to.contain('Hello Ada,').and.contain('Tracking number: PX123');
  });

  it('sends one mail for each parcel', async () => {
    await publish('order.created', created);
    await publish('order.sent', { ...order, shipment, inParcels: true });
    await publish('order.parcel-sent', { ...order, shipment, number: 1, lines: [] });
    await publish('order.parcel-sent', { ...order, number: 2, lines: [] });
    expect(smtp.mails.map(({ subject }) => subject?.slice(0, 8))).to.deep.equal(['Parcel 1', 'Parcel 2']);
  });

  it('tells the customer about a corrected tracking number', async () => {
    await publish('order.created', created);
    await publish('order.shipment-changed', { ...order, shipment: { ...shipment, trackingNumber: 'PX456' } });
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.text).to.contain('new tracking details').and.contain('Tracking number: PX456');
  });

  it('sends one mail for each parcel whose tracking number is corrected', async () => {
    await publish('order.created', created);
    await publish('order.shipment-changed', { ...order, shipment });
    await publish('order.parcel-tracking-changed', { ...order, shipment, number: 1, lines: [] });
    const second = { ...shipment, trackingNumber: 'PX789' };
    await publish('order.parcel-tracking-changed', { ...order, shipment: second, number: 2, lines: [] });
    expect(smtp.mails).to.have.lengthOf(2);
    expect(smtp.mails[1]?.text).to.contain('Parcel 2 of').and.contain('Tracking number: PX789');
  });

  it('tells the customer about a voucher, also if its event overtakes the order', async () => {
    await publish('voucher.issued', voucher);
    await publish('order.created', created);
    await eventing.advance(minuteMs);
    expect(smtp.mails).to.have.lengthOf(1);
    expect(smtp.mails[0]?.text).to.contain('7GKQ-M2XW-94TB').and.contain('2030-03-01');
  });

  it('sends a mail once the mail server accepts it again', async () => {
    await publish('order.created', created);
    smtp.refusal = { code: 451, text: '4.3.0 try again later' };
    await publish('order.sent', order);
    await eventing.advance(30 * minuteMs);
    smtp.refusal = undefined;
    await eventing.advance(60 * minuteMs);
    expect(smtp.mails).to.have.lengthOf(1);
  });

  describe('while the mails for a shipment and a voucher wait for the mail server', () => {
    beforeEach(async () => {
      await publish('order.created', created);
      smtp.refusal = { code: 451, text: '4.3.0 try again later' };
      await publish('order.sent', order);
      await publish('voucher.issued', voucher);
    });

    it('skips both if the order is cancelled', async () => {
      await publish('order.cancelled', { ...order, reason: 'cancelled_by_user' });
      smtp.refusal = undefined;
      await eventing.advance(120 * minuteMs);
      expect(smtp.mails).to.deep.equal([]);
    });

    it('skips the mail for the voucher if the voucher is revoked', async () => {
      await publish('voucher.revoked', { ...voucher, reason: 'order_refunded' });
      smtp.refusal = undefined;
      await eventing.advance(120 * minuteMs);
      expect(smtp.mails.map(({ subject }) => subject)).to.deep.equal([`Your order #${orderNumberOf(orderId)} is on its way`]);
    });
  });

  it('sends nothing if the cancellation overtakes the order', async () => {
    await publish('order.cancelled', { ...order, reason: 'cancelled_by_user' });
    await publish('order.created', created);
    await publish('order.sent', order);
    expect(smtp.mails).to.deep.equal([]);
  });

  it('sends nothing about an order without an address, and warns only if the order is unknown', async () => {
    const warn = sinon.stub(console, 'warn');
    await publish('order.created', { ...created, customer: null });
    await publish('order.sent', order);
    orderId = randomUUID();
    await publish('order.sent', order);
    await eventing.advance(120 * minuteMs);
    expect(smtp.mails).to.deep.equal([]);
    expect(warn.args).to.deep.equal([[`mail: nothing was sent about order ${orderId}, because its address is unknown`]]);
  });

  it('deletes the address 14 days after the delivery', async () => {
    await publish('order.created', created);
    await publish('order.delivered', order);
    await eventing.advance(13 * dayMs);
    expect(await isAddressStored()).to.equal(true);
    await eventing.advance(2 * dayMs);
    expect(await isAddressStored()).to.equal(false);
  });

  it('deletes the address just as soon if the cancellation overtakes the order', async () => {
    await publish('order.cancelled', { ...order, reason: 'cancelled_by_user' });
    await publish('order.created', created);
    await eventing.advance(15 * dayMs);
    expect(await isAddressStored()).to.equal(false);
  });

  it('deletes the address of an order that never ends', async () => {
    await publish('order.created', created);
    await eventing.advance(181 * dayMs);
    expect(await isAddressStored()).to.equal(false);
  });

  it('needs a mail server and a sender in production', () => {
    expect(() => readEnvironment({ NODE_ENV: 'production' }, mail.settings)).to.throw(/SMTP_URL[^]*MAIL_FROM/);
  });
});
