import { serviceNames } from '@ordermill/contracts/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { inspect } from 'node:util';
import { cleanUp } from '../support/clean-up.js';
import type { Client } from '../support/client.js';
import { withDatabase } from '../support/histories.js';
import { sharedPostgres, startStandalone } from '../support/system.js';
import { expectByContract, expectSane } from './support/answers.js';
import { answersIn, converse, rawExchanges } from './support/raw-requests.js';
import { httpClient, requests } from './support/requests.js';
import { generate, seed } from './support/seed.js';

const connections = 16;

/** Runs `work` for every item, 16 at a time. Fails with the first three errors. */
const expectEach = async <Item>(items: Iterable<Item>, work: (item: Item) => Promise<void>): Promise<void> => {
  const failures: string[] = [];
  const iterator: Iterator<Item, unknown> = items[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (let item = iterator.next(); !item.done; item = iterator.next()) {
      const { value } = item;
      await work(value).catch((error: unknown) => failures.push(`${inspect(value)}\n${inspect(error)}`));
    }
  };
  await Promise.all(Array.from({ length: connections }, worker));
  expect(failures.length, failures.slice(0, 3).join('\n\n')).to.equal(0);
};

/** Sends this many well-formed and raw requests to a shop. */
export const describeAnyRequest = ({ wellFormed, raw }: Readonly<Record<'wellFormed' | 'raw', number>>) =>
  describe(`HTTP requests of any kind (FUZZ_SEED=${seed})`, function () {
    this.timeout(600_000);
    let standalone: Awaited<ReturnType<typeof startStandalone>>;
    let databaseUrl: string;
    let port: number;
    let client: Client;

    before(async () => {
      databaseUrl = await sharedPostgres();
      standalone = await startStandalone({ DATABASE_URL: databaseUrl });
      port = Number(new URL(standalone.url).port);
      ({ client } = standalone);
    });
    after(cleanUp);

    const countIn = (service: string, sql: string): Promise<number> =>
      withDatabase(databaseUrl, service, async (database) => (await database.query<{ n: number }>(sql)).rows[0]?.n ?? -1);

    /** Orders are still delivered, and there is no dead letter or error. */
    const expectNoHarm = async (): Promise<void> => {
      const { id } = await client.place({ amount: 207, description: 'test' });
      expect(await client.reaching(id)).to.include({ status: 'delivered' });
      const open = `select count(*)::int as n from orders where payment_mode = 'auto' and status not in ('delivered', 'cancelled')`;
      await until(
        () => countIn('order', open),
        (count) => count === 0,
      );
      for (const service of serviceNames)
        expect(await countIn(service, 'select count(*)::int as n from eventing.dead_letters'), service).to.equal(0);
      expect((await client.call('/health/ready')).status).to.equal(200);
      expect(standalone.child.exitCode).to.equal(null);
      expect(
        standalone
          .stderr()
          .split('\n')
          .filter((line) => /"level":(50|60)/.test(line)),
      ).to.deep.equal([]);
    };

    it(`get documented responses when ${wellFormed} are well-formed, and do no harm`, async () => {
      const orders = await Promise.all(Array.from({ length: 20 }, () => client.place({ amount: 207, description: 'test' })));
      const http = httpClient(port, connections);
      const all = generate(requests(orders.map(({ id }) => id)), wellFormed);
      await expectEach(all, async (request) => expectByContract(request.method, request.target, await http.send(request)));
      http.close();
      await expectNoHarm();
    });

    it(`get a response or a closed connection when ${raw} are malformed, and do no harm`, async () => {
      await expectEach(generate(rawExchanges, raw), async (exchange) => {
        const answers = answersIn(await converse(port, exchange));
        for (const answer of answers) expectSane(answer);
        if (exchange.answers !== undefined) expect(answers).to.have.length(exchange.answers);
      });
      await expectNoHarm();
    });
  });
