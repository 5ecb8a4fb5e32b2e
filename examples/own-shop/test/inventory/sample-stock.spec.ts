import { expect } from 'chai';
import sinon from 'sinon';
import { AddSampleStock1770000000001 } from '../../src/inventory/adapters/migrations/1770000000001-add-sample-stock.js';

describe('The sample stock', () => {
  afterEach(() => sinon.restore());

  const isAddedIn = async (NODE_ENV: string): Promise<boolean> => {
    sinon.stub(process, 'env').value({ NODE_ENV });
    const query = sinon.stub().resolves();
    await new AddSampleStock1770000000001().up({ query });
    return query.called;
  };

  it('is added in development', async () => {
    expect(await isAddedIn('development')).to.equal(true);
  });

  it('is not added in production', async () => {
    expect(await isAddedIn('production')).to.equal(false);
  });
});
