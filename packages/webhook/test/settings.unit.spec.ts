import { type Environment, readEnvironment } from '@ordermill/service-kit';
import { expect } from 'chai';
import { webhookSettings } from '../src/settings.js';

const valid = { WEBHOOK_URL: 'https://www.example.org/webhooks', WEBHOOK_SECRET: `whsec_${btoa('k'.repeat(64))}` };
const read = (env: Environment) => readEnvironment({ ...valid, ...env }, webhookSettings);
const types = ['order.sent', 'payment.refunded', 'voucher.issued', 'stock.item.moved'];

describe('The settings of webhooks', () => {
  it('are ignored without WEBHOOK_URL', () => {
    expect(read({ WEBHOOK_URL: ' ', WEBHOOK_SECRET: 'of another program' })).to.equal(undefined);
  });

  it('take a key in several lines and without padding', () => {
    const typed = valid.WEBHOOK_SECRET.replace(/.{70}/, '$&\r\n').replace('==', '');
    expect(read({ WEBHOOK_SECRET: typed })?.secret).to.equal(valid.WEBHOOK_SECRET);
  });

  for (const [WEBHOOK_TYPES, wanted] of [
    ['', types.slice(0, 3)],
    ['Order.Sent, payment.*,', types.slice(0, 2)],
    ['stock.*,order.sent.*', []],
    ['stock.#,#.order.sent', ['order.sent', 'stock.item.moved']],
    ['#', types],
    ['*', types],
  ] as const)
    it(`select types by "${WEBHOOK_TYPES}"`, () => {
      expect(types.filter((type) => read({ WEBHOOK_TYPES })?.isWanted(type))).to.deep.equal(wanted);
    });

  for (const [name, values] of Object.entries({
    WEBHOOK_URL: ['www.example.org', 'ftp://www.example.org', 'https://user:password@www.example.org'],
    WEBHOOK_SECRET: ['', 'whsec_', 'a2V5', 'whsec_a2V5a', 'whsec_no-base64!'],
    WEBHOOK_TYPES: [',', 'order*', 'order.', '["order.sent"]'],
  }))
    it(`name ${name} when it is wrong`, () => {
      for (const value of values) expect(() => read({ [name]: value }), value).to.throw(`${name}: must be`);
    });
});
