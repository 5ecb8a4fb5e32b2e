import pg from 'pg';
import { fromPg } from '../../../src/clients/pg.js';
import { createEventing } from '../../../src/index.js';
import { declareSignup } from './signup.js';

// Kills itself in a handler, after the given number of calls.
const { DATABASE_URL, NAMESPACE: namespace, CALLS } = process.env;
const database = fromPg(new pg.Pool({ connectionString: DATABASE_URL }));
const eventing = createEventing({
  service: 'shop',
  namespace,
  database,
  broker: 'postgres',
  reportUnrouted: false,
  onError: () => undefined,
});
let calls = Number(CALLS);
declareSignup(eventing, {}, () => (calls -= 1) === 0 && process.kill(process.pid, 'SIGKILL'));
await eventing.start();
