import { testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type DatabaseClient, isConnectionError, isOutage, messageOf } from '../../src/core/database-client.js';
import { Attempt } from '../../src/engine/attempt.js';
import { Transactions } from '../../src/postgres/transactions.js';

const failure = (message: string, code?: string): Error => Object.assign(new Error(message), code === undefined ? {} : { code });

describe('A failed connection to the database', () => {
  it('is recognized in the errors of all clients, also inside other errors', () => {
    const lost = [
      failure('connect ECONNREFUSED 127.0.0.1:5432', 'ECONNREFUSED'),
      failure('terminating connection due to administrator command', '57P01'),
      failure('Connection terminated unexpectedly'),
      failure('timeout expired'),
      failure('write CONNECT_TIMEOUT 10.0.0.1:5432', 'CONNECT_TIMEOUT'),
      failure('write CONNECTION_CLOSED 10.0.0.1:5432', 'CONNECTION_CLOSED'),
      failure(`Invalid \`prisma.$queryRawUnsafe()\` invocation:\nCan't reach database server at \`localhost:5432\``, 'P2010'),
      failure('Raw query failed. Code: `57P01`. Message: `terminating connection`', 'P2010'),
      ...['ConnectionClosed', 'DatabaseNotReachable', 'SocketTimeout', 'TlsConnectionError'].map(
        (kind) => new Error(kind, { cause: { kind } }),
      ),
    ];
    for (const error of lost) {
      expect(isConnectionError(error), error.message).to.equal(true);
      expect(isConnectionError(new Error('a wrapper', { cause: error }))).to.equal(true);
    }
  });

  it('is an outage, not a failed attempt, when no transaction can begin because all connections are in use', async () => {
    const busy: DatabaseClient = {
      transaction: () => Promise.reject(failure('Unable to start a transaction in the given time.', 'P2028')),
      queryIn: () => Promise.resolve([]),
      query: () => Promise.resolve([]),
    };
    const deadline = { signal: new AbortController().signal, endsAt: Infinity };
    const attempt = new Attempt([testEvent('day.ended', 'a', 1)], () => 1, deadline, { name: 'billing' });
    const error: unknown = await new Transactions(busy, busy, 1, () => undefined)
      .run(attempt, () => Promise.resolve())
      .catch((reason: unknown) => reason);
    expect(isOutage(error)).to.equal(true);
  });

  it('is named without the SQL that clients add', () => {
    const reason = 'cannot execute INSERT in a read-only transaction';
    const ofKnex = failure(`/* eventing 1 */ insert into eventing.inbox\n select now() - interval '1 s' - ${reason}`);
    const ofDrizzle = new Error('Failed query: insert into eventing.inbox', { cause: failure(reason) });
    expect([ofKnex, ofDrizzle].map(messageOf)).to.deep.equal([reason, reason]);
  });

  it('is not confused with a failed statement', () => {
    const failed = [
      failure('duplicate key value violates unique constraint', '23505'),
      failure('canceling statement due to user request', '57014'),
      failure('Raw query failed. Code: `23505`. Message: `duplicate key`', 'P2010'),
      failure('no such customer'),
      new Error('TableDoesNotExist', { cause: { kind: 'TableDoesNotExist' } }),
    ];
    for (const error of failed) expect(isConnectionError(error), error.message).to.equal(false);
  });
});
