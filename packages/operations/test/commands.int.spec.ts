import {
  freePort,
  mainOf,
  type PrivateRabbitmq,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  stopPrograms,
} from '@ordermill/testbed';
import { expect } from 'chai';
import { runOrdermill } from './support.js';

describe('The commands that reach RabbitMQ @long', () => {
  let node: PrivateRabbitmq | undefined;
  let url: string;

  before(async function () {
    // The test changes nothing on the broker, so it can use the shared one.
    url = process.env['TEST_AMQP_URL'] ?? '';
    if (url) return;
    skipWithoutRabbitmq(this);
    node = await startRabbitmq();
    ({ url } = node);
  });
  after(stopPrograms);
  after(() => node?.kill());

  const ordermill = (line: string) => runOrdermill(url, line);

  it('open a console for one namespace, which commands for another refuse', async () => {
    const args = [
      'console',
      '--namespace',
      'team–a',
      '--database',
      ` order = postgres://127.0.0.1:${await freePort()}/x`,
      '--broker',
      url,
      '--port',
      '0',
    ];
    const address = await startProgram(mainOf('cli'), {}, args).says(/open on (http:\S+)\/ops/);
    expect(await ordermill(`dead-letters list --url ${address} --namespace team-a`)).to.deep.equal({
      code: 0,
      output: 'No dead letters.\nordermill: No answer from order: the result is incomplete.\n',
    });
    const refused = await ordermill(`dead-letters redrive --all --url ${address} --namespace team-b`);
    expect(refused.code).to.equal(1);
    expect(refused.output).to.include('serves the namespace team-a');
  });
});
