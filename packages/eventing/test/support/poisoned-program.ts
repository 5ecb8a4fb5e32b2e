import { accountCatalog as catalog, credit, openAccounts } from '@ordermill/testbed/eventing';
import {
  type CloudEvent,
  createProcessor,
  InProcessEventBus,
  PostgresDeadLetterStore,
  RabbitMqEventBus,
  Relay,
} from '../../src/event-sourcing/index.js';
import { Timers } from '../../src/consumers/event-sourced-timers.js';

// A service that crashes when it handles a message or timer whose subject contains "poison". It copies the subjects of all others.
const { DATABASE_NAME = '', AMQP_URL, NAMESPACE = '' } = process.env;
const policy = { immediateTries: 1, delays: [50], jitter: 0 };

const service = await openAccounts(DATABASE_NAME);
const bus = AMQP_URL
  ? new RabbitMqEventBus({
      urls: [AMQP_URL],
      topology: { namespace: NAMESPACE, services: { account: ['account.*'] }, retryDelays: policy.delays },
    })
  : new InProcessEventBus(new PostgresDeadLetterStore(() => service.database));

const copy = async ({ subject, type }: CloudEvent): Promise<void> => {
  if (subject.includes('poison')) process.kill(process.pid, 'SIGKILL');
  if (!subject.startsWith('copy-')) await service.accounts.change(`copy-${subject}-${type}`, () => [credit(1)]);
};

const timers = new Timers({
  log: service.unitOfWork,
  inbox: service.unitOfWork,
  begin: (timer) => service.unitOfWork.completeTimer(timer),
  handle: copy,
  isSlow: () => true,
  policy,
});
await bus.subscribe({
  service: 'account',
  patterns: ['account.*'],
  process: createProcessor({ catalog, handle: copy, inbox: service.unitOfWork, policy }),
  batchSize: 50,
});
new Relay({ log: service.unitOfWork, bus }).start();
timers.start();
