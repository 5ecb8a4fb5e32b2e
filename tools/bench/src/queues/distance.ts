import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';

/** Starts a proxy that delays each of the database's answers by a millisecond. The proxy of the tests would delay the requests too. */
export const delayAnswers = async (databaseUrl: string): Promise<{ readonly url: string; readonly close: () => void }> => {
  const url = new URL(databaseUrl);
  const target = { host: url.hostname, port: Number(url.port), noDelay: true };
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect(target).on('error', () => client.destroy());
    client.on('error', () => server.destroy()).pipe(server);
    server.on('data', (bytes) => setTimeout(() => client.write(bytes), 1));
    server.on('end', () => setTimeout(() => client.end(), 1));
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  url.port = String((proxy.address() as AddressInfo).port);
  return { url: url.href, close: () => void proxy.close() };
};
