import { expect } from 'chai';
import type { RateLimit } from '../../src/index.js';
import type { Services } from '../support/services.js';

/** Counts rows of a table of the schema `eventing`. */
export const countOf = async ({ pool }: Services, rows: string): Promise<number> =>
  (await pool.query<{ count: number }>(`select count(*)::integer as count from eventing.${rows}`)).rows[0]?.count ?? 0;

/** `starts` are times in their order. */
export const expectWithin = ({ max, perMs }: RateLimit, starts: readonly number[]): void => {
  const spans = starts.slice(max).map((start, index) => start - (starts[index] ?? 0));
  expect(spans).to.have.length.above(0);
  expect(Math.min(...spans)).to.be.at.least(perMs);
};
