import { createEventing } from '../../src/index.js';
import type { Service } from '../clients/service.js';

// A service that publishes and handles an event with the database client of MODULE. ACT says where the process kills itself.
const { DATABASE_URL = '', MODULE = '', NAME = '', ACT } = process.env;
const die = (): void => void process.kill(process.pid, 'SIGKILL');

const { [NAME]: connect } = (await import(MODULE)) as Record<string, (url: string) => Promise<Service<unknown>>>;
if (!connect) throw new Error(`${MODULE} exports no ${NAME}`);
const { database, begin, insert, close } = await connect(DATABASE_URL);
const eventing = createEventing({ service: 'notes', broker: 'memory', database });

let handled: () => void = () => undefined;
const isHandled = new Promise<void>((resolve) => (handled = resolve));
eventing
  .on('note.written', async ({ subject }, tx) => {
    await insert(tx, Number(subject));
    await eventing.publish(tx, { type: 'note.copied', subject, data: {} });
    if (ACT === 'die in the handler') die();
  })
  .on('note.copied', () => handled());

if (ACT === 'die before publishing') {
  await begin(async (tx) => {
    await insert(tx, 1);
    await eventing.publish(tx, { type: 'note.written', subject: '2', data: {} });
  });
  die();
}
await eventing.start();
await isHandled;
await eventing.stop();
await close();
