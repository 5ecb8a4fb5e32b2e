import { readFile, rm } from 'node:fs/promises';
import {
  mainOf,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  stopPrograms,
  temporaryDirectory,
  until,
} from '@ordermill/testbed';
import { expect } from 'chai';
import { clientOf } from './support/client.js';
import { ready, redriveSample } from './support/demo.js';

describe('The demo', () => {
  it('keeps its dead letter in RabbitMQ, in the virtual host that the guide creates', async function () {
    skipWithoutRabbitmq(this);
    const guide = await readFile(new URL('../../../../docs/guides/shop/try-the-demo.md', import.meta.url), 'utf8');
    const commands = [...guide.matchAll(/^rabbitmqctl (.*)/gm)].map(([, line = '']) => line.replaceAll("'", '').split(' '));
    const [addHost = [], permit = [], listQueues = []] = commands;
    const DATA_DIR = await temporaryDirectory('ordermill-demo-');
    const broker = await startRabbitmq();
    try {
      await broker.rabbitmqctl(...addHost);
      await broker.rabbitmqctl(...permit);
      const AMQP_URL = /^AMQP_URL=(\S+)/m.exec(guide)?.[1]?.replace('localhost', `127.0.0.1:${broker.port}`) ?? '';
      const url = await startProgram(mainOf('standalone'), { DATA_DIR, PORT: '0', AMQP_URL }, ['--demo']).says(ready);
      const queues = await until(
        () => broker.rabbitmqctl(...listQueues),
        (listing) => /^ordermill\.voucher\.dlq\s+1$/m.test(listing),
      );
      for (const [name] of guide.matchAll(/ordermill\.voucher[\w.]+/g)) expect(queues).to.contain(`${name}\t`);
      await redriveSample(clientOf(url, 'thisisanadmintoken'));
    } finally {
      await stopPrograms();
      await broker.stop();
      await rm(DATA_DIR, { recursive: true });
    }
  });
});
