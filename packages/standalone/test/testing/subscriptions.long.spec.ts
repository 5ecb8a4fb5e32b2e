import { randomUUID } from 'node:crypto';
import { readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { defineEvent } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { type orderModule, OrderPolicy, type OrderToCheck } from '@ordermill/order-core';
import {
  type PageState,
  PaymentGateway,
  paymentModule,
  type PaymentPages,
  PaymentProviders,
  PaymentRepository,
  type RefundOutcome,
  StartCheckout,
} from '@ordermill/payment-core';
import { defineTypeOrmService, extendService, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { z } from 'zod';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const expiryMs = 3_600_000;

interface Recipe {
  readonly renewingOrders: typeof orderModule;
  readonly renewingPayments: typeof paymentModule;
  readonly open: PaymentPages['open'];
}

/** Runs the guide's two blocks as the body of a function, whose arguments are the names that the guide leaves to its reader. */
const loadRecipe = async (names: object): Promise<Recipe> => {
  const guide = await readFile(join(root, 'docs/guides/extending/add-a-payment-provider.md'), 'utf8');
  const section = guide.slice(guide.indexOf('## Charge subscriptions'));
  const [extensions = '', open = ''] = [...section.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code);
  const [imports = '', ...statements] = extensions.split(/^export /m);
  const program = `${imports} export default ({ ${Object.keys(names).join()} }) => {
    ${statements.join('')} return { renewingOrders, renewingPayments, ${open} };
  };`;
  const folder = await temporaryDirectory('ordermill-subscriptions-');
  try {
    await symlink(join(root, 'node_modules'), join(folder, 'node_modules'));
    const file = join(folder, 'recipe.mjs');
    await writeFile(file, program);
    const loaded = (await import(pathToFileURL(file).href)) as { default: (names: object) => Recipe };
    return loaded.default(names);
  } finally {
    await rm(folder, { recursive: true });
  }
};

class Card {
  /** One idempotency key for each charge that the provider tried. */
  readonly charges = new Set<string>();
  losesNextAnswer = false;

  constructor(private readonly status: 'paid' | 'pending' | 'declined') {}

  charge(key: string): object {
    this.charges.add(key);
    if (!this.losesNextAnswer) return { id: key, status: this.status };
    this.losesNextAnswer = false;
    throw new Error('socket hang up');
  }
}

const openPage = (pageId: string): PageState => ({ status: 'open', pageId, url: `https://paywell.example/${pageId}` });

class PriceList extends OrderPolicy {
  override checkOrder({ isTrusted, items }: OrderToCheck): void {
    if (!isTrusted && items.length === 0) throw new DomainError('unprocessable', 'no_items', 'Customers must order items.');
  }
}

describe('The subscriptions of the guide', () => {
  const cards = new Map<string, Card>();
  const links = new Map<string, string>();
  const tooEarly = defineEvent('plans.announced', z.object({}), { description: 'Arrives before its order.' });
  const plans = defineTypeOrmService({
    name: 'plans',
    events: { 'plans.due': z.object({ userId: z.string(), amount: z.string() }), 'plans.announced': tooEarly.data },
    adapters: () => ({}),
  });
  let recipe: Recipe;
  let shop: TestShop;
  let earlyCalls = 0;

  class Gateway extends PaymentGateway {
    constructor(private readonly open: PaymentPages['open']) {
      super();
    }

    override readonly pages: PaymentPages = {
      open: (checkout) => this.open(checkout),
      read: async (pageId) => (pageId.startsWith('card-') ? { status: 'processing', pageId } : openPage(pageId)),
      close: async () => ({ status: 'expired' }),
    };

    override async refund(): Promise<RefundOutcome> {
      return { status: 'succeeded' };
    }
  }

  before(async () => {
    const list = [
      { name: 'first', label: 'Has no stored cards', gateway: new Gateway(async ({ checkoutId }) => openPage(checkoutId)) },
      { name: 'paywell', label: 'Paywell', gateway: new Gateway((checkout) => recipe.open(checkout)) },
    ];
    recipe = await loadRecipe({
      payments: extendService(paymentModule, {
        wire: ({ value }) => value(PaymentProviders, { list }),
      }),
      paywell: {
        chargeStoredCard: (card: Card, _money: object, options: { idempotencyKey: string }) =>
          card.charge(options.idempotencyKey),
      },
      findCard: (orderId: string) => cards.get(orderId),
      openPage: ({ checkoutId }: { checkoutId: string }) => openPage(checkoutId),
      askCustomerToPay: (orderId: string, url: string) => links.set(orderId, url),
    });
    const delivered = new Set<string>();
    const payments = extendService(recipe.renewingPayments, {
      catalog: { 'plans.announced': tooEarly },
      adapters: (get, base) => ({
        handlers: {
          'payment.requested': async (event) => {
            await base.handlers['payment.requested']?.(event);
            if (delivered.has(event.id)) return;
            delivered.add(event.id);
            throw new Error('The first delivery always fails before its commit');
          },
          'plans.announced': async ({ subject: orderId }) => {
            earlyCalls += 1;
            const { url } = await get(StartCheckout).execute({
              orderId,
              requestedBy: 'plans',
              returnUrl: 'https://shop.example',
            });
            links.set(orderId, url);
          },
        },
      }),
    });
    const orders = extendService(recipe.renewingOrders, { wire: ({ provide }) => provide(OrderPolicy, PriceList) });
    shop = await startTestShop({
      services: [plans, orders, payments],
      env: {
        PAYMENT_GATEWAY: 'custom',
        CARD_ENTRY: 'hosted',
        PAYMENT_POLICY: 'card',
        PUBLIC_URL: 'https://shop.example',
        FULFILMENT: 'manual',
        PAYMENT_EXPIRY_MS: String(expiryMs),
        LOG_LEVEL: 'silent',
      },
    });
  });
  afterEach(() => sinon.restore());
  after(() => shop.stop());

  const publish = (type: string, subject: string, data: object): Promise<void> => {
    const unitOfWork = shop.get(plans, TypeOrmUnitOfWork);
    return unitOfWork.run(() => unitOfWork.publish({ type, subject, data }));
  };
  const renew = async (card?: Card, orderId: string = randomUUID()): Promise<string> => {
    if (card) cards.set(orderId, card);
    await publish('plans.due', orderId, { userId: 'ada', amount: '9.00' });
    return orderId;
  };
  const readStatus = async (orderId: string): Promise<string> => {
    const response = await shop.fetch(`/api/orders/${orderId}`, { user: 'ada' });
    return ((await response.json()) as { status: string }).status;
  };

  it('charges each renewal once, although events are repeated and an answer is lost', async () => {
    const card = new Card('paid');
    card.losesNextAnswer = true;
    const orderIds = [await renew(card), await renew(card), await renew(card)];
    await shop.idle();
    for (const orderId of orderIds) await renew(card, orderId);
    await shop.idle();

    expect(await Promise.all(orderIds.map(readStatus))).to.deep.equal(['confirmed', 'confirmed', 'confirmed']);
    expect(card.charges.size).to.equal(3);
    expect(orderIds.filter((orderId) => links.has(orderId))).to.deep.equal([]);
  });

  it('offers a page after one decline, and cancels that order when it expires, but waits for a pending charge', async () => {
    const declined = new Card('declined');
    const pending = new Card('pending');
    const orderIds = [await renew(declined), await renew(pending)];
    await shop.idle();
    expect(orderIds.map((orderId) => links.has(orderId))).to.deep.equal([true, false]);

    await shop.advance(2 * expiryMs);
    expect(await Promise.all(orderIds.map(readStatus))).to.deep.equal(['cancelled', 'created']);
    expect([declined.charges.size, pending.charges.size]).to.deep.equal([1, 1]);
  });

  it("leaves a subscriber's ordinary order to the payment page", async () => {
    const card = new Card('paid');
    await renew(card);
    const placed = await shop.fetch('/api/orders', { user: 'ada', json: { items: [{ name: 'Towel', price: '9.00' }] } });
    const { id } = (await placed.json()) as { id: string };
    await shop.idle();
    expect(links.has(id)).to.equal(false);

    const checkout = await shop.fetch(`/api/payments/${id}/checkout`, { user: 'ada', json: { provider: 'paywell' } });
    expect(await checkout.json()).to.have.property('url');
    expect(card.charges.size).to.equal(1);
  });

  it('retries a handler that calls StartCheckout before the payment exists', async () => {
    const orderId = randomUUID();
    await publish('plans.announced', orderId, {});
    await renew(undefined, orderId);
    await shop.idle();
    expect(links.has(orderId)).to.equal(true);
  });

  it('never lets such a handler wait, and gives up on an order that does not come', async () => {
    const orderId = randomUUID();
    const commit = sinon.spy(shop.get(paymentModule, PaymentRepository), 'commit');
    earlyCalls = 0;
    await publish('plans.announced', orderId, {});
    expect(await shop.idle().catch(String)).to.include('There is no payment for this order');
    expect(commit.args.filter(([id]) => id === orderId)).to.have.length(earlyCalls);
  });
});
