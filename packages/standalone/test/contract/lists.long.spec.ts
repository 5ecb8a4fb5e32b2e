import type { Problem } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type Client, clientOf } from '../support/client.js';
import { withDatabase } from '../support/histories.js';
import { tokens } from './support/send.js';
import { theShop } from './support/shop.js';

type Item = Readonly<Record<string, unknown>>;

interface AnyPage {
  readonly data: readonly Item[];
  readonly nextCursor?: string | null;
  readonly nextAfter?: number | null;
}

describe('Lists', () => {
  let databaseUrl: string;
  let client: Client;
  let admin: Client;
  /** The lists begin at this time, because other specs have used the shop before. */
  let startedAt: string;

  before(async () => {
    const shop = await theShop();
    databaseUrl = shop.databaseUrl;
    client = clientOf(shop.url);
    admin = clientOf(shop.url, tokens.admin);
    startedAt = new Date().toISOString();
    await several(8, place);
  });

  const place = async (): Promise<void> => {
    const { id } = await client.place({ amount: 207, description: 'test' });
    await client.reaching(id, new Set(['confirmed']));
    await admin.call(`/api/orders/${id}/send`, { method: 'POST' });
    await until(async () => (await client.vouchersOf(id)).length > 0);
  };
  const placeBroken = async (): Promise<void> => {
    const { id } = await client.place({ amount: 144.44, description: 'test' });
    await until(
      () => pageAt(`/api/ops/dead-letters?subject=${id}`),
      ({ data }) => data.length > 0,
    );
  };
  const several = async (count: number, work: () => Promise<void>): Promise<void> => {
    for (let index = 0; index < count; index += 1) await work();
  };
  const clientFor = (path: string): Client => (/^\/api\/(?:events|ops|vouchers\/)/.test(path) ? admin : client);
  const pageAt = async (path: string): Promise<AnyPage> => {
    return (await (await clientFor(path).call(path)).json()) as AnyPage;
  };
  const nextOf = ({ nextCursor, nextAfter }: AnyPage): string => {
    if (nextAfter !== null && nextAfter !== undefined) return `&after=${nextAfter}`;
    return nextCursor ? `&cursor=${nextCursor}` : '';
  };

  /** Reads pages of three items and adds items between them. Also returns the ids from before. */
  const readWhileItGrows = async (path: string, key: string, grow: () => Promise<void>) => {
    const before = (await pageAt(`${path}&limit=100`)).data.map((item) => item[key]);
    const seen: unknown[] = [];
    let page = await pageAt(`${path}&limit=3`);
    for (let pages = 1; ; pages += 1) {
      seen.push(...page.data.map((item) => item[key]));
      const next = nextOf(page);
      if (next === '' || seen.length > 150) return { before, seen, pages };
      if (pages < 4) await grow();
      page = await pageAt(`${path}&limit=3${next}`);
    }
  };

  for (const [path, key] of [
    ['/api/orders', 'id'],
    ['/api/payments', 'orderId'],
    ['/api/vouchers', 'code'],
    ['/api/vouchers/all', 'code'],
  ] as const)
    it(`show every item at ${path} once, newest first, while more are added`, async () => {
      const { before, seen, pages } = await readWhileItGrows(`${path}?createdFrom=${startedAt}`, key, place);
      expect(pages).to.be.above(2);
      expect(seen).to.deep.equal(before);
    });

  it('show every event at /api/events once, oldest first, while more are added', async () => {
    const { before, seen } = await readWhileItGrows(`/api/events?timeFrom=${startedAt}`, 'position', place);
    expect(seen.slice(0, before.length)).to.deep.equal(before);
    expect(seen)
      .to.deep.equal([...new Set(seen)])
      .and.to.have.length.above(before.length);
    expect(seen).to.deep.equal(seen.toSorted((a, b) => Number(a) - Number(b)));
  });

  it('show every letter at /api/ops/dead-letters once, newest first, while more are added', async () => {
    const inPayments = (text: string) => withDatabase(databaseUrl, 'payment', (database) => database.query(text));
    await inPayments(`
      create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '22021'; end $$;
      create trigger bug before insert on eventing.event_log for each row
        when (new.service = 'payment' and new.data ->> 'amount' = '144.44') execute function refuse()`);
    await several(7, placeBroken);
    const { before, seen, pages } = await readWhileItGrows(`/api/ops/dead-letters?failedAfter=${startedAt}`, 'id', placeBroken);
    await inPayments('drop function refuse cascade');
    expect([before.length, pages]).to.deep.equal([7, 3]);
    expect(seen).to.deep.equal(before);
  });

  const common = [
    ['limit', '0'],
    ['limit', '101'],
    ['cursor', 'nowhere'],
    ['color', 'red'],
  ] as const;
  const ofUsers = [...common, ['status', 'lost'], ['createdFrom', 'yesterday'], ['createdTo', '2026-13-01']] as const;
  const refused: Readonly<Record<string, readonly (readonly [field: string, value: string])[]>> = {
    '/api/orders': ofUsers,
    '/api/payments': ofUsers,
    '/api/vouchers': ofUsers,
    '/api/vouchers/all': [...ofUsers, ['search', ' '], ['search', 'x'.repeat(256)]],
    '/api/vouchers/totals': [['status', 'issued']],
    '/api/events': [
      ['limit', '1001'],
      ['after', '-1'],
      ['timeFrom', 'yesterday'],
      ['timeTo', 'tomorrow'],
      ['color', 'red'],
    ],
    '/api/events/replays': common,
    '/api/ops/dead-letters': [
      ...common.filter(([, value]) => value !== '101'),
      ['limit', '10001'],
      ['service', 'unknown'],
      ['reason', 'bad luck'],
      ['failedBefore', 'yesterday'],
      ['failedAfter', '7'],
    ],
    '/api/ops/retries': [
      ...common.filter(([, value]) => value !== '101'),
      ['limit', '10001'],
      ['service', 'unknown'],
      ['consumer', 'voucher.unknown'],
    ],
    '/api/ops/audit': [...common, ['service', 'unknown']],
    '/api/ops/timers': [...common, ['service', 'unknown']],
  };
  for (const [path, faults] of Object.entries(refused))
    it(`refuse invalid parameters at ${path}, and name them`, async () => {
      for (const [field, value] of faults) {
        const query = new URLSearchParams([[field, value]]).toString();
        const answer = await clientFor(path).call(`${path}?${query}`);
        const { code, errors } = (await answer.json()) as Problem;
        expect([answer.status, code, errors?.map((error) => error.path)], query).to.deep.equal([400, 'invalid_request', [field]]);
      }
    });
});
