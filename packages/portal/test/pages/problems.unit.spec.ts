import type { QueueResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { describeShopWork, problemsOf, type SystemState } from '../../src/pages/ops/problems.js';

const queue = (service: string, role: QueueResponse['role'], ready: number, consumers = 0): QueueResponse => ({
  service,
  queue: `ordermill.${service}.${role}`,
  role,
  ready,
  consumers,
});

const healthy: SystemState = {
  queues: [queue('order', 'events', 4, 1), queue('order', 'dead letters', 0), queue('payment', 'events', 0, 2)],
  relays: [{ service: 'order', leading: true, pending: 7, lagSeconds: 9.9 }],
  timers: [{ service: 'order', waiting: 3, overdue: 1, failing: 0, nextDue: null }],
  projections: [],
  unavailable: [],
};
const titles = (change: Partial<SystemState>) => problemsOf({ ...healthy, ...change }).map(({ title }) => title);

describe('What needs the attention of operators', () => {
  it('is nothing in a healthy system', () => {
    expect(titles({})).to.deep.equal([]);
  });

  it('is a queue that could not be counted, whose consumer is not called stopped', () => {
    const queues = [queue('order', 'events', 0), { ...queue('order', 'dead letters', 0), unknown: true }];
    expect(titles({ queues })).to.deep.equal(['The queues of the order service cannot be counted']);
  });

  it('is not the work that Today lists, which takes one line, except in a console without the shop', () => {
    const problem = { service: 'payment', severity: 'error', message: '' } as const;
    const reported = [
      { ...problem, code: 'refund_stopped', orderId: 'a' },
      { ...problem, code: 'dispute_open', orderId: 'b' },
      { ...problem, code: 'gateway_key_refused' },
    ];
    expect(titles({ reported, isShop: true })).to.deep.equal(['The payment service needs attention']);
    expect(describeShopWork({ reported, isShop: true })).to.match(/^2 payment cases/);
    const more = [...reported, { ...problem, code: 'more_payments' }];
    expect(describeShopWork({ reported: more, isShop: true })).to.match(/^More than 2 payment cases/);
    expect(titles({ reported, isShop: false })).to.have.length(3);
    expect(describeShopWork({ reported, isShop: false })).to.equal(undefined);
  });

  it('is only the database of a service whose consumers could not be read', () => {
    const queues = [queue('webhook', 'events', 0), queue('webhook.deliveries', 'events', 3)];
    const relays = [{ service: 'order', leading: false, pending: 0, lagSeconds: 0 }];
    expect(titles({ queues, relays, unavailable: ['order', 'webhook'] })).to.deep.equal([
      'The database of the order service cannot be read',
      'The database of the webhook service cannot be read',
    ]);
  });

  it('begins with services that do not work, and ends with dead letters', () => {
    const queues = [queue('order', 'dead letters', 1_200), queue('order', 'events', 4), queue('payment', 'events', 0, 2)];
    expect(titles({ queues, relays: [{ service: 'payment', leading: true, pending: 7, lagSeconds: 10 }] })).to.deep.equal([
      'The order service receives no messages',
      'The payment service publishes its events late',
      '1,200 dead letters',
    ]);
  });

  it('is a stopped service without a queue, but not before the queues are known', () => {
    const relays = [
      { service: 'order', leading: false, pending: 0, lagSeconds: 0 },
      { service: 'shop', leading: false, pending: 0, lagSeconds: 0 },
    ];
    expect(titles({ relays })).to.deep.equal(['The shop service is not running']);
    expect(titles({ relays, queues: undefined })).to.deep.equal([]);
  });

  it('is whatever could not be checked, once and with its reason', () => {
    const reported = [
      { service: 'order', code: 'database_unavailable', severity: 'error', message: 'Too many connections.' },
    ] as const;
    const problems = problemsOf({ ...healthy, reported, unavailable: ['order'], failures: ['No answer.'] });
    expect(problems.map(({ text }) => text)).to.deep.equal(['No answer.', 'Too many connections.']);
  });

  it('is not a backlog that moves', () => {
    expect(titles({ relays: [{ service: 'order', leading: true, pending: 7, lagSeconds: 12, moving: true }] })).to.deep.equal([]);
  });
});
