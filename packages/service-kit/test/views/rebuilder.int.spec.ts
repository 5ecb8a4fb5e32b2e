import { accountCatalog as catalog, openAccounts } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { Rebuilder } from '../../src/views/rebuilder.js';

describe('The rebuilder', () => {
  it('reports no interrupted rebuild when the database fails while no rebuild runs', async () => {
    const { database } = await openAccounts();
    const query = sinon.stub(database, 'query').rejects(new Error('The database is down'));
    const [onError, onPollError] = [sinon.spy(), sinon.spy()];
    const rebuilder = new Rebuilder({ database, catalog, projections: [], onError, onPollError });
    rebuilder.start();
    await until(() => onPollError.called);
    await rebuilder.drain();
    query.restore();
    await database.close();
    expect(onError.callCount).to.equal(0);
  });
});
