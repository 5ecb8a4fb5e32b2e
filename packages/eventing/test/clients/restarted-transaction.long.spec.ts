import { expect } from 'chai';
import { withServices } from '../features/jobs/support.js';
import { writeEffect } from '../support/services.js';

describe('A handler that rolls back and begins a new transaction in one query', () => {
  it(
    'fails, because its effect and the record of its event are gone',
    withServices(async (services) => {
      const shop = services.open({ retry: { attempts: 1, delays: [] } }).on('thing.made', async (event, tx) => {
        await writeEffect(event, tx);
        await tx.query('rollback; begin');
      });
      await shop.start();
      await services.publish(shop, ['a1']);
      expect(await services.deadLetters('shop', 1)).to.deep.equal(['a exhausted']);
    }),
  );
});
