import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { createEmptyDatabase } from '../../src/eventing/index.js';
import { repository, temporaryDirectory } from '../../src/index.js';
import { shell } from '../support/newcomer.js';

const program = `import { orderModule, PlaceOrder, ReadOrders } from '@ordermill/order-core';
import { readServices, startServices } from '@ordermill/service-kit';
import { DataSource } from 'typeorm';

async function main(url: string) {
  const own = await new DataSource({ type: 'postgres', url }).initialize();
  const services = [{ module: orderModule, database: url }];
  const shop = await startServices({ services, authenticate: () => undefined });
  const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
  const reader = await readServices({ services });
  const order = await reader.get(orderModule, ReadOrders).forCustomer('ada').find({ orderId: id });
  console.log('found', order.id === id, JSON.stringify(await own.query('select count(*) from orders')));
  await Promise.all([reader.stop(), shop.stop(), own.destroy()]);
}
void main(String(process.argv[2]));
`;

describe('A CommonJS application with TypeORM 0.3', function () {
  this.timeout(900_000);

  it('embeds the order service, with either layout of the databases', async () => {
    const cwd = await temporaryDirectory('ordermill-older-typeorm-');
    try {
      await writeFile(join(cwd, 'package.json'), '{ "private": true }');
      await writeFile(join(cwd, 'main.ts'), program);
      await shell('npm install typeorm@0.3 pg typescript @types/node@20', cwd);
      await shell(`npm install $(node '${repository}/scripts/pack.mjs' order-core)`, cwd);
      await shell('npx tsc --module node20 --strict --skipLibCheck --types node main.ts', cwd);
      for (const layout of ['separate', 'shared']) {
        const output = await shell(`DATABASE_LAYOUT=${layout} node main.js '${await createEmptyDatabase()}'`, cwd);
        expect(output, layout).to.contain('found true [{"count":"1"}]');
      }
    } finally {
      await rm(cwd, { recursive: true });
    }
  });
});
