import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { gate } from '../support/services.js';
import { expect } from 'chai';
import { onDrizzle, onKnex, onPg, onTypeOrm } from '../support/client-services.js';
import type { Connect } from './attempts.js';

// Kysely, Prisma and postgres.js cannot close one connection.
const clients = { onPg, onTypeOrm, onKnex, onDrizzle } as unknown as Record<string, Connect>;

describe('A COMMIT without an answer', () => {
  for (const [name, connect] of Object.entries(clients))
    it(`loses its connection when the library gives up on it, so that the pool can close, ${name}`, async () => {
      const url = new URL(await createEmptyDatabase());
      const commit = gate();
      const proxy = await TcpProxy.listen(Number(url.port), () => ({
        fromClient: (bytes) => {
          if (!/\0commit;?\0/i.test(bytes.toString('latin1').replace(/^Q.{4}/s, '\0'))) return [bytes];
          commit.open();
          return [];
        },
      }));
      const service = await connect(Object.assign(url, { port: proxy.port }).href);
      try {
        let given: unknown;
        const outcome = service.database
          .transaction(async (tx) => {
            given = tx;
            await service.run(tx, 'select 1');
          })
          .then(
            () => 'committed',
            () => 'rejected',
          );
        await commit.opened;
        await service.database.abandon?.(given, outcome.then());
        expect(await outcome).to.equal('rejected');
        await service.close();
      } finally {
        await proxy.close();
      }
    });
});
