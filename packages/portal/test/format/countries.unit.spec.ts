import { schemas } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { listCountries, withValue } from '../../src/format/countries.js';

describe('The list of countries', () => {
  it('has exactly the codes that the API accepts', () => {
    const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ'.split('');
    const accepted = letters
      .flatMap((first) => letters.map((second) => first + second))
      .filter((code) => schemas.requests.Address.shape.country.safeParse(code).success);
    expect(listCountries().map(({ value }) => value)).to.have.members(accepted);
  });

  it('is named and sorted in the language of the reader', () => {
    const labels = listCountries('de').map(({ label }) => label);
    expect(labels.slice(0, 2)).to.deep.equal(['Afghanistan', 'Ägypten']);
  });

  it('keeps a stored code that it does not know', () => {
    const countries = listCountries('en');
    expect(withValue(countries, 'UK')).to.deep.include({ value: 'UK', label: 'UK' });
    expect(withValue(countries, 'GB').filter(({ value }) => value === 'GB')).to.deep.equal([
      { value: 'GB', label: 'United Kingdom' },
    ]);
  });
});
