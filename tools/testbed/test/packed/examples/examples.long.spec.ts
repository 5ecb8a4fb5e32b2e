import { randomUUID } from 'node:crypto';
import { RabbitMqEventBus } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { freePorts, type PrivateRabbitmq, ShellCommand, skipWithoutRabbitmq, until } from '../../../src/index.js';
import { installedExample, sharedBroker } from '../support.js';

const names = ['billing', 'loyalty', 'nest'] as const;
type Name = (typeof names)[number];

interface Invoice {
  readonly id: string;
  readonly dueAt: string | null;
  readonly remindedAt: string | null;
}

describe('examples', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  let broker: PrivateRabbitmq;
  /** Between billing and the broker. */
  let proxy: TcpProxy;
  let pool: pg.Pool;
  let databaseUrl: string;
  let ports: Readonly<Record<Name, number>>;
  const programs = new Map<Name, ShellCommand>();
  const closing: (() => Promise<void>)[] = [];

  before(async function () {
    // No RabbitMQ can be started: there is nothing to test with.
    skipWithoutRabbitmq(this);
    const [billing = 0, loyalty = 0, nest = 0] = await freePorts(3);
    ports = { billing, loyalty, nest };
    await Promise.all([...names.map(installedExample), startServers()]);
    await Promise.all(names.map((name) => start(name, 'npm start')));
  });

  after(async () => {
    await Promise.all([...programs.values()].map((program) => program.end('SIGKILL')));
    for (const close of closing.toReversed()) await close();
  });

  const startServers = async (): Promise<void> => {
    broker = await sharedBroker();
    proxy = await TcpProxy.listen(broker.port);
    closing.push(() => proxy.close());
    databaseUrl = await createEmptyDatabase();
    pool = new pg.Pool({ connectionString: databaseUrl });
    closing.push(() => pool.end());
  };

  /** `npm start` also compiles the example, which a restart does not need. */
  const start = async (name: Name, command = 'exec node dist/main.js'): Promise<void> => {
    const amqpUrl = Object.assign(new URL(broker.url), { port: name === 'billing' ? proxy.port : broker.port }).href;
    const env = { DATABASE_URL: databaseUrl, AMQP_URL: amqpUrl, PORT: `${ports[name]}` };
    const program = new ShellCommand(command, { cwd: await installedExample(name), env });
    programs.set(name, program);
    await program.printed(name === 'nest' ? 'successfully started' : 'listens on');
  };
  const kill = async (name: Name): Promise<void> => programs.get(name)?.end('SIGKILL');

  const request = async (name: Name, path: string, body?: object) => {
    const headers = { 'Content-Type': 'application/json' };
    const options = body ? { method: 'POST', headers, body: JSON.stringify(body) } : {};
    const response = await fetch(`http://localhost:${ports[name]}${path}`, options);
    const text = await response.text();
    return { status: response.status, body: (text.startsWith('{') || text.startsWith('[') ? JSON.parse(text) : text) as unknown };
  };
  const createInvoice = async (customerId: string, orderId: string = randomUUID()): Promise<string> => {
    const { status, body } = await request('billing', '/invoices', { customerId, orderId, total: '207.00' });
    expect(status).to.equal(201);
    return (body as Invoice).id;
  };
  const invoice = async (id: string) => (await request('billing', `/invoices/${id}`)).body as Invoice;
  const rewards = async (customerId: string) => (await request('nest', `/rewards/${customerId}`)).body as { id: string }[];
  const count = async (rows: string, ...values: string[]): Promise<number> =>
    (await pool.query<{ count: number }>(`select count(*)::integer as count from ${rows}`, values)).rows[0]?.count ?? 0;

  /** Waits for the last effect of so many invoices, and checks that there is no other. */
  const expectEffectsOf = async (invoices: number, customerId: string): Promise<void> => {
    await until(
      () => rewards(customerId),
      ({ length }) => length >= invoices,
    );
    expect(await rewards(customerId)).to.have.length(invoices);
    expect((await request('loyalty', `/points/${customerId}`)).body).to.deep.equal({ customerId, points: 20 * invoices });
    expect(await count(`eventing.event_log where type = 'points.earned' and subject = $1`, customerId)).to.equal(invoices);
  };

  it('pass an event from service to service', async () => {
    await createInvoice('ada');
    await expectEffectsOf(1, 'ada');
    const [reward] = await rewards('ada');
    expect((await request('nest', `/rewards/${reward?.id}/claim`, {})).status).to.equal(201);
    expect((await request('nest', `/rewards/${reward?.id}/claim`, {})).status).to.equal(409);
  });

  it('publish an event whose service was killed after the commit', async () => {
    proxy.freeze();
    await createInvoice('bob');
    await kill('billing');
    proxy.thaw();
    expect(await request('loyalty', '/points/bob')).to.deep.include({ body: { customerId: 'bob', points: 0 } });
    await start('billing');
    await expectEffectsOf(1, 'bob');
  });

  it('handle an event once when the service was killed while it handled it', async () => {
    await createInvoice('eve');
    await expectEffectsOf(1, 'eve');
    const lock = await pool.connect();
    await lock.query('begin');
    await lock.query(`select from points where customer_id = 'eve' for update`);
    await createInvoice('eve');
    await until(
      async () => (await count(`pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`)) > 0,
    );
    await kill('loyalty');
    await lock.query('commit');
    lock.release();
    await start('loyalty');
    await expectEffectsOf(2, 'eve');
  });

  it('remind a customer who has not paid in time', async () => {
    const [late, paid] = [randomUUID(), randomUUID()];
    const [lateInvoice, paidInvoice] = [await createInvoice('joe', late), await createInvoice('joe', paid)];
    await sendOrder(late, new Date(Date.now() - 14 * 86_400_000));
    await sendOrder(paid, new Date());
    await until(
      () => invoice(paidInvoice),
      ({ dueAt }) => dueAt !== null,
    );
    expect((await request('billing', `/invoices/${paidInvoice}/payment`, {})).status).to.equal(204);
    await until(
      () => invoice(lateInvoice),
      ({ remindedAt }) => remindedAt !== null,
    );
    expect(await count('eventing.timers')).to.equal(0);
  });

  describe('signup', () => {
    const services = new Map<string, ShellCommand>();
    let port: number | undefined;

    const restart = async (name: string, settings: object = {}): Promise<void> => {
      await services.get(name)?.end('SIGTERM');
      const env = { DATABASE_URL: databaseUrl, AMQP_URL: undefined, PORT: `${port}`, ...settings };
      const program = new ShellCommand(`exec node dist/${name}.js`, { cwd: await installedExample('signup'), env });
      services.set(name, program);
      await program.printed('has started');
    };
    const signUp = async (name: string, cents: number): Promise<number> =>
      (await fetch(`http://localhost:${port}/signups/${name}`, { method: 'POST', body: JSON.stringify({ cents }) })).status;
    const readSaga = async (name: string) =>
      (await (await fetch(`http://localhost:${port}/signups/${name}`)).json()) as { step?: string };
    const reaching = (name: string, step: string) =>
      until(
        () => readSaga(name),
        (saga) => saga.step === step,
        { goal: `${name} is ${step}` },
      );
    const untilOne = (rows: string) =>
      until(
        () => count(rows),
        (found) => found === 1,
        { goal: `there is one row in ${rows}` },
      );

    before(async () => {
      [port] = await freePorts(1);
      await new ShellCommand('npm run build', { cwd: await installedExample('signup') }).succeeded();
    });
    after(() => Promise.all([...services.values()].map((program) => program.end('SIGKILL'))));

    it('activates an account, and undoes a sign-up that is too slow or declined', async () => {
      await restart('accounts', { DEADLINE_MS: '1' });
      expect([await signUp('slow', 4_900), await signUp('free', 0)]).to.deep.equal([202, 400]);
      expect(await reaching('slow', 'failed')).to.include({ reason: 'too slow' });

      await Promise.all([restart('accounts'), restart('seats'), restart('cards')]);
      await Promise.all([signUp('ada', 4_900), signUp('bob', 99_900)]);
      await reaching('ada', 'done');
      expect(await reaching('bob', 'failed')).to.include({ reason: 'declined' });
      await untilOne('accounts');
      for (const name of ['slow', 'bob']) await untilOne(`seats where signup_id = '${name}' and released_at is not null`);
      const { rows } = await pool.query(
        'select id, cents, released_at from accounts full join charges on id = signup_id left join seats using (signup_id)',
      );
      expect(rows).to.deep.equal([{ id: 'ada', cents: 4_900, released_at: null }]);
    });
  });

  /** Publishes `order.sent` as the order service of Ordermill does. */
  const sendOrder = async (subject: string, time: Date): Promise<void> => {
    const bus = new RabbitMqEventBus({
      urls: [broker.url],
      topology: { namespace: 'ordermill', services: {}, retryDelays: [] },
    });
    const id = randomUUID();
    const context = { specversion: '1.0', id, source: '/order', type: 'order.sent', subject, time: time.toISOString() } as const;
    await bus.publish({
      ...context,
      datacontenttype: 'application/json',
      dataschema: '',
      data: {},
      correlationid: id,
      sequence: '1',
    });
    await bus.close();
  };
});
