import { createEventing } from '@ordermill/eventing';
import { z } from 'zod';
import { connections, pool, untilSignal } from './service.js';

await pool.query(
  'create table if not exists charges (signup_id text primary key, cents integer not null, refunded_at timestamptz)',
);

const eventing = createEventing({ service: 'cards', ...connections, events: { 'card.charge': z.object({ cents: z.int() }) } });

// A table stands in for the bank, which declines more than 100.00. Call a real one from a consumer with `transaction: false`.
eventing.on('card.charge', async ({ subject, data: { cents } }, tx) => {
  if (cents > 10_000) return eventing.publish(tx, { type: 'card.declined', subject, data: {} });
  await tx.query('insert into charges values ($1, $2)', [subject, cents]);
  return eventing.publish(tx, { type: 'card.charged', subject, data: {} });
});

eventing.on('card.refund', ({ subject }, tx) =>
  tx.query('update charges set refunded_at = now() where signup_id = $1', [subject]),
);

await eventing.start();
console.log('Cards has started');

await untilSignal();
await eventing.stop();
await pool.end();
