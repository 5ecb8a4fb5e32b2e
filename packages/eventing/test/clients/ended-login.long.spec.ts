import { type Interceptor, TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { onDrizzle, onKnex, onKysely, onPg, onTypeOrm } from '../support/client-services.js';

const readyForQuery = Buffer.from('Z\0\0\0\x05I');

/** What PostgreSQL sends when an administrator or a shutdown ends a session. */
const buildFatalError = (): Buffer => {
  const fields = Buffer.from('SFATAL\0C57P01\0Mterminating connection due to administrator command\0\0');
  const header = Buffer.from('E\0\0\0\0');
  header.writeInt32BE(fields.length + 4, 1);
  return Buffer.concat([header, fields]);
};

describe('A session that ends in the same packet as its login', () => {
  for (const [name, connect] of Object.entries({ onPg, onTypeOrm, onKnex, onKysely, onDrizzle })) {
    it(`does not crash the process, with ${name}`, async () => {
      let endsNextLogin = false;
      const intercept = (): Interceptor => {
        const isEnded = endsNextLogin;
        endsNextLogin = false;
        return {
          fromServer: (bytes) => [isEnded && bytes.includes(readyForQuery) ? Buffer.concat([bytes, buildFatalError()]) : bytes],
        };
      };
      const url = new URL(testServerUrl());
      const proxy = await TcpProxy.listen(Number(url.port), intercept);
      url.port = `${proxy.port}`;
      const service = await connect(url.href);
      const readOne = () => service.database.query({ text: 'select 1 as one' });
      try {
        // The open transaction makes the pool log in again.
        await service.database.transaction(async () => {
          endsNextLogin = true;
          // Knex opens another connection, and the other clients reject.
          await Promise.allSettled([readOne()]);
        });
        expect(endsNextLogin).to.equal(false);
        expect(await readOne()).to.deep.equal([{ one: 1 }]);
      } finally {
        await service.close();
        await proxy.close();
      }
    });
  }
});
