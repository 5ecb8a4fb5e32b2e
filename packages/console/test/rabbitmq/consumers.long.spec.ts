import type { ActivityResponse, SystemProblem } from '@ordermill/contracts/library';
import { expect } from 'chai';
import type { TestConsole } from '../support/console.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { type Consumers, startConsumers } from '../support/consumers.js';

describe('The console for a service named order in another namespace', () => {
  let system: Consumers;
  let ops: TestConsole;
  let stop: (() => Promise<void>) | undefined;

  before(async function () {
    const { url: broker } = await privateRabbitmq(this);
    system = await startConsumers(broker);
    ({ ops, stop } = system);
  });
  after(() => stop?.());

  it('counts the failures of all consumers, and unrouted events', async () => {
    await system.publish('U-1', 'parcel.lost');
    const { deadLetterId } = await system.hold('U-2');
    await ops.call('DELETE', `/dead-letters/${deadLetterId}`);
    const sum = ([service]: readonly ActivityResponse[], field: 'unrouted' | 'deadLetters' | 'failed'): number =>
      service?.buckets.reduce((all, bucket) => all + (bucket[field] ?? 0), 0) ?? 0;
    const activity = await ops.list<ActivityResponse>(
      '/activity?minutes=5',
      (all) => sum(all, 'unrouted') > 0 && sum(all, 'deadLetters') > 0,
    );
    expect(sum(activity, 'failed')).to.be.at.least(1);
    expect((await ops.list<SystemProblem>('/problems'))[0]?.message).to.match(
      /^1 event reached no queue.*republish --service order/,
    );
  });
});
