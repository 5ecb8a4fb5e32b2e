import { expect } from 'chai';
import { translateError } from '../../src/event-sourcing/database-errors.js';

describe('An outage of the database', () => {
  const translate = (code: string) => translateError(Object.assign(new Error('from the server'), { code }));

  it('names a full disk, because the server can be reached', () => {
    expect(translate('53100')).to.include({ code: 'store_unavailable', message: "the database's disk is full" });
    expect(translate('57P01')).to.include({ code: 'store_unavailable', message: 'the database cannot be reached' });
  });
});
