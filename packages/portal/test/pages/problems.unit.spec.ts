import { judgeStatus } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { describeProblems, describeShopWork } from '../../src/pages/ops/problems.js';

describe('What needs the attention of operators', () => {
  const problem = { service: 'payment', severity: 'error', message: '' } as const;

  it('is shown in the order of the status, with a link to the page that helps', () => {
    const problems = [
      { ...problem, code: 'dead_letters', message: '1,200 dead letters.' },
      { ...problem, code: 'unheard_of', severity: 'warning', message: 'look.' },
    ] as const;
    expect(describeProblems(problems, true)).to.deep.equal([
      {
        isUrgent: true,
        title: 'The payment service has dead letters',
        text: '1,200 dead letters.',
        to: '/ops/dead-letters',
        act: 'Open dead letters',
      },
      { isUrgent: false, title: 'The payment service needs attention', text: 'Look.' },
    ]);
  });

  it('is one notice for all problems that an outage explains', () => {
    const found = ['order', 'payment'].flatMap((service) => [
      { ...problem, service, code: 'broker_disconnected', unreachable: true, message: 'the connection was refused.' },
      { ...problem, service, code: 'no_consumer' },
    ]);
    const { problems, outages } = judgeStatus([], [...found, { ...problem, code: 'dead_letters' }]);
    expect(describeProblems(problems, true, outages).map(({ title }) => title)).to.deep.equal([
      'RabbitMQ does not work for the order service and payment service',
      'The payment service has dead letters',
    ]);
  });

  it('is not the work that Today lists, which takes one line, except in a console without the shop', () => {
    const reported = [
      { ...problem, code: 'refund_stopped', orderId: 'a' },
      { ...problem, code: 'dispute_open', orderId: 'b' },
      { ...problem, code: 'gateway_key_refused' },
    ];
    expect(describeProblems(reported, true).map(({ title }) => title)).to.deep.equal(['The payment service needs attention']);
    expect(describeShopWork(reported, true)).to.match(/^2 payment cases/);
    expect(describeShopWork([...reported, { ...problem, code: 'more_payments' }], true)).to.match(/^More than 2 payment cases/);
    expect(describeProblems(reported, false)).to.have.length(3);
    expect(describeShopWork(reported, false)).to.equal(undefined);
  });
});
