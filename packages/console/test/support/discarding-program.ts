// Discards the dead letters of the service `depot` in the database that the first argument names, and prints the answer.
import { openConsole } from './console.js';

const ops = await openConsole({ databases: { depot: process.argv[2] ?? '' }, broker: 'none' });
const { body } = await ops.call('POST', '/dead-letters/discard', { service: 'depot' });
process.stdout.write(JSON.stringify(body));
await ops.close();
