import { withServices } from '../features/jobs/support.js';
import { transports } from '../support/services.js';
import { checkOrderUnderFaults } from './order-under-faults.js';
import { describeOrderedConsumer } from './ordered-suite.js';

describeOrderedConsumer('within a process');
describeOrderedConsumer('on RabbitMQ');

for (const transport of transports)
  describe(`An ordered consumer, ${transport}`, () => {
    for (const mode of ['onBatch', 'without a transaction'] as const)
      it(
        `keeps the order of each subject over retries, two instances, restarts, lost claims and lost connections (${mode})`,
        withServices((services) => checkOrderUnderFaults(services, mode), transport),
      );
  });
