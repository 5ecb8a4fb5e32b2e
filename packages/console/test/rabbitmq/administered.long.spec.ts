import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { type AddressInfo, connect as connectTcp } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { promisify } from 'node:util';
import { untilWaiting } from '@ordermill/testbed/eventing';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import type { LetterSelection } from '../../src/dead-letters/dead-letters.js';
import { administeredQueues } from '../support/administered-queues.js';

describe('Dead letters in queues that an administrator created', () => {
  const { node, open, create, read, accountWith, readUntilStopped } = administeredQueues();
  const everything: LetterSelection = { matches: () => true, limit: 10, beforehand: () => Promise.resolve() };

  it('are not read up to the delivery limit, also by consoles that start again, and can still be sent', async () => {
    await create('limited', true);
    const letters = await read(open(), 'limited');
    const consoles = [open(), open(), open()] as const;
    for (const broker of consoles)
      expect(await readUntilStopped(broker, 'limited')).to.match(/Stopped reading given.limited.dlq.*delivery limit of 20/);
    expect(await read(open(), 'limited')).to.have.deep.members(letters);
    expect(await consoles[2].deadLetters.redrive('limited', everything)).to.deep.equal({ matched: 3, done: 3 });
  });

  it('are counted, read and sent by an account without the configure right', async () => {
    await create('restricted');
    const broker = open(await accountWith('operator', '^$', '^amq.default$'));
    expect((await broker.queues(['restricted'])).get('restricted')?.[0]).to.include({ role: 'dead letters', ready: 3 });
    const counts = Array.from({ length: 4 }, () => broker.deadLetters.discard('restricted', { ...everything, limit: 0 }));
    expect((await Promise.all(counts)).map(({ matched }) => matched)).to.deep.equal([3, 3, 3, 3]);
    for (let reads = 0; reads < 19; reads += 1) expect(await read(broker, 'restricted')).to.have.length(3);
    expect(await broker.deadLetters.redrive('restricted', everything)).to.deep.equal({ matched: 3, done: 3 });
    await untilWaiting(node().url, 'given.restricted', 3);
    expect(await read(broker, 'restricted')).to.deep.equal([]);
  });

  it('are read through TLS with a client certificate', async () => {
    await create('secure');
    const directory = await temporaryDirectory('ordermill-tls-');
    const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert';
    await promisify(execFile)('openssl', request.split(' '), { cwd: directory });
    const [key, cert] = await Promise.all(['key', 'cert'].map((name) => readFile(`${directory}/${name}`)));
    const server = createServer({ key, cert, ca: cert, requestCert: true }, (socket) =>
      pipeline(socket, connectTcp(node().port, '127.0.0.1'), socket, () => undefined),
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

  it('are kept when the account cannot write copies', async () => {
    await create('unwritable', true);
    const broker = open(await accountWith('reader', '.*', '^$'));
    for (let tries = 0; tries < 15; tries += 1)
      expect(await readUntilStopped(broker, 'unwritable')).to.include('could not be replaced by copies');
    expect(await read(open(), 'unwritable')).to.have.length(3);
  });
});
