/**
 * The streams with the events of other services about an order. There are two, because an early release cannot read a `timeline` stream that has
 * a type which it does not know. Newer types therefore go to `recorded`.
 */
export const recordedCategories = ['timeline', 'recorded'] as const;

const newerTypes: ReadonlySet<string> = new Set([
  'payment.refund-failed',
  'payment.confirmation-withdrawn',
  'payment.reconfirmed',
]);

export const recordedStreamOf = ({ type, subject }: { readonly type: string; readonly subject: string }): string =>
  `${newerTypes.has(type) ? 'recorded' : 'timeline'}-${subject}`;

/** SQL: the names of these streams, with commas between. `orderId` is SQL too. */
export const recordedStreams = (orderId: string): string =>
  recordedCategories.map((category) => `'${category}-' || ${orderId}`).join(', ');
