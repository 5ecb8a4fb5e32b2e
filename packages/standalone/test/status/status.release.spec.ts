import { eventually, type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq } from '@ordermill/testbed';
import { atEnd, cleanUp } from '../support/clean-up.js';
import { ownPostgres } from '../support/system.js';
import { checksOf, patiently } from './checks.js';
import { startPrograms } from './support.js';

describe('ordermill status for separate programs', () => {
  let rabbitmq: PrivateRabbitmq;
  let url: string;
  const { expectNoProblems, itNames } = checksOf(() => url);

  before(async function () {
    skipWithoutRabbitmq(this);
    rabbitmq = await startRabbitmq();
    atEnd(rabbitmq.kill);
    const program = await startPrograms(await ownPostgres(), rabbitmq);
    url = program('gateway').process.url;
    await eventually(expectNoProblems, patiently);
  });
  after(cleanUp);

  itNames({
    name: 'RabbitMQ is stopped',
    begin: () => rabbitmq.rabbitmqctl('stop_app'),
    repair: () => rabbitmq.rabbitmqctl('start_app'),
    cause: /\n\nRabbitMQ cannot be reached.*\n {2}This affects order, payment, voucher, event-store\..*\n$/,
    isOpen: true,
  });
});
