import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq } from '@ordermill/testbed';

export type RabbitmqNode = PrivateRabbitmq;

let node: Promise<RabbitmqNode> | undefined;

/**
 * Starts a broker for this test run, which is stopped after the last spec. Skips the test when neither a binary nor Docker can start one; with CI=true
 * the test fails instead.
 */
export const privateRabbitmq = (test: Mocha.Context): Promise<RabbitmqNode> => {
  skipWithoutRabbitmq(test);
  return (node ??= startRabbitmq());
};

after('stop RabbitMQ', async () => {
  await (await node)?.kill();
});
