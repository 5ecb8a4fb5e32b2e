import { expect } from 'chai';
import { overrideDiscards, recordDiscards } from '../../src/postgres/discards.js';
import { Services } from '../support/services.js';

describe('Overriding a discard', () => {
  let services: Services;
  after(() => services.close());

  it('keeps the records of handled and erased events, and those of other consumers', async function () {
    services = await Services.create(this);
    const { pool, database } = services;
    await pool.query(`insert into eventing.inbox (service, source, id, tries) values ('shop', '/shop', 'handled', 1)`);
    await pool.query(`select eventing.skip_event('shop', '/shop', 'erased')`);
    const events = ['discarded', 'erased', 'handled'].map((id) => ({ source: '/shop', id }));
    await recordDiscards(database, 'shop', events);
    await recordDiscards(database, 'shop.mail', events.slice(0, 1));

    await overrideDiscards(database, 'shop', events);
    const { rows } = await pool.query<{ key: string }>(`select service || ': ' || id as key from eventing.inbox`);
    expect(rows.map(({ key }) => key)).to.have.members([
      'shop: erased',
      'shop: erased erased',
      'shop: handled',
      'shop.mail: discarded',
    ]);
  });
});
