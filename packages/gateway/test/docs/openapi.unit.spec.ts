import { operations } from '@ordermill/contracts';
import { expect } from 'chai';
import { z } from 'zod';
import { openApi } from '../../src/docs/openapi.js';

describe('OpenAPI document', () => {
  const document = openApi();

  it('does not mention Stripe in a shop with a payment provider of its own', () => {
    expect(JSON.stringify(document)).to.include('/api/payments/stripe/webhook');
    expect(JSON.stringify(openApi('custom')))
      .to.include('/api/payments/{orderId}/checkout')
      .and.not.match(/stripe/i);
  });

  it('has every operation of the contracts, with an example for each result', () => {
    const documented = readExamples(document);
    expect(documented.map(({ operationId }) => operationId).sort()).to.deep.equal(Object.keys(operations).sort());
    for (const { operationId, at, names } of documented) {
      const { method, path, examples, responses } = operations[operationId] ?? expect.fail(operationId);
      expect(at).to.equal(`${method} ${path}`);
      const hasBody = (leadsTo: string | number): boolean =>
        typeof leadsTo === 'string' || responses[leadsTo]?.body !== undefined;
      const withBody = Object.entries(examples).filter(([, { leadsTo }]) => hasBody(leadsTo));
      expect(names, operationId).to.include.members(withBody.map(([name]) => name));
    }
  });

  it('has an example for every text field', () => {
    expect(JSON.stringify(document)).to.not.contain('"any text"');
  });
});

const response = z.object({
  $ref: z.string().optional(),
  content: z.record(z.string(), z.object({ examples: z.record(z.string(), z.unknown()).default({}) })).default({}),
});

const documentShape = z.object({
  paths: z.record(
    z.string(),
    z.record(z.string(), z.object({ operationId: z.string(), responses: z.record(z.string(), response) })),
  ),
  components: z.object({ responses: z.record(z.string(), response) }),
});

/** Returns the names of each operation's response examples. */
const readExamples = (value: unknown) => {
  const { paths, components } = documentShape.parse(value);
  const resolve = (one: z.infer<typeof response>) => components.responses[one.$ref?.split('/').at(-1) ?? ''] ?? one;
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { operationId, responses }]) => ({
      operationId,
      at: `${method} ${path}`,
      names: Object.values(responses).flatMap((one) =>
        Object.values(resolve(one).content).flatMap(({ examples }) => Object.keys(examples)),
      ),
    })),
  );
};
