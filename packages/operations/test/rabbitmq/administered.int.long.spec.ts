import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { type AddressInfo, connect as connectTcp } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { promisify } from 'node:util';
import type { DeadLetter, LetterSelection } from '@ordermill/console/internal';
import { untilWaiting, withChannel } from '@ordermill/eventing/testing';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { RabbitMqBroker } from '../../src/index.js';
import { privateRabbitmq, type RabbitmqNode } from '../support/rabbitmq.js';

describe('Dead letters in queues that an administrator created', () => {
  let node: RabbitmqNode;

  before(async function () {
    node = await privateRabbitmq(this);
  });

  const everything: LetterSelection = { matches: () => true, limit: 10, beforehand: () => Promise.resolve() };
  const open = (url = node.url): RabbitMqBroker => new RabbitMqBroker([url], 'given');
  /** Creates the queues of a service, with three dead letters. `isLimited` gives RabbitMQ 3 the default limit of RabbitMQ 4. */
  const create = (service: string, isLimited = false): Promise<void> =>
    withChannel(node.url, async (channel) => {
      const limit = isLimited && channel.connection.serverProperties.version.startsWith('3') && { 'x-delivery-limit': 20 };
      await channel.assertQueue(`given.${service}`);
      await channel.assertQueue(`given.${service}.dlq`, { arguments: { 'x-queue-type': 'quorum', ...limit } });
      for (const text of ['a', 'b', 'c'])
        channel.sendToQueue(`given.${service}.dlq`, Buffer.from(text), { headers: { tenant: text } });
      await channel.waitForConfirms();
    });
  const read = async ({ deadLetters }: RabbitMqBroker, service: string): Promise<readonly DeadLetter[]> => {
    const letters: DeadLetter[] = [];
    await deadLetters.read(service, (letter) => letters.push(letter));
    return letters;
  };
  const accountWith = async (name: string, configure: string, write: string): Promise<string> => {
    await node.rabbitmqctl('add_user', name, 'secret');
    await node.rabbitmqctl('set_permissions', name, configure, write, '.*');
    return node.url.replace('guest:guest', `${name}:secret`);
  };
  const readUntilStopped = async (broker: RabbitMqBroker, service: string): Promise<string> => {
    try {
      for (let reads = 0; reads < 20; reads += 1) await read(broker, service);
      return 'not stopped';
    } catch (error) {
      return String(error);
    }
  };

  it('are not read up to the delivery limit, also by consoles that start again, and can still be sent', async () => {
    await create('limited', true);
    const letters = await read(open(), 'limited');
    const consoles = [open(), open(), open()] as const;
    for (const broker of consoles)
      expect(await readUntilStopped(broker, 'limited')).to.match(/Stopped reading given.limited.dlq.*delivery limit of 20/);
    expect(await read(open(), 'limited')).to.have.deep.members(letters);
    expect(await consoles[2].deadLetters.redrive('limited', everything)).to.deep.equal({ matched: 3, done: 3 });
  });

  it('are kept when the account cannot write copies @long', async () => {
    await create('unwritable', true);
    const broker = open(await accountWith('reader', '.*', '^$'));
    for (let tries = 0; tries < 15; tries += 1)
      expect(await readUntilStopped(broker, 'unwritable')).to.include('could not be replaced by copies');
    expect(await read(open(), 'unwritable')).to.have.length(3);
  });

  it('are counted, read and sent by an account without the configure right', async () => {
    await create('restricted');
    const broker = open(await accountWith('operator', '^$', '^amq.default$'));
    expect((await broker.queues(['restricted'])).get('restricted')?.[0]).to.include({ role: 'dead letters', ready: 3 });
    const counts = Array.from({ length: 4 }, () => broker.deadLetters.discard('restricted', { ...everything, limit: 0 }));
    expect((await Promise.all(counts)).map(({ matched }) => matched)).to.deep.equal([3, 3, 3, 3]);
    for (let reads = 0; reads < 19; reads += 1) expect(await read(broker, 'restricted')).to.have.length(3);
    expect(await broker.deadLetters.redrive('restricted', everything)).to.deep.equal({ matched: 3, done: 3 });
    await untilWaiting(node.url, 'given.restricted', 3);
    expect(await read(broker, 'restricted')).to.deep.equal([]);
  });

  it('are read through TLS with a client certificate', async () => {
    await create('secure');
    const directory = await temporaryDirectory('ordermill-tls-');
    const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert';
    await promisify(execFile)('openssl', request.split(' '), { cwd: directory });
    const [key, cert] = await Promise.all(['key', 'cert'].map((name) => readFile(`${directory}/${name}`)));
    const server = createServer({ key, cert, ca: cert, requestCert: true }, (socket) =>
      pipeline(socket, connectTcp(node.port, '127.0.0.1'), socket, () => undefined),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `amqps://guest:guest@127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      expect(await read(open(url), 'secure').catch(String)).to.include('cacertfile');
      expect(
        await read(open(`${url}?cacertfile=${directory}/cert&certfile=${directory}/cert&keyfile=${directory}/key`), 'secure'),
      ).to.have.length(3);
    } finally {
      server.close();
      await rm(directory, { recursive: true });
    }
  });
});
