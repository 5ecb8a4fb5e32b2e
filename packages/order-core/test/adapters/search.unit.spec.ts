import { orderNumberIn } from '@ordermill/contracts';
import { expect } from 'chai';
import { keysFor, searchKeysOf, unwrapped } from '../../src/adapters/search.js';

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
