import { orderNumberIn } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { keysFor, searchKeysOf, unwrapped } from '../../../../src/adapters/postgres/search/search-keys.js';

/** The text that is compared with the reference of an order. */
const keyOf = (typed: string): unknown => keysFor(typed).exact[0]?.slice(1);

describe('The text of a search', () => {
  for (const [key, spellings] of Object.entries({
    "SIOBHAN O'CONNOR": ['Siobhán O’Connor', "siobhan o'connor", 'Siobha\u0301n  O´Connor'],
    'IBRAHIM WEISS': ['İbrahim Weiß', 'ıbrahım weiẞ'],
    'LUKASZ SOREN DUC': ['Łukasz Søren Đức'],
    ΟΔΥΣΣΕΑΣ: ['Οδυσσέας'],
    'WEB-1002': ['#web–1002', ' # WEB-1002', 'ＷＥＢ－１００２'],
    ガトウ: ['ｶﾞﾄｳ'],
    किरण: ['किरण'],
    '#': ['#'],
  }))
    it(`is ${key} however it is typed`, () => {
      for (const typed of spellings) expect(keyOf(typed), typed).to.equal(key);
    });
});

describe('Pasted text', () => {
  it('gives the number of an order without its label', () => {
    for (const typed of [
      'Order #D5BB4943',
      'order#d5bb4943',
      'ORDER D5BB 4943',
      'Order\u00A0#\u200BD5BB–4943',
      '\uFEFFOrder: D5BB4943.',
      'Order no. D5BB4943',
      'Order number: #D5BB4943',
      'Re: Your order #D5BB4943',
      '“Order #D5BB4943”,',
      '(#D5BB4943)',
      'Ｏｒｄｅｒ ＃D5BB4943',
    ])
      expect(orderNumberIn(unwrapped(typed)), typed).to.equal('d5bb4943');
    for (const typed of ['Order', 'Border #D5BB4943', 'Order #D5BB494'])
      expect(orderNumberIn(unwrapped(typed)), typed).to.equal(undefined);
  });

  it('gives an email address without its name, brackets and punctuation', () => {
    for (const typed of [
      "<o'dea@example.org>",
      "Anne O'Dea <O'Dea@Example.org>",
      `"O'Dea, Anne @home" <o'dea@example.org>;`,
      "anne@work.example < o'dea@example.org >",
      "mailto:o'dea@example.org?subject=Hello",
      "Anne [mailto:o'dea@example.org]",
      '‹o’dea@example.org›',
      "＜o'dea@example.org＞",
      "'o'dea@example.org'",
      "o'dea@example.org.",
    ])
      expect(keysFor(typed).exact, typed).to.include("=O'DEA@EXAMPLE.ORG");
  });

  it('finds a reference with or without a label', () => {
    expect(keysFor('Order #WEB-7').exact).to.include.members(['=WEB-7', '=ORDER #WEB-7']);
  });
});

describe('A search by phone number', () => {
  const address = { name: 'Ada', line1: 'Mill Lane', line2: null, city: 'Leeds', region: null, postalCode: null, country: 'GB' };
  const finds = (phone: string, typed: string): boolean =>
    searchKeysOf({ shippingAddress: { ...address, phone } }, null).some((key) => keysFor(typed).exact.includes(key));

  for (const [spellings, other] of [
    [['+49 221 123456', '+49 (0) 221 12 34 56', '0221/123456', '0049221123456', '（０２２１）１２３–４５６'], '0231 123456'],
    [['(212) 555-0100', '+1 212.555.0100', '2125550100', 'tel:+12125550100'], '(312) 555-0100'],
    [['+353 87 123 4567', '087 1234567', '(+353) 871234567'], '123 4567'],
    [['+45 20 12 34 56', '20123456'], 'PX20123456'],
  ] as const)
    it(`finds ${spellings[0]} however it is stored and typed`, () => {
      for (const stored of spellings) {
        for (const typed of spellings) expect(finds(stored, typed), `${stored} by ${typed}`).to.equal(true);
        expect(finds(stored, other), other).to.equal(false);
      }
    });

  it('needs no plus, and ignores the words around a stored number', () => {
    expect(finds('Tel. +44 113 496 0000 ext. 12', '441134960000')).to.equal(true);
    expect(finds('441134960000', '+44 113 496 0000')).to.equal(true);
    expect(finds('1-415-555-0132', '415-555-0132')).to.equal(true);
  });

  it('finds each of several numbers, and any text by a copy of it', () => {
    for (const stored of ['030 / 1234567 / 0172 7654321', '030 1234567, 0172 7654321'])
      for (const typed of ['0301234567', '01727654321']) expect(finds(stored, typed), `${stored} by ${typed}`).to.equal(true);
    for (const text of ['Tel. 089 998877', '٠٥٠١٢٣٤٥٦٧', '090ー1234ー5678']) expect(finds(text, text), text).to.equal(true);
  });
});

describe('The keys of an order', () => {
  it('have each SKU once, and at most 100 of them', () => {
    const skus = Array.from({ length: 1_000 }, (_, index) => `SKU-${Math.floor(index / 2)}`);
    expect(searchKeysOf({ skus: [null, '', ...skus] }, null))
      .to.have.length(100)
      .and.include('#SKU99');
  });
});

describe('A search by name', () => {
  const finds = (name: string, typed: string): boolean => {
    const { prefix = '?' } = keysFor(typed);
    const order = { customer: { id: 'c', name, email: null } };
    return searchKeysOf(order, null).some((key) => key.startsWith(prefix));
  };

  for (const [name, found, other] of [
    ['Inés María Ortega Ruiz', ['ines ortega', 'ines ruiz', 'ortega ruiz', 'Ortega Ruiz, Inés', 'ruiz ines'], 'ines lopez'],
    ['Anne-Marie O’Dea', ['odea', "o'dea", 'dea', 'annemarie odea', 'anne marie'], 'nne'],
    ['山田太郎', ['山田', '太郎', '山田 太郎', '太郎 山田'], '山本'],
    ['佐藤 さくら', ['佐藤さくら', 'さくら'], '加藤'],
    ['特定非営利活動法人 青空', ['青空'], '青山'],
    ['김민준', ['김', '민준', '김 민준'], '민서'],
    ['مُحَمَّد أحمد', ['محمد', 'احمد', 'أحمد'], 'محمود'],
    ['שָׂרָה כהן', ['שרה'], 'שירה'],
    ['किरण', ['किरण'], 'करण'],
  ] as const)
    it(`finds ${name} as people type it`, () => {
      for (const typed of [name, ...found]) expect(finds(name, typed), typed).to.equal(true);
      expect(finds(name, other), other).to.equal(false);
    });
});
