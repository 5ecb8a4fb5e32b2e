import { expect } from 'chai';
import sinon from 'sinon';
import { type AppMiddleware, createLogger, hostedRoutes } from '../src/index.js';

describe('hostedRoutes', () => {
  it('passes every request on if the hosted services have no routes', async () => {
    const next = sinon.stub().resolves();
    await hostedRoutes(createLogger('silent'), [])({} as Parameters<AppMiddleware>[0], next);
    expect(next.callCount).to.equal(1);
  });
});
