import { checkEnvironment, type Environment } from '@ordermill/http-kit';
import { expect } from 'chai';
import { readShopSettings, requiredShopSettings } from '../../src/config/shop.js';

const production = { NODE_ENV: 'production' };
const warnedAbout = (env: Environment): readonly string[] => readShopSettings(env).warnings.map(({ setting }) => setting);
const start =
  (env: Environment, ...services: string[]) =>
  () =>
    checkEnvironment(env, [requiredShopSettings(services.map((name) => ({ name })))]);

describe('The settings of a shop', () => {
  it('are required in production by the services that enforce them, and named together with their safe values', () => {
    expect(start(production, 'order', 'payment')).to.throw(
      /ORDER_PLACEMENT: .*storefront.*\n +FULFILMENT: .*manual.*\n +CARD_ENTRY: .*hosted/,
    );
    expect(start({ ...production, ORDER_PLACEMENT: 'customer', FULFILMENT: ' ' }, 'order')).to.throw(/:\n +FULFILMENT: .*$/);
    expect(start({ ...production, CARD_ENTRY: 'direct' }, 'payment', 'voucher')).not.to.throw();
    expect(start({}, 'order', 'payment')).not.to.throw();
  });

  it('give the other programs a warning for each one that is unset in production', () => {
    expect(warnedAbout({})).to.deep.equal([]);
    expect(warnedAbout(production)).to.deep.equal(['ORDER_PLACEMENT', 'FULFILMENT', 'CARD_ENTRY']);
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
