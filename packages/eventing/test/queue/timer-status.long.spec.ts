import { expect } from 'chai';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';
import { readTimersStatus } from '../../src/queue/timer-status.js';
import { Services } from '../support/services.js';

describe('The status of timers', () => {
  let services: Services;
  afterEach(() => services.close());

  it('counts failed timers that are due, due soon or stopped, and does not call a stopped timer late', async function () {
    services = await Services.create(this);
    await services.pool.query(`
      insert into eventing.timers (key, service, id, due, type, subject, metadata, error)
      select gen_random_uuid(), service, gen_random_uuid(), due, 'mail.due', 'a', '{}', error
      from (values ('shop', now() - interval '1 hour', null), ('shop', now(), 'due'), ('shop', now() + interval '100 s', 'due soon'),
        ('shop', now() + interval '1 day', 'too far ahead'), ('shop', 'infinity', 'stopped'), ('mail', 'infinity', 'stopped')
      ) timer (service, due, error)`);
    const read = (service: string) =>
      readTimersStatus({ database: services.database, service, onCommit: () => undefined }, defaultRetryPolicy);
    const shop = await read('shop');
    expect(shop.failing).to.equal(3);
    expect(shop.lateSeconds).to.be.within(3_600, 3_700);
    expect(await read('mail')).to.deep.equal({ lateSeconds: 0, failing: 1 });
  });
});
