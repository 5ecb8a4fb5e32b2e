import { randomUUID } from 'node:crypto';
import { Database } from '@ordermill/eventing/event-sourcing';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { modules } from '../src/modules.js';

describe('Migrations', () => {
  for (const { name: service, migrations } of Object.values(modules))
    it(`of the ${service} service can be reverted and applied again`, async () => {
      const name = `test_${randomUUID().replaceAll('-', '')}`;
      const database = await Database.open({ url: testServerUrl(), name, service, entities: [], migrations });
      await database.migrate();
      for (let left = database.dataSource.migrations.length; left > 0; left -= 1) await database.revert();
      expect(await database.query({ text: 'select name from migrations' })).to.deep.equal([]);
      await database.migrate();
      await database.close();
    });
});
