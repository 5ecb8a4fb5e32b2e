import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { FakeStripe, secretKey } from '../support/fake-stripe.js';
import { cards } from '../support/test-cards.js';

const program = fileURLToPath(new URL('../support/stripe-suite-program.js', import.meta.url));

describe('npm run test:stripe', () => {
  let stripe: FakeStripe;
  beforeEach(async () => {
    stripe = await FakeStripe.listen();
  });
  afterEach(() => stripe.close());

  /** Runs the command against the fake, and pays each page that it names. */
  const run = async (key: string, ...flags: readonly string[]) => {
    const child = spawn(process.execPath, [program, ...flags], {
      env: { STRIPE_SECRET_KEY: key, STRIPE_API_URL: stripe.url.origin },
    });
    const exited = once(child, 'exit');
    const errors = text(child.stderr);
    const lines: string[] = [];
    for await (const line of createInterface(child.stdout)) {
      lines.push(line);
      const url = /^Pay with .* at (.*)$/.exec(line)?.[1];
      if (url) await fetch(url, { method: 'POST', body: new URLSearchParams(cards.accepted), redirect: 'manual' });
    }
    const [code] = (await exited) as [number];
    return { code, lines, errors: await errors, pagesPaid: lines.filter((line) => line.startsWith('Pay with')).length };
  };

  it('passes with six payments by hand, and sends no card number', async () => {
    stripe.refusesKey = { request: /payment_methods/, status: 403 };
    const { code, lines, pagesPaid } = await run(secretKey);
    expect([code, lines.at(-1), pagesPaid], lines.join('\n')).to.deep.equal([0, '9 of 9 checks passed.', 6]);
  });

  it('also checks direct charges with --cards, and fails if Stripe refuses a request', async () => {
    stripe.refusesKey = { request: /disputes/, status: 403 };
    const { code, lines } = await run(secretKey, '--cards');
    expect([code, lines.at(-1)], lines.join('\n')).to.deep.equal([1, '10 of 12 checks passed.']);
    expect(lines.join('\n')).to.match(/FAILED: reports our refunds.*\n.*refused the key/);
  });

  it('refuses a live key before it starts', async () => {
    for (const key of ['sk_live_1', 'rk_live_sk_test_1']) {
      const { code, lines, errors } = await run(key);
      expect([code, lines]).to.deep.equal([2, []]);
      expect(errors).to.include('must be a test key').and.not.include(key);
    }
  });
});
