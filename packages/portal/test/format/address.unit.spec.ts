import type { ShippingAddress } from '@ordermill/contracts';
import { expect } from 'chai';
import { addressText, oneLine } from '../../src/format/address.js';

describe('An address', () => {
  for (const [country, city, region, postalCode, lines] of [
    ['DE', 'Köln', null, '50667', '50667 Köln\nGermany'],
    ['US', 'Washington', 'DC', '20500', 'Washington DC 20500\nUnited States'],
    ['GB', 'London', null, 'NW1 6XE', 'London\nNW1 6XE\nUnited Kingdom'],
    ['AE', 'Dubai', null, null, 'Dubai\nUnited Arab Emirates'],
  ] as const)
    it(`is written as in ${country}`, () => {
      const address = { name: 'Ada', line1: 'Mill Lane', line2: null, city, region, postalCode, country };
      expect(addressText(address, 'en')).to.equal(`Ada\nMill Lane\n${lines}`);
    });

  it('shows every field but the phone, which pages label separately', () => {
    const fields: Record<Exclude<keyof ShippingAddress, 'country' | 'phone'>, string> = {
      name: 'Ada',
      company: 'Tea Ltd',
      line1: 'Mill Lane',
      line2: 'Flat 2',
      city: 'Leeds',
      region: 'Yorkshire',
      postalCode: 'LS1',
    };
    for (const country of ['DE', 'US', 'GB'])
      for (const value of Object.values(fields)) expect(addressText({ ...fields, country })).to.contain(value);
  });

  it('shows the lines of one field with a comma between them', () => {
    for (const between of ['\n', '\r\n', '\r', ' \n\n ', ',\n', '\v', '\f', '\u0085', '\u2028', '\u2029', '\n\t'])
      expect(oneLine(`\nFlat 2${between}14 Mill Lane\r\n`), JSON.stringify(between)).to.equal('Flat 2, 14 Mill Lane');
    const address = {
      name: 'Ada\nc/o Ben',
      line1: 'Flat 2\n14\tMill Lane',
      line2: null,
      city: 'Old Town\nLeeds',
      region: null,
      postalCode: null,
      country: 'GB',
    };
    expect(addressText(address, 'en')).to.equal('Ada, c/o Ben\nFlat 2, 14 Mill Lane\nOld Town, Leeds\nUnited Kingdom');
  });
});
