import { findSchemaChanges } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { services } from '../src/services.js';

describe('The migrations', () => {
  it('match the entities of each service', async () => {
    const added = services.filter((service) => 'kind' in service);
    const changes = await Promise.all(added.map(findSchemaChanges));
    expect(changes.flatMap(({ up }) => up)).to.deep.equal([]);
  });
});
