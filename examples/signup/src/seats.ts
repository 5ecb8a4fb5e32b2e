import { createEventing } from '@ordermill/eventing';
import { connections, pool, untilSignal } from './service.js';

await pool.query('create table if not exists seats (signup_id text primary key, released_at timestamptz)');

const eventing = createEventing({ service: 'seats', ...connections });

eventing.on('seat.reserve', async ({ subject }, tx) => {
  await tx.query('insert into seats values ($1)', [subject]);
  await eventing.publish(tx, { type: 'seat.reserved', subject, data: {} });
});

eventing.on('seat.release', ({ subject }, tx) =>
  tx.query('update seats set released_at = now() where signup_id = $1', [subject]),
);

await eventing.start();
console.log('Seats has started');

await untilSignal();
await eventing.stop();
await pool.end();
