import { expect } from 'chai';
import { historiesAfter } from '../src/histories.js';
import type { LoggedEvent } from '../src/stored-state.js';

const created = (description: string, amount = '207.00', currency = 'EUR'): LoggedEvent => ({
  stream: 'order-1',
  version: 1,
  id: 'event',
  type: 'order.created',
  schemaVersion: 1,
  subject: '1',
  time: new Date(0),
  data: { description, amount, currency },
  source: '/order',
  actor: 'user-1',
  internal: false,
});
const accepted = (cancelled?: boolean) => [{ id: '1', number: 1, askedAt: 0, ...(cancelled === undefined ? {} : { cancelled }) }];
const historiesOf = (event: LoggedEvent, cancelled?: boolean) => historiesAfter(accepted(cancelled))(event);
const lastOf = (event: LoggedEvent, cancelled?: boolean) => [
  ...new Set(historiesOf(event, cancelled).map(({ order }) => order.at(-1))),
];

describe('The expected histories of an order', () => {
  it('depend on its description', () => {
    expect(lastOf(created('test 1/1'))).to.deep.equal(['order.delivered']);
    expect(lastOf(created('xxx 1/1'))).to.deep.equal(['order.cancelled']);
    expect(lastOf(created('coin 1/1'))).to.have.members(['order.delivered', 'order.cancelled']);
  });

  it('have a voucher only above the threshold and in its currency', () => {
    expect(historiesOf(created('test', '100.01'))[0]?.voucher).to.deep.equal(['voucher.issued']);
    expect(historiesOf(created('test', '100.00'))[0]?.voucher).to.deep.equal([]);
    expect(historiesOf(created('test', '20000', 'JPY'))[0]?.voucher).to.deep.equal([]);
  });

  it('depend on the answer to its cancellation', () => {
    expect(lastOf(created('test'), true)).to.deep.equal(['order.cancelled']);
    expect(lastOf(created('coin'), false)).to.deep.equal(['order.delivered']);
  });

  it('have no captured payment when it was cancelled', () => {
    for (const { payment } of historiesOf(created('test'), true)) expect(payment.at(-1)).not.to.equal('payment.confirmed');
  });
});
