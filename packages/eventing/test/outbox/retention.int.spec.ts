import { until } from '@ordermill/testbed';
import { type Accounts, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Retention } from '../../src/outbox/retention.js';

const hour = 3_600_000;

describe('Retention', () => {
  let service: Accounts;
  let retention: Retention;

  beforeEach(async () => {
    service = await openAccounts();
    retention = new Retention({
      log: service.unitOfWork,
      inboxMs: 24 * hour,
      others: [{ table: 'eventing.answers', column: 'answered_at', ms: 24 * hour }],
    });
  });
  afterEach(async () => {
    await retention.drain();
    await service.database.close();
  });

  const idsIn = async (table: string, column: string): Promise<readonly string[]> => {
    const rows = await service.database.query<{ id: string }>({
      text: `select ${column} as id from eventing.${table} order by 1`,
    });
    return rows.map(({ id }) => id);
  };
  const untilGone = async (count: () => Promise<readonly string[]>, left: number): Promise<void> => {
    await until(async () => (await count()).length <= left);
  };

  it('deletes only expired rows of the inbox, in several batches', async () => {
    await service.database.query({
      text: `insert into eventing.inbox (source, id, handled_at)
             select '/old', n::text, now() - interval '25 hours' from generate_series(1, 2500) as n`,
    });
    await service.database.query({
      text: `insert into eventing.inbox (source, id, handled_at) values ('/new', 'kept', now() - interval '23 hours')`,
    });
    retention.start();
    await untilGone(() => idsIn('inbox', 'id'), 1);
    expect(await idsIn('inbox', 'id')).to.deep.equal(['kept']);
  });

  it('deletes expired counts of tries', async () => {
    const { unitOfWork, database } = service;
    await unitOfWork.countTry(Buffer.from('old'));
    await database.query({ text: `update eventing.tries set last_at = now() - interval '25 hours'` });
    await unitOfWork.countTry(Buffer.from('new'));
    retention.start();
    await untilGone(() => idsIn('tries', 'body_hash'), 1);
    expect(await unitOfWork.countTry(Buffer.from('old'))).to.equal(1);
    expect(await unitOfWork.countTry(Buffer.from('new'))).to.equal(2);
  });

  it('deletes responses after a day', async () => {
    await service.database.query({
      text: `insert into eventing.answers (id, fingerprint, status, headers, body, answered_at)
             values ('old', '', 201, '{}', '', now() - interval '25 hours'), ('new', '', 201, '{}', '', now() - interval '23 hours')`,
    });
    retention.start();
    await untilGone(() => idsIn('answers', 'id'), 1);
    expect(await idsIn('answers', 'id')).to.deep.equal(['new']);
  });
});
