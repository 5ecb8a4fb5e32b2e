import { useBrokenPayments } from '../support/broken-payments.js';

describe('Dead letters after the fix of a bug', () => {
  const { redriveAll } = useBrokenPayments();

  it('go back with one command, and each is handled once', () => redriveAll(10));
});
