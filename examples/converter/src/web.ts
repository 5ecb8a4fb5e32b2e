// The path is /TENANT or /TENANT/DOCUMENT. A real service takes the tenant from the signed-in user, and limits the size of uploads.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { cancel, createTable, eraseTenant, findId, list, readJob, upload } from './documents.js';
import { eventing, pool, untilSignal } from './service.js';

const { PORT = '8105' } = process.env;

type Answer = readonly [status: number, body: object];
const notFound: Answer = [404, { error: 'Not found' }];

const answer = async (request: IncomingMessage): Promise<Answer> => {
  const { method, url = '' } = request;
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  const [, tenant, name] = /^\/([\w-]{1,64})(?:\/([\w-]{1,64}))?$/.exec(pathname) ?? [];
  const waitMs = Number(searchParams.get('waitMs'));
  if (!tenant) return notFound;
  if (!Number.isInteger(waitMs) || waitMs < 0 || waitMs > 60_000) return [400, { error: 'waitMs must be from 0 to 60000' }];

  if (!name) {
    if (method === 'GET') return [200, await list(tenant)];
    if (method !== 'DELETE') return notFound;
    await eraseTenant(tenant);
    return [200, { erased: tenant }];
  }

  if (method === 'POST') {
    const id = await upload(tenant, name, await text(request));
    if (!id) return [409, { error: 'The name is taken' }];
    return [201, waitMs > 0 ? await readJob(id, waitMs) : { uploaded: name }];
  }

  const id = await findId(tenant, name);
  if (id && method === 'GET') return [200, await readJob(id, waitMs)];
  if (id && method === 'DELETE') return [200, { cancelled: await cancel(id) }];
  return notFound;
};

const server = createServer((request, response) => {
  void answer(request)
    .catch((error: unknown): Answer => {
      console.error(error);
      return [500, { error: 'The request failed' }];
    })
    .then(([status, body]) =>
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(`${JSON.stringify(body)}\n`),
    );
});

await createTable();
await eventing.start();
await once(server.listen(Number(PORT), '127.0.0.1'), 'listening');
console.log(`The converter listens on http://localhost:${PORT}`);

await untilSignal();
await once(server.close(), 'close');
await eventing.stop();
await pool.end();
