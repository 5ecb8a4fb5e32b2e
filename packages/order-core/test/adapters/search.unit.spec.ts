import { expect } from 'chai';
import { keysFor } from '../../src/adapters/search.js';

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
