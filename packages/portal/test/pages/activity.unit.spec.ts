import type { ActivityBucketResponse, ActivityResponse } from '@ordermill/contracts/library';
import { expect } from 'chai';
import { highestOf, linesOf, measures, pathsOf, timesOf } from '../../src/pages/ops/activity-measures.js';

const quiet = {
  events: 0,
  handled: 0,
  retried: 0,
  failed: 0,
  deadLetters: 0,
  p50Ms: null,
  p95Ms: null,
  pending: null,
  lagSeconds: null,
  waiting: null,
};
const bucket = (minute: number, known: Partial<ActivityBucketResponse> = {}): ActivityBucketResponse => ({
  ...quiet,
  at: `2026-11-21T10:0${minute}:00.000Z`,
  ...known,
});
const activity = (service: string, buckets: readonly ActivityBucketResponse[]): ActivityResponse => ({
  service,
  stepSeconds: 60,
  now: { pending: 0, lagSeconds: 0, waiting: null },
  buckets: [...buckets],
});
const chart = (title: string, activities: readonly ActivityResponse[]) => {
  const measure = measures.find((each) => each.title === title);
  if (!measure) throw new RangeError(title);
  const lines = linesOf(measure, activities, timesOf(activities));
  return { lines, highest: highestOf(measure.kind, lines) };
};

describe('The charts of the activity page', () => {
  it('include the current minute, and add up amounts of all services', () => {
    const order = activity('order', [bucket(0, { deadLetters: 5 }), bucket(1, { deadLetters: 1 })]);
    const payment = activity('payment', [bucket(1, { deadLetters: 2 }), bucket(2, { deadLetters: 7 })]);
    expect(chart('Dead letters', [order, payment])).to.deep.equal({
      lines: [
        { service: 'order', values: [5, 1, null], summary: 6 },
        { service: 'payment', values: [null, 2, 7], summary: 9 },
      ],
      highest: 7,
    });
  });

  it('show the latest known level, not a total', () => {
    const order = activity('order', [bucket(0, { lagSeconds: 3 }), bucket(1, { lagSeconds: 2 }), bucket(2)]);
    expect(chart('Relay lag', [order, order])).to.deep.include({ highest: 3_000 });
    expect(chart('Relay lag', [order]).lines[0]?.summary).to.equal(2_000);
  });

  it('draw lines through neighbours, and dots for single values', () => {
    expect(pathsOf([4, 2, null, 1, null], 4)).to.deep.equal({ line: 'M0.5 0.0L1.5 50.0', dots: 'M3.5 75.0h0' });
  });
});
