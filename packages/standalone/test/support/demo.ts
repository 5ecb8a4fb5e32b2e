import type { VoucherResponse } from '@ordermill/contracts';
import type { DeadLetterSummaryResponse, Page } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { Client } from './client.js';

export const ready = /^ordermill ready on (http:\/\/localhost:\d+)\n/m;

export const read = async <Body>(client: Client, path: string): Promise<Body> => (await (await client.call(path)).json()) as Body;

const listLetters = async (admin: Client): Promise<readonly DeadLetterSummaryResponse[]> =>
  (await read<Page<DeadLetterSummaryResponse>>(admin, '/api/ops/dead-letters')).data;

/** Redrives the demo's only dead letter, and expects that to issue a voucher which can be used. */
export const redriveSample = async (admin: Client): Promise<void> => {
  const letters = await listLetters(admin);
  expect(letters.map(({ service, type, reason }) => [service, type, reason])).to.deep.equal([
    ['voucher', 'order.sent', 'exhausted'],
  ]);
  const { id, subject } = letters[0] ?? expect.fail('no dead letter');
  const findVouchers = async () =>
    (await read<Page<VoucherResponse>>(admin, '/api/vouchers?userId=demo')).data.filter(({ orderId }) => orderId === subject);
  expect(await findVouchers()).to.deep.equal([]);
  await admin.call(`/api/ops/dead-letters/${id}/redrive`, { method: 'POST', body: '{}' });
  const vouchers = await until(findVouchers, (found) => found.length > 0);
  expect(vouchers.map(({ status }) => status)).to.deep.equal(['issued']);
};
