import { createHash } from 'node:crypto';
import { expect } from 'chai';
import { sqlFiles } from '../../src/postgres/functions/embedded.js';
import { schemaVersions, statementsAfter } from '../../src/postgres/schema.js';
import { functionStatements } from '../../src/postgres/sql-functions.js';

/** The hash of the database functions at each version of the schema. The entry of a version that has landed never changes. */
const functionHashes: Readonly<Record<number, string>> = {
  7: 'df272c9263ef138a',
  8: 'abab8f2f7f383de4',
  9: 'abab8f2f7f383de4',
  10: '2d6b65e9f979d998',
  11: '2d6b65e9f979d998',
  12: '1922a7cbf446e5d7',
  13: 'f1e144ab43e9604c',
};

describe('The database functions', () => {
  it('change only together with the version of the schema, because only a migration installs them', () => {
    const hash = createHash('sha256').update(functionStatements().join('\n')).digest('hex').slice(0, 16);
    expect(hash, 'add a file to src/postgres/migrations, and the new hash here').to.equal(functionHashes[schemaVersions.length]);
  });
});

describe('The migrations', () => {
  it('are numbered from 001 without gaps, because the position of a file is its version', () => {
    const numbers = Object.keys(sqlFiles).flatMap((path) => /^migrations\/(\d{3})-/.exec(path)?.[1] ?? []);
    expect(numbers.map(Number)).to.deep.equal(schemaVersions.map((_, index) => index + 1));
  });
});

describe('The printed SQL', () => {
  it('stays the same in a template literal', () => {
    const lines = statementsAfter(0).flatMap((statement) => statement.split('\n'));
    expect(lines.filter((line) => /[`\\]|\$\{/.test(line))).to.deep.equal([]);
  });
});
