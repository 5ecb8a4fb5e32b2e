import { createHash } from 'node:crypto';
import { expect } from 'chai';
import { schemaVersions } from '../../src/postgres/schema.js';
import { functionStatements } from '../../src/postgres/sql-functions.js';

/** The hash of the database functions at each version of the schema. The entry of a version that has landed never changes. */
const functionHashes: Readonly<Record<number, string>> = { 7: 'df272c9263ef138a' };

describe('The database functions', () => {
  it('change only together with the version of the schema, because only a migration installs them', () => {
    const hash = createHash('sha256').update(functionStatements().join('\n')).digest('hex').slice(0, 16);
    expect(hash, 'add a version to schemaVersions, and its hash here').to.equal(functionHashes[schemaVersions.length]);
  });
});
