import type { FakeApi } from '@ordermill/testbed';
import { expect } from 'chai';
import { useFakeApi } from '../../support/api.js';

const queuesOf = (service: string, [events, retry, dead, consumers]: readonly [number, number, number, number]) => [
  { service, queue: `ordermill.${service}`, role: 'events', ready: events, consumers },
  { service, queue: `ordermill.${service}.retry.1000`, role: 'retry', ready: retry, consumers: 0 },
  { service, queue: `ordermill.${service}.retry.5000`, role: 'retry', ready: retry, consumers: 0 },
  { service, queue: `ordermill.${service}.dlq`, role: 'dead letters', ready: dead, consumers: 0 },
];
const relay = (service: string, pending: number, lagSeconds: number) => ({ service, leading: true, pending, lagSeconds });
const timers = (service: string, failing: number) => ({ service, waiting: 5, overdue: 0, failing, nextDue: null });

describe('ordermill status', () => {
  const api = useFakeApi();

  const answers = (parts: Readonly<Record<'relay' | 'queues' | 'timers', ReturnType<FakeApi['answer']>>>): void => {
    api.answer = ({ line }) => {
      const [, part] = /^GET \/api\/ops\/(relay|queues|timers)/.exec(line) ?? [];
      return part === 'relay' || part === 'queues' || part === 'timers' ? parts[part] : [404];
    };
  };
  const well = {
    relay: [200, { data: [relay('order', 3, 0.02)] }],
    queues: [200, { data: queuesOf('order', [12_000, 0, 0, 1]) }],
    timers: [200, { data: [], nextCursor: null, totals: [timers('order', 0)] }],
  } as const;

  it('exits with 0 when there is no problem', async () => {
    answers(well);
    const { code, stdout, stderr } = await api.ordermill(['status']);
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
    answers({ ...well, queues: [200, { data }] });
    const { code, stdout } = await api.ordermill(['status']);
    expect(code).to.equal(1);
    expect(stdout.split('\n').slice(1, -1)).to.deep.equal([
      'order              3  0 s     -              4  -                          0',
      '',
      'order: its queues cannot be counted. For the reason, run: ordermill dead-letters list --consumer order',
    ]);
  });

  it('points to RabbitMQ, and not to the dead letters, if only the queue of events could not be counted', async () => {
    const data = queuesOf('order', [0, 0, 0, 0]).map((queue) => ({ ...queue, unknown: queue.role === 'events' }));
    answers({ ...well, queues: [200, { data }] });
    const { stdout } = await api.ordermill(['status']);
    expect(stdout).to.include('order: its queues cannot be counted. Check the nodes of RabbitMQ').and.not.include('Start the');
  });

  it('takes a backlog that moves for load', async () => {
    answers({ ...well, relay: [200, { data: [{ ...relay('order', 5_000, 42), moving: true }] }] });
    expect(await api.ordermill(['status'])).to.include({ code: 0 });
  });

  it('lists the problems, and exits with 1', async () => {
    answers({
      relay: [
        200,
        {
          data: [relay('order', 5_000, 42.4), relay('payment', 0, 0), { ...relay('shop', 0, 0), leading: false }],
          unavailable: ['voucher'],
        },
      ],
      queues: [
        200,
        {
          data: [...queuesOf('order', [0, 0, 1, 1]), ...queuesOf('payment', [7, 2, 0, 0]), ...queuesOf('voucher', [0, 0, 0, 1])],
        },
      ],
      timers: [200, { data: [], nextCursor: null, totals: [timers('order', 0), timers('payment', 2)], unavailable: ['voucher'] }],
    });
    const { code, stdout, stderr } = await api.ordermill(['status']);
    expect([code, stderr]).to.deep.equal([1, '']);
    expect(stdout.split('\n').slice(1)).to.deep.equal([
      'order          5,000  42 s         0         0             1               0',
      'payment            0  0 s          7         4             0               2',
      'shop               0  0 s          -         -             -               -',
      'voucher            -  -            -         -             -               -',
      '',
      'voucher: its database cannot be reached.',
      'shop: not running. Start the service.',
      'order: an event has waited 42 s to be published. Check the service and RabbitMQ.',
      'order: 1 dead letter. See: ordermill dead-letters groups --service order',
      'payment: no instance is receiving events. Start the service.',
      'payment: 2 timers failed. See: ordermill timers --failing --service payment',
      '',
    ]);
  });

  it('does not ask to start a service whose database it could not read', async () => {
    const idle = ['webhook', 'webhook.deliveries', 'webhooks'].flatMap((consumer) => queuesOf(consumer, [0, 0, 0, 0]));
    answers({
      ...well,
      relay: [200, { data: [{ ...relay('depot', 0, 0), leading: false }] }],
      queues: [200, { data: idle, unavailable: ['depot', 'webhook'] }],
    });
    const { stdout } = await api.ordermill(['status', '--json']);
    expect(JSON.parse(stdout)).to.deep.include({
      ok: false,
      problems: [
        'depot: its database cannot be reached.',
        'webhook: its database cannot be reached.',
        'webhooks: no instance is receiving events. Start the service.',
      ],
    });
  });

  it('shows all other values when the broker is down', async () => {
    answers({ ...well, queues: [503, { detail: 'RabbitMQ cannot be reached.' }] });
    const { code, stdout } = await api.ordermill(['status', '--json']);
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
      problems: ['RabbitMQ cannot be reached. (503)'],
    });
  });

  describe('during an outage', () => {
    const error = (service: string, code: string, message = 'Start an instance, or check the database.') => ({
      service,
      code,
      severity: 'error',
      message,
    });
    const readLines = async (
      parts: Partial<Parameters<typeof answers>[0]>,
      data: readonly object[],
    ): Promise<readonly string[]> => {
      answers({ ...well, ...parts });
      const others = api.answer;
      api.answer = (request) => (request.line.includes('problems') ? [200, { data }] : others(request));
      const { code, stdout } = await api.ordermill(['status']);
      expect(code).to.equal(1);
      return stdout.split('\n\n').at(-1)?.trimEnd().split('\n') ?? [];
    };
    const affects = (services: string, server: string): string =>
      `  This affects ${services}. Check ${server} and the connections to it. Waiting work then continues by itself.`;
    const brokerDown = 'RabbitMQ cannot be reached: connect ECONNREFUSED';

    it('names the broker once and first, keeps unrelated problems, and has all problems in its JSON', async () => {
      const reported = [
        error('voucher', 'service_unreachable', 'Check that it runs.'),
        error('order', 'broker_disconnected', 'connect ECONNREFUSED'),
        error('order', 'no_relay'),
        error('order', 'broker_unavailable', brokerDown),
        error('payment', 'broker_disconnected', 'heartbeat timeout'),
        error('payment', 'stalled'),
        error('payment', 'refund_stopped', 'A refund has stopped.'),
        error('mail', 'consumer_detached'),
        error('mail.send', 'queue_stalled'),
        { ...error('mail', 'events_unchecked'), severity: 'warning' },
      ];
      const parts = { relay: [200, { data: [relay('order', 3, 42)] }], queues: [503, { detail: brokerDown }] } as const;
      expect(await readLines(parts, reported)).to.deep.equal([
        brokerDown,
        affects('order, payment, mail', 'RabbitMQ'),
        'voucher: Check that it runs.',
        'payment: A refund has stopped.',
      ]);
      const { problems } = JSON.parse((await api.ordermill(['status', '--json'])).stdout) as { problems: string[] };
      expect(problems).to.have.lengthOf(10);
    });

    it('does not blame the broker for a stopped service if only the console has lost it', async () => {
      const lines = await readLines({ queues: [503, { detail: brokerDown }] }, [error('order', 'no_relay', 'Start it.')]);
      expect(lines).to.deep.equal([`${brokerDown} (503)`, 'order: Start it.']);
    });

    it('names a database server once, and a database with another fault separately', async () => {
      const failure = [503, { detail: 'No database can be read: connect ECONNREFUSED 127.0.0.1:5432.' }] as const;
      const refused = 'database: connect ECONNREFUSED 127.0.0.1:5432. Check PostgreSQL.';
      const lines = await readLines({ relay: failure, timers: failure }, [
        error('gateway', 'database_unavailable', `It cannot write to its ${refused}`),
        error('order', 'database_unavailable', `The console cannot read its ${refused}`),
        error('mail', 'database_unavailable', 'The console cannot read its database: wrong password. Check PostgreSQL.'),
      ]);
      expect(lines).to.deep.equal([
        `${failure[1].detail} (503)`,
        affects('gateway, order', 'PostgreSQL'),
        'mail: The console cannot read its database: wrong password. Check PostgreSQL.',
      ]);
    });
  });

  it('exits with 1 for a reported problem, but not for a warning', async () => {
    answers(well);
    const others = api.answer;
    for (const [severity, code, end] of [
      ['warning', 0, '\nNo problems.\nWarning: order: Look.\n'],
      ['error', 1, '\n\norder: Look.\n'],
    ] as const) {
      api.answer = (request) =>
        request.line.includes('problems')
          ? [200, { data: [{ service: 'order', code: 'any', severity, message: 'Look.' }] }]
          : others(request);
      const result = await api.ordermill(['status']);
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
    api.answer = ({ line }) => {
      if (api.requests.length <= 4) return [503, { detail: 'Starting.' }];
      if (api.requests.length > 8) interrupt.abort();
      if (line.includes('problems')) return [200, { data: [] }];
      return line.includes('relay') ? well.relay : line.includes('queues') ? well.queues : well.timers;
    };
    const { code, stdout } = await api.ordermill(['status', '--watch'], { interrupt });
    expect(code).to.equal(130);
    const screens = stdout.split('\u001B[2J\u001B[H');
    expect(screens).to.have.length(3);
    expect(screens[1]).to.equal('Starting. (503)\n');
    expect(screens[2]).to.match(/^SERVICE .*\norder .*\n\nNo problems\.\n$/);
  });
});
