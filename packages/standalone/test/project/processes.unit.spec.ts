import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { findRunAll } from '../../src/private-rabbitmq/command.js';
import { writeEnvFile } from '../../src/processes/env-file.js';
import { createLineFormat } from '../../src/processes/output.js';
import { keepPort } from '../../src/processes/ports.js';

describe('The output of several processes', () => {
  const entry = (level: number, service: string) => JSON.stringify({ level, time: new Date(), service, msg: 'hello' });
  const writer = (name: string, isReplica = false) => ({ name, isReplica });

  it('shows a shared warning once on a terminal, and other entries for each process', () => {
    const format = createLineFormat(true);
    const show = (level: number) => ['order', 'voucher'].map((name) => format(writer(name), entry(level, name))?.split(' ')[0]);
    expect(show(40)).to.deep.equal(['order', undefined]);
    expect(show(30)).to.deep.equal(['order', 'voucher']);
  });

  it('keeps every entry as JSON in a pipe, and names only a replica or the writer of other text', () => {
    const format = createLineFormat(false);
    const json = entry(40, 'order');
    const lines = [format(writer('order'), json), format(writer('order-2', true), json), format(writer('mail'), 'sent')];
    expect(lines).to.deep.equal([json, `order-2 | ${json}`, 'mail | sent']);
  });
});

describe('The option --rabbitmq', () => {
  let folder: string;
  before(async () => {
    folder = await temporaryDirectory('ordermill-ports-');
  });
  after(() => rm(folder, { recursive: true }));

  it('moves a program whose port is taken, unless the program itself may be running there', async () => {
    const other = createServer().listen(0, '127.0.0.1').unref();
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    await mkdir(join(folder, 'ports'));
    await writeFile(join(folder, 'ports/voucher'), `${port}\n`);
    expect(await keepPort(folder, 'voucher', { mayBeRunning: true })).to.equal(port);
    const moved = await keepPort(folder, 'voucher');
    other.close();
    expect(moved).not.to.equal(port);
    expect(await keepPort(folder, 'voucher', { mayBeRunning: true })).to.equal(moved);
  });

  it('writes settings that Node reads back as they were', async () => {
    const settings = { EMPTY: '', NAME: "Ada's #1 shop", LINKS: '[{"label":"a b"}]', URL: 'amqp://a:b@127.0.0.1:1/%2F' };
    writeEnvFile(join(folder, 'test.env'), settings);
    expect(parseEnv(await readFile(join(folder, 'test.env'), 'utf8'))).to.deep.equal(settings);
  });

  it('tells an older project which files it lacks', () => expect(() => findRunAll(folder)).to.throw('src/run-all.ts'));
});
