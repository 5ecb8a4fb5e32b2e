import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { createEventing } from '@ordermill/eventing';
import { z } from 'zod';
import { connections, pool, untilSignal } from './service.js';

const { PORT = '8104', DEADLINE_MS = '900000' } = process.env;

await pool.query('create table if not exists accounts (id text primary key)');

const Price = z.object({ cents: z.int().positive() });

const eventing = createEventing({
  service: 'accounts',
  ...connections,
  events: { 'signup.requested': Price },
  // Their commands wait for them, also before their first start.
  subscribers: { seats: ['seat.reserve', 'seat.release'], cards: ['card.charge', 'card.refund'] },
});

// Each step is one transaction. `fail` publishes what `undoWith` has stored.
const signup = eventing
  .saga('signup', { steps: ['reserving', 'charging'], state: Price })
  .start('signup.requested', ({ data }, begin) =>
    begin('reserving', { cents: data.cents }).publish('seat.reserve', {}).deadline(Number(DEADLINE_MS)),
  )
  .on('reserving', 'seat.reserved', (_, saga) =>
    saga.undoWith('seat.release', {}).publish('card.charge', saga.state).goTo('charging'),
  )
  .on('charging', 'card.charged', (_, saga) => saga.publish('account.activate', {}).done())
  .on('charging', 'card.declined', (_, saga) => saga.fail('declined'))
  .onDeadline((saga) => saga.fail('too slow'))
  // An answer can come after the deadline.
  .on('failed', 'seat.reserved', (_, saga) => saga.publish('seat.release', {}))
  .on('failed', 'card.charged', (_, saga) => saga.publish('card.refund', {}))
  .on('failed', 'card.declined', () => undefined);

eventing.on('account.activate', ({ subject }, tx) => tx.query('insert into accounts values ($1)', [subject]));

const answer = async (request: IncomingMessage): Promise<readonly [status: number, body: object]> => {
  const [, subject] = /^\/signups\/([\w-]{1,100})$/.exec(request.url ?? '') ?? [];
  if (subject === undefined) return [404, { error: 'Use /signups/NAME' }];
  if (request.method !== 'POST') {
    const saga = await signup.get(subject);
    return saga ? [200, saga] : [404, { error: 'This sign-up has not begun' }];
  }
  const { data } = Price.safeParse(await json(request).catch(() => undefined));
  if (!data) return [400, { error: 'Send a price, such as {"cents": 4900}' }];
  await connections.database.transaction((tx) => eventing.publish(tx, { type: 'signup.requested', subject, data }));
  return [202, {}];
};

const server = createServer((request, response) => {
  answer(request).then(
    ([status, body]) => response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body)),
    (error: unknown) => response.writeHead(500).end(String(error)),
  );
});

await eventing.start();
await once(server.listen(Number(PORT)), 'listening');
console.log(`Accounts has started on http://localhost:${PORT}`);

await untilSignal();
await once(server.close(), 'close');
await eventing.stop();
await pool.end();
