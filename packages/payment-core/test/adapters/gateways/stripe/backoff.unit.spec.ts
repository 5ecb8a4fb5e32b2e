import { expect } from 'chai';
import { withBackoff } from '../../../../src/adapters/gateways/stripe/backoff.js';

/** A client whose requests get these statuses, and then 200. */
const clientWith = (statuses: number[]) => {
  const pauses: number[] = [];
  const makeRequest = async () => {
    const status = statuses.shift() ?? 200;
    return {
      getStatusCode: () => status,
      getHeaders: () => ({}),
      getRawResponse: () => null,
      toStream: () => null,
      toJSON: async () => ({}),
    };
  };
  const client = withBackoff({ getClientName: () => 'fake', makeRequest }, async (ms) => pauses.push(ms));
  const send = async (path: string): Promise<number> =>
    (await client.makeRequest('stripe', '443', path, 'POST', {}, '', 'https', 1_000)).getStatusCode();
  return { send, pauses };
};

describe('The backoff for Stripe', () => {
  it('doubles its pauses, also across calls that have given up, and starts again after a success', async () => {
    const { send, pauses } = clientWith([429, 429, 429, 429, 429, 429, 200, 429]);
    expect([await send('/v1/refunds'), await send('/v1/refunds'), await send('/v1/refunds')]).to.deep.equal([429, 200, 200]);
    const longest = [250, 500, 1_000, 2_000, 4_000, 4_000, 250];
    expect(pauses).to.have.length(longest.length);
    for (const [index, ms] of longest.entries()) expect(pauses[index]).to.be.within(ms * 0.75, ms);
  });

  it('neither delays other addresses nor repeats other errors', async () => {
    const { send, pauses } = clientWith([429, 429, 429, 429, 500]);
    await send('/v1/refunds');
    expect(await send('/v1/checkout/sessions')).to.equal(500);
    expect(pauses).to.have.length(3);
  });
});
