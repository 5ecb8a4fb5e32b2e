// What `POST /api/orders` costs at least: Koa and one insert, without events and without checks.
import { json } from 'node:stream/consumers';
import Koa from 'koa';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'], max: 10 });
await pool.query(`create table orders (
  id uuid primary key default gen_random_uuid(), amount numeric not null, currency text not null, description text not null,
  created_at timestamptz not null default now())`);

const insert = { name: 'insert', text: 'insert into orders (amount, currency, description) values ($1, $2, $3) returning *' };

const app = new Koa();
app.use(async (context) => {
  if (context.method !== 'POST') return void (context.body = { status: 'ok' });
  const { amount, currency, description } = (await json(context.req)) as Record<string, string>;
  const { rows } = await pool.query<{ id: string }>({ ...insert, values: [amount, currency, description] });
  context.status = 201;
  context.body = rows[0];
});
app.listen(Number(process.env['PORT']), '127.0.0.1');
process.once('SIGTERM', () => process.exit(0));
