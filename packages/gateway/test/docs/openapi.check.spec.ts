import { createConfig, lintFromString } from '@redocly/openapi-core';
import { expect } from 'chai';
import { openApi } from '../../src/docs/openapi.js';

describe('OpenAPI document', () => {
  it('passes the strict rules of the linter', async () => {
    // An order id is never `pay`, so the two payment paths are not ambiguous. Some routes only redirect browsers.
    const rules = { 'no-ambiguous-paths': 'off', 'operation-2xx-response': 'off' } as const;
    const config = await createConfig({ extends: ['recommended-strict'], rules });
    const source = JSON.stringify(openApi(), null, 2);
    const problems = await lintFromString({ source, config, absoluteRef: '/openapi.json' });
    expect(problems.map(({ message, location: [at] }) => `${at?.pointer}: ${message}`)).to.deep.equal([]);
  });
});
