import type { Environment } from '@ordermill/http-kit';
import { expect } from 'chai';
import { readShopSettings } from '../../src/config/shop.js';

const warnedAbout = (env: Environment, service?: string): readonly string[] =>
  readShopSettings(env, service).warnings.map(({ setting }) => setting);

describe('The settings of a shop', () => {
  it('give a warning for each one that is unset in production', () => {
    const production = { NODE_ENV: 'production' };
    expect(warnedAbout({})).to.deep.equal([]);
    expect(warnedAbout(production)).to.deep.equal(['ORDER_PLACEMENT', 'FULFILMENT', 'CARD_ENTRY']);
    expect(warnedAbout(production, 'payment')).to.deep.equal(['CARD_ENTRY']);
    expect(warnedAbout({ ...production, ORDER_PLACEMENT: 'customer', FULFILMENT: '', CARD_ENTRY: 'hosted' })).to.deep.equal([
      'FULFILMENT',
    ]);
  });

  it('take the lines of the address, however a line break is written', () => {
    for (const lineBreak of ['\n', '\r\n', ' \\n ', '\\r\\n', '\u2028', '\n\n'])
      expect(readShopSettings({ SHOP_ADDRESS: `Unit 2, Mill Lane${lineBreak}Leeds\n` }).address).to.equal(
        'Unit 2, Mill Lane\nLeeds',
      );
    expect(() => readShopSettings({ SHOP_NAME: 'x'.repeat(201) })).to.throw('SHOP_NAME: must have at most 200 characters');
  });

  it('are read in any letter case, and name a wrong value', () => {
    expect(readShopSettings({ FULFILMENT: ' Manual' }).fulfilment).to.equal('manual');
    expect(() => readShopSettings({ FULFILMENT: 'hand' })).to.throw('FULFILMENT: must be timer or manual');
  });
});
