// Sends one request to a console of the service `depot`, and prints the answer. The arguments are the database, method, path and body.
import { openConsole } from './console.js';

const [database = '', method = '', path = '', json] = process.argv.slice(2);
const ops = await openConsole({ databases: { depot: database }, broker: 'none' });
const { body } = await ops.call(method, path, json === undefined ? undefined : (JSON.parse(json) as object));
process.stdout.write(JSON.stringify(body));
await ops.close();
