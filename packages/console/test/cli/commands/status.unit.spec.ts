import { judgeStatus, type QueueResponse, type SystemProblem } from '@ordermill/contracts/library';
import { expect } from 'chai';
import { describeUnreadDatabase } from '../../../src/status/problems.js';
import { buildStatus, type QueueReading, type ServiceReading } from '../../../src/status/system-status.js';
import { useFakeApi } from '../../support/api.js';

const queuesOf = (
  service: string,
  [events, retry, dead, consumers]: readonly [number, number, number, number],
): QueueResponse[] => [
  { service, queue: `ordermill.${service}`, role: 'events', ready: events, consumers },
  { service, queue: `ordermill.${service}.retry.1000`, role: 'retry', ready: retry, consumers: 0 },
  { service, queue: `ordermill.${service}.retry.5000`, role: 'retry', ready: retry, consumers: 0 },
  { service, queue: `ordermill.${service}.dlq`, role: 'dead letters', ready: dead, consumers: 0 },
];
const reading = (service: string, relay: object = {}, failing = 0): ServiceReading => ({
  service,
  relay: { service, leading: true, pending: 0, lagSeconds: 0, ...relay },
  timers: { waiting: 5, failing },
});
const error = (service: string, code: string, message = 'Start an instance, or check the database.'): SystemProblem => ({
  service,
  code,
  severity: 'error',
  message,
});

interface Readings {
  readonly services?: readonly ServiceReading[];
  readonly queues?: QueueReading;
  readonly listed?: readonly SystemProblem[];
}

/** The status of a healthy order service, unless the readings say otherwise. */
const statusOf = ({
  services = [reading('order', { pending: 3, lagSeconds: 0.02 })],
  queues = { data: queuesOf('order', [12_000, 0, 0, 1]) },
  listed = [],
}: Readings) => buildStatus(services, queues, listed);

describe('ordermill status', () => {
  const api = useFakeApi();

  const runStatus = (readings: Readings, ...flags: readonly string[]) => {
    api.answerWith([200, statusOf(readings)]);
    return api.ordermill(['status', ...flags]);
  };

  it('exits with 0 when there is no problem', async () => {
    const { code, stdout, stderr } = await runStatus({});
    expect([code, stderr]).to.deep.equal([0, '']);
    expect(stdout.split('\n')).to.deep.equal([
      'SERVICE  UNPUBLISHED  OLDEST  QUEUED  RETRYING  DEAD LETTERS  FAILING TIMERS',
      'order              3  0 s     12,000         0             0               0',
      '',
      'No problems.',
      '',
    ]);
  });

  it('shows no 0 for a consumer with a queue that could not be counted, and does not call it stopped', async () => {
    const data = queuesOf('order', [0, 2, 0, 0]).map((queue) => ({ ...queue, unknown: queue.role === 'dead letters' }));
    const { code, stdout } = await runStatus({ queues: { data } });
    expect(code).to.equal(1);
    expect(stdout.split('\n').slice(1, -1)).to.deep.equal([
      'order              3  0 s     -              4  -                          0',
      '',
      'order: its queues cannot be counted. For the reason, run: ordermill dead-letters list --consumer order',
    ]);
  });

  it('points to RabbitMQ, and not to the dead letters, if only the queue of events could not be counted', async () => {
    const data = queuesOf('order', [0, 0, 0, 0]).map((queue) => ({ ...queue, unknown: queue.role === 'events' }));
    const { stdout } = await runStatus({ queues: { data } });
    expect(stdout).to.include('order: its queues cannot be counted. Check the nodes of RabbitMQ').and.not.include('Start the');
  });

  it('takes a backlog that moves for load', async () => {
    const services = [reading('order', { pending: 5_000, lagSeconds: 42, moving: true, late: false })];
    expect(await runStatus({ services, listed: [error('order', 'relay_behind')] })).to.include({ code: 0 });
  });

  it('lists the problems, and exits with 1', async () => {
    const readings = {
      services: [
        reading('order', { pending: 5_000, lagSeconds: 42.4, late: true }),
        reading('payment', {}, 2),
        reading('shop', { leading: false }),
        { service: 'voucher' },
      ],
      queues: {
        data: [...queuesOf('order', [0, 0, 1, 1]), ...queuesOf('payment', [7, 2, 0, 0]), ...queuesOf('voucher', [0, 0, 0, 1])],
        unavailable: ['voucher'],
      },
    };
    const { code, stdout, stderr } = await runStatus(readings);
    expect([code, stderr]).to.deep.equal([1, '']);
    expect(stdout.split('\n').slice(1)).to.deep.equal([
      'order          5,000  42 s         0         0             1               0',
      'payment            0  0 s          7         4             0               2',
      'shop               0  0 s          -         -             -               0',
      'voucher            -  -            -         -             -               -',
      '',
      'voucher: its database cannot be reached.',
      'order: an event has waited 42 s to be published. Check the service and RabbitMQ.',
      'order: 1 dead letter. See: ordermill dead-letters groups --service order',
      'payment: no instance is receiving events. Start the service.',
      'payment: 2 timers failed. See: ordermill timers --failing --service payment',
      'shop: not running. Start the service.',
      '',
    ]);
    expect(statusOf(readings).services.map(({ state }) => state)).to.deep.equal([
      'late',
      'not connected',
      'not running',
      'no database',
    ]);
  });

  it('calls a service running although it has dead letters, but not if it has a problem of its own', () => {
    const queues = { data: queuesOf('order', [0, 0, 1, 1]) };
    expect(statusOf({ queues }).services[0]).to.include({ state: 'running' });
    expect(statusOf({ queues, listed: [error('order', 'stalled')] }).services[0]).to.include({ state: 'has problems' });
  });

  it('does not ask to start a service whose database it could not read', async () => {
    const data = ['webhook', 'webhook.deliveries', 'webhooks'].flatMap((consumer) => queuesOf(consumer, [0, 0, 0, 0]));
    const services = [reading('depot', { leading: false }), reading('webhook'), reading('webhooks')];
    const { stdout } = await runStatus({ services, queues: { data, unavailable: ['depot', 'webhook'] } }, '--json');
    expect(JSON.parse(stdout)).to.deep.include({
      ok: false,
      problems: [
        'depot: its database cannot be reached.',
        'webhook: its database cannot be reached.',
        'webhooks: no instance is receiving events. Start the service.',
      ],
    });
  });

  it('does not ask to start a service that the gateway then finds cut off from its broker', () => {
    const { services, problems } = statusOf({ queues: { data: queuesOf('order', [0, 0, 0, 0]) } });
    expect(problems.map(({ code }) => code)).to.deep.equal(['no_consumer']);
    const judged = judgeStatus(services, [error('order', 'broker_disconnected'), ...problems]);
    expect(judged.problems.map(({ code }) => code)).to.deep.equal(['broker_disconnected']);
  });

  const brokerDown = 'RabbitMQ cannot be reached: connect ECONNREFUSED';
  const failure = { code: 'broker_unavailable', severity: 'error', message: brokerDown, unreachable: true } as const;

  it('shows all other values when the broker is down', async () => {
    const { code, stdout } = await runStatus({ queues: { failure } }, '--json');
    expect(code).to.equal(1);
    expect(JSON.parse(stdout)).to.deep.equal({
      ok: false,
      services: [
        {
          service: 'order',
          unpublished: 3,
          lagSeconds: 0.02,
          queued: null,
          consumers: null,
          retrying: null,
          deadLetters: null,
          failingTimers: 0,
        },
      ],
      problems: [brokerDown],
    });
  });

  describe('during an outage', () => {
    const readLines = async (readings: Readings): Promise<readonly string[]> => {
      const { code, stdout } = await runStatus(readings);
      expect(code).to.equal(1);
      return stdout.split('\n\n').at(-1)?.trimEnd().split('\n') ?? [];
    };
    const affects = (services: string, server: string): string =>
      `  This affects ${services}. Check ${server} and the connections to it. Waiting work then continues by itself.`;

    it('names the broker once and first, keeps unrelated problems, and has all problems in its JSON', async () => {
      const listed: SystemProblem[] = [
        error('voucher', 'service_unreachable', 'Check that it runs.'),
        error('order', 'broker_disconnected', 'connect ECONNREFUSED'),
        error('order', 'no_relay'),
        { service: 'order', ...failure },
        error('payment', 'broker_disconnected', 'heartbeat timeout'),
        error('payment', 'stalled'),
        error('payment', 'refund_stopped', 'A refund has stopped.'),
        error('mail', 'consumer_detached'),
        error('mail.send', 'queue_stalled'),
        { ...error('mail', 'events_unchecked'), severity: 'warning' },
      ];
      const readings = { services: [reading('order', { pending: 3, lagSeconds: 42, late: true })], queues: { failure }, listed };
      expect(await readLines(readings)).to.deep.equal([
        brokerDown,
        affects('order, payment, mail', 'RabbitMQ'),
        'voucher: Check that it runs.',
        'payment: A refund has stopped.',
      ]);
      const { problems } = JSON.parse((await runStatus(readings, '--json')).stdout) as { problems: string[] };
      expect(problems).to.have.lengthOf(10);
    });

    it('does not blame the broker for a stopped service if only the console has lost it', async () => {
      const lines = await readLines({ queues: { failure }, listed: [error('order', 'no_relay', 'Start it.')] });
      expect(lines).to.deep.equal([brokerDown, 'order: Start it.']);
    });

    it('names a database server once, and a database with another fault separately', async () => {
      const reason = 'connect ECONNREFUSED 127.0.0.1:5432';
      const ofOrder = describeUnreadDatabase('order', new Error(reason));
      const ofMail = describeUnreadDatabase('mail', new Error('wrong password'));
      const lines = await readLines({
        services: [{ service: 'order', failure: ofOrder }],
        listed: [{ ...error('gateway', 'database_unavailable', 'It cannot write.'), reason }, ofOrder, ofMail],
      });
      expect(lines).to.deep.equal([
        'gateway: It cannot write.',
        affects('gateway, order', 'PostgreSQL'),
        `mail: ${ofMail.message}`,
      ]);
    });
  });

  it('exits with 1 for a reported problem, but not for a warning', async () => {
    for (const [severity, code, end] of [
      ['warning', 0, '\nNo problems.\nWarning: order: Look.\n'],
      ['error', 1, '\n\norder: Look.\n'],
    ] as const) {
      const result = await runStatus({ listed: [{ service: 'order', code: 'any', severity, message: 'Look.' }] });
      expect([result.code, result.stdout.slice(-end.length)]).to.deep.equal([code, end]);
    }
  });

  it('fails with the reason when nothing can be read', async () => {
    api.answerWith([403, { detail: 'The role "admin" is needed.' }]);
    expect(await api.ordermill(['status'])).to.include({
      code: 1,
      stdout: '',
      stderr: 'ordermill: The role "admin" is needed. (403)\n',
    });
  });

  it('refreshes with --watch until it is interrupted, also while the API restarts', async () => {
    const interrupt = new AbortController();
    api.answer = () => {
      if (api.requests.length === 1) return [503, { detail: 'Starting.' }];
      if (api.requests.length > 2) interrupt.abort();
      return [200, statusOf({})];
    };
    const { code, stdout } = await api.ordermill(['status', '--watch'], { interrupt });
    expect(code).to.equal(130);
    const screens = stdout.split('\u001B[2J\u001B[H');
    expect(screens).to.have.length(3);
    expect(screens[1]).to.equal('Starting. (503)\n');
    expect(screens[2]).to.match(/^SERVICE .*\norder .*\n\nNo problems\.\n$/);
  });
});
