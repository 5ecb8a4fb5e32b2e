import sinon from 'sinon';

/**
 * The portal writes amounts and dates in the reader's language, which in a unit test is the language of the machine. This names the reader's
 * language for the tests of the enclosing `describe`.
 */
export const useLanguage = (language: string): void => {
  const sandbox = sinon.createSandbox();
  beforeEach(() => {
    const { NumberFormat, DateTimeFormat } = Intl;
    sandbox.stub(Intl, 'NumberFormat').callsFake((locale, options) => new NumberFormat(locale ?? language, options));
    sandbox.stub(Intl, 'DateTimeFormat').callsFake((locale, options) => new DateTimeFormat(locale ?? language, options));
  });
  afterEach(() => sandbox.restore());
};
