import type { OrderResponse, Shipment } from '@ordermill/contracts';
import { expect } from 'chai';
import { ScanSession } from '../../src/pages/shop/scan-session.js';

const orderOf = (number: string, more: Partial<OrderResponse> = {}): OrderResponse =>
  ({
    id: `01a1fcaa-8b52-7417-a60b-52b7${number.toLowerCase()}`,
    userId: 'ada',
    status: 'confirmed',
    amount: '90.00',
    discount: '0.00',
    currency: 'EUR',
    items: [{ name: 'Mug', price: '9.00', quantity: 10, kind: 'goods', cancelled: more.cancellations ? 3 : 0 }],
    ...more,
  }) as OrderResponse;

const [first, second] = [orderOf('AAAA1111'), orderOf('BBBB2222', { reference: 'WEB-1042' })];

/** Scans without waiting, as a scanner does. The search finds every order, and fails for `offline`. */
const scanAll = async (codes: readonly string[], withLabels: boolean, others: readonly OrderResponse[] = []) => {
  let orders = [first, second, ...others];
  const sent: string[] = [];
  const refusals: string[] = [];
  const session = new ScanSession({
    search: (text) => (text === 'offline' ? Promise.reject(new Error('No connection.')) : Promise.resolve(orders)),
    send: ({ id }, shipment) => {
      if (shipment.trackingNumber === 'refused') return Promise.reject(new Error('The order is on hold.'));
      orders = orders.map((order) => (order.id === id ? { ...order, status: 'sent', shipment: shipment as Shipment } : order));
      sent.push([id.slice(-8, -4), shipment.carrier, shipment.trackingNumber].filter(Boolean).join(' '));
      return Promise.resolve();
    },
    report: ({ isSent, needsCheck, text }) => void ((isSent && !needsCheck) || refusals.push(text)),
    onWaiting: () => undefined,
  });
  const settings = { withLabels, carrier: 'Post' };
  const steps: Readonly<Record<string, () => Promise<void>>> = {
    skip: () => session.skipOrder(),
    'no label': () => session.sendWithoutLabel(settings),
  };
  await Promise.all(codes.map((code) => steps[code]?.() ?? session.scan(code, settings)));
  return { sent, refusals };
};

describe('Scanning', () => {
  it('sends an order by its number, however it is typed, or by its reference', async () => {
    expect(await scanAll([' #aaaa 1111\r', '', 'web-1042'], false)).to.deep.equal({ sent: ['aaaa', 'bbbb'], refusals: [] });
  });

  it('gives each label to the slip before it, also one that looks like a number', async () => {
    const { sent } = await scanAll(['AAAA1111', 'AAAA1111', '', 'PX\u001D1', 'BBBB2222', '12345678'], true);
    expect(sent).to.deep.equal(['aaaa Post PX1', 'bbbb Post 12345678']);
    expect((await scanAll(['AAAA1111V2', '12345678V1'], true)).sent).to.deep.equal(['aaaa Post 12345678V1']);
  });

  it('sends an order without a label, or skips it', async () => {
    expect((await scanAll(['AAAA1111', 'no label', 'BBBB2222', 'skip', 'PX1'], true)).sent).to.deep.equal(['aaaa Post']);
  });

  for (const [state, words] of [
    [{ status: 'cancelled' }, 'is cancelled'],
    [{ status: 'created' }, 'is not paid'],
    [{ status: 'sent' }, 'was sent before'],
    [{ onHold: true }, 'is on hold'],
  ] as const)
    it(`refuses an order that ${words}, and gives its label to no other order`, async () => {
      const { sent, refusals } = await scanAll(['AAAA1111', 'CCCC3333', 'PX3'], true, [orderOf('CCCC3333', state)]);
      expect(sent).to.deep.equal([]);
      expect(refusals).to.have.length(3);
      expect(refusals[0]).to.contain('#AAAA1111 for ada was not sent');
      expect(refusals[1]).to.contain(words);
    });

  const cancellations = [{ number: 1, lines: [{ line: 0, quantity: 3 }], refund: '27.00', createdAt: '' }];

  for (const [change, words] of [
    [{ addressVersion: 5 }, 'because its address was changed after this slip was printed'],
    [{ itemsVersion: 5, cancellations }, 'because pieces were cancelled after'],
    [{ itemsVersion: 5, status: 'sent', fulfilment: 'partial' }, 'because pieces were sent after'],
    [{ addressVersion: 5, itemsVersion: 5, cancellations }, 'because its address was changed and pieces were cancelled after'],
  ] as const)
    it(`refuses a slip ${words}, and takes a newer slip`, async () => {
      const others = [orderOf('CCCC3333', change)];
      const old = await scanAll(['CCCC3333V4', 'PX1'], true, others);
      expect(old.sent).to.deep.equal([]);
      expect(old.refusals[0]).to.contain(words);
      for (const code of ['CCCC3333V5', ' #cccc3333–v12\r'])
        expect(await scanAll([code], false, others)).to.deep.equal({ sent: ['cccc'], refusals: [] });
    });

  it('takes the number alone, unless pieces were cancelled or have left', async () => {
    const others = [
      orderOf('CCCC3333', { addressVersion: 5 }),
      orderOf('DDDD4444', { cancellations, reference: 'WEB-7' }),
      orderOf('EEEE5555', { status: 'sent', fulfilment: 'partial' }),
    ];
    const { sent, refusals } = await scanAll(['CCCC3333', 'DDDD4444', 'WEB-7', 'EEEE5555'], false, others);
    expect(sent).to.deep.equal(['cccc']);
    expect(refusals.join('\n')).to.match(/has cancelled pieces.*\n.*has cancelled pieces.*\n.*is partly sent/);
  });

  it('warns of a refund that cancelled items do not explain', async () => {
    const refunded = (amount: string) => [
      orderOf('CCCC3333', { cancellations, payment: { status: 'confirmed', refunded: amount } }),
    ];
    expect(await scanAll(['CCCC3333V9'], false, refunded('27.00'))).to.deep.equal({ sent: ['cccc'], refusals: [] });
    const { sent, refusals } = await scanAll(['CCCC3333V9'], false, refunded('30.00'));
    expect(sent).to.deep.equal(['cccc']);
    expect(refusals[0]).to.contain('is sent. It has a refund.');
    expect((await scanAll(['CCCC3333V9'], false, refunded('90.00'))).refusals[0]).to.contain('Nothing is paid for it.');
  });

  it('refuses a label that another order has', async () => {
    const { sent, refusals } = await scanAll(['AAAA1111', 'PX1', 'BBBB2222', 'px1'], true);
    expect(sent).to.deep.equal(['aaaa Post PX1']);
    expect(refusals).to.deep.equal(['The label px1 belongs to #AAAA1111 for ada already. #BBBB2222 for ada was not sent.']);
  });

  it('refuses a number that two orders have', async () => {
    const { sent, refusals } = await scanAll(['AAAA1111'], false, [{ ...first, id: first.id.replace('01a1', '02a1') }]);
    expect(sent).to.deep.equal([]);
    expect(refusals[0]).to.contain('Several orders');
  });

  it('reports failed requests, and goes on', async () => {
    const { sent, refusals } = await scanAll(['AAAA1111', 'offline', 'PX1', 'AAAA1111', 'refused', 'BBBB2222', 'PX2'], true);
    expect(sent).to.deep.equal(['bbbb Post PX2']);
    expect(refusals.join('\n')).to.match(
      /No connection\.\n.*Scan the slip first.*\n.*is not marked as sent\. The order is on hold/,
    );
  });
});
