import { useBrokenPayments } from '../support/broken-payments.js';

describe('Dead letters after the fix of a bug', () => {
  const { redriveAll } = useBrokenPayments();

  it('go back with one command, and each of 1,000 is handled once', () => redriveAll(1_000));
});
