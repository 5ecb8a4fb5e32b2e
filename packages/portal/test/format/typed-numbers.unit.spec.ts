import { expect } from 'chai';
import { readAmount, readPieces, readQuantity } from '../../src/format/typed-numbers.js';

describe('A typed amount', () => {
  const accepted: readonly (readonly [value: string, currency: string, typed: readonly string[]])[] = [
    ['12.50', 'EUR', ['12.50', '12,50', ' 12,5\n', '012.5', '\uFEFF12.5000', '１２．５０']],
    ['12.50', 'CHF', ['CHF 12.50', '12,50 chf']],
    ['149.00', 'EUR', ['€149.00', '149,00\u00A0€', '149,– EUR']],
    ['1234.56', 'EUR', ['1.234,56', '1,234.56', '1 234,56', '1’234.56']],
    ['100.00', 'EUR', ['100', '100.', '100,–']],
    ['0.50', 'EUR', [',5', '0,500']],
    ['0.00', 'EUR', ['0']],
    ['1000000.00', 'EUR', ['1.000.000', '1,000,000']],
    ['1200', 'JPY', ['1,200', '1.200', '1200.00']],
    ['1.234', 'KWD', ['1.234']],
  ];
  for (const [value, currency, typed] of accepted)
    it(`is ${value} ${currency} however it is written`, () => {
      for (const text of typed) expect(readAmount(text, currency), text).to.deep.equal({ value });
    });

  it('is read as each language writes it', () => {
    for (const locale of ['en', 'de', 'fr', 'de-CH', 'en-IN', 'sv', 'pt-BR'])
      for (const value of ['0.07', '999.99', '1000.00', '123456.70', '99999999.99']) {
        const text = new Intl.NumberFormat(locale, { minimumFractionDigits: 2 }).format(Number(value));
        expect(readAmount(text, 'EUR'), text).to.deep.equal({ value });
      }
  });

  it('is refused with its cause', () => {
    for (const text of ['1,234', '1.234']) expect(readAmount(text, 'EUR').problem).to.contain('1.234 or 1234');
    expect(readAmount('1,234', 'KWD').problem).to.contain('1.234 or 1234');
    expect(readAmount('0.123', 'EUR').problem).to.equal('EUR has 2 decimals');
    expect(readAmount('1,5', 'JPY').problem).to.equal('JPY has no decimals');
    expect(readAmount('9'.repeat(20), 'EUR').problem).to.contain('too large');
    for (const text of ['', '.', '-5', '5-', '1e3', '12 50', '1,2,3', '1.23.456,7,8', '2²', '$5', '5 USD', '€', '€5€'])
      expect(readAmount(text, 'EUR').problem, text).to.equal('Enter an amount like 207.00');
  });
});

describe('A typed quantity', () => {
  it('is a whole number with one meaning', () => {
    expect(['2', '2.0', ' 2,00 ', '20', '1 000'].map((text) => readQuantity(text).value)).to.deep.equal([2, 2, 2, 20, 1000]);
    for (const text of ['1,5', '1.5', '0', '-2', '', '1000001', '1e3'])
      expect(readQuantity(text).problem, text).to.contain('whole number');
    expect(readQuantity('1.000').problem).to.contain('1 or 1000');
  });
});

describe('A typed number of pieces', () => {
  it('is a whole number up to what is available, and an empty field is none', () => {
    expect(['', ' ', '0', ' 3\n', '３', '03', '3.0'].map((text) => readPieces(text, 3).value)).to.deep.equal([
      0, 0, 0, 3, 3, 3, 3,
    ]);
    for (const text of ['4', '-1', '1.5', 'two', '1e0'])
      expect(readPieces(text, 3).problem, text).to.equal('Enter a whole number from 0 to 3');
    expect(readPieces('1,000', 2_000).problem).to.contain('can mean 1000 or 1');
  });
});
