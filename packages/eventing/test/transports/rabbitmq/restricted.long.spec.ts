import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort, type PrivateRabbitmq, programOrSkip, startRabbitmq } from '@ordermill/testbed';
import { Arrivals, testEvent, testEvents, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { RabbitMqEventBus, type RabbitMqOptions } from '../../../src/transports/rabbitmq/bus.js';
import { connectToBroker } from '../../../src/transports/rabbitmq/connect.js';
import { serve } from '../conformance/fixtures.js';
import { outcomesOf } from '../../support/rabbitmq.js';

const password = 'grü,n/€';

/** Writes ca.pem, and a certificate and a key for `localhost` and for the user `guest`. */
const createCertificates = async (cwd: string): Promise<void> => {
  for (const name of ['ca', 'localhost', 'guest']) {
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
    const signed = name === 'ca' ? '' : ' -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE';
    await promisify(execFile)('openssl', `req -x509 ${key} -subj /CN=${name} -out ${name}.pem${signed}`.split(' '), { cwd });
  }
};

const configOf = (directory: string, tlsPort: number): string => `[{rabbit, [
  {max_message_size, 100000},
  {auth_mechanisms, ['PLAIN', 'EXTERNAL']},
  {ssl_cert_login_from, common_name},
  {ssl_listeners, [{"127.0.0.1", ${tlsPort}}]},
  {ssl_options, [{cacertfile, "${directory}/ca.pem"}, {certfile, "${directory}/localhost.pem"}, {keyfile, "${directory}/localhost.key"},
    {verify, verify_peer}, {fail_if_no_peer_cert, true}]}]}].\n`;

describe('RabbitMqEventBus on a broker with restrictions', () => {
  const opened: RabbitMqEventBus[] = [];
  const closing: (() => Promise<void>)[] = [];
  let broker: PrivateRabbitmq;
  let directory: string;
  let tlsPort: number;
  let namespace: string;

  before(async function () {
    // The broker in Docker takes no configuration file.
    programOrSkip(this, 'rabbitmq-server');
    directory = await mkdtemp(join(tmpdir(), 'ordermill-restricted-'));
    closing.push(() => rm(directory, { recursive: true, force: true }));
    tlsPort = await freePort();
    await createCertificates(directory);
    await writeFile(join(directory, 'advanced.config'), configOf(directory, tlsPort));
    broker = await startRabbitmq({ baseDir: directory });
    closing.unshift(broker.kill);
    await writeFile(join(directory, 'enabled_plugins'), '[rabbitmq_auth_mechanism_ssl, rabbitmq_consistent_hash_exchange].\n');
    await broker.rabbitmqctl('eval', `rabbit_plugins:ensure("${directory}/enabled_plugins").`);
    // In Erlang, because the locale decides how rabbitmqctl reads its arguments.
    await broker.rabbitmqctl(
      'eval',
      `rabbit_auth_backend_internal:add_user(<<"app">>, <<${Buffer.from(password).join(',')}>>, <<>>).`,
    );
  });
  beforeEach(() => {
    namespace = `test-${randomUUID()}`;
  });
  afterEach(() => Promise.all(opened.splice(0).map((bus) => bus.close())));
  after(async () => {
    for (const close of closing) await close();
  });

  const open = (url = broker.url, options: Partial<RabbitMqOptions> = {}) => {
    const errors = new Arrivals<string>();
    const topology = { namespace, services: { one: ['#'] }, retryDelays: [50, 150] };
    const bus = new RabbitMqEventBus({ urls: [url], topology, onError: (error) => errors.add(String(error)), ...options });
    opened.push(bus);
    return { bus, errors };
  };
  const event = () => testEvent('stock.moved', 'shelf', 1);

  /** Creates the exchange first, because RabbitMQ 4.3 refuses a topic permission for a missing exchange. */
  const setTopicPermissions = async (write: string, read: string): Promise<void> => {
    await withChannel(broker.url, (channel) => channel.assertExchange(`${namespace}.events`, 'topic'));
    await broker.rabbitmqctl('set_topic_permissions', 'guest', `${namespace}.events`, write, read);
  };

  describe('on size and topics', () => {
    it('refuses only the events at fault and later ones of their subjects', async () => {
      await setTopicPermissions('^stock', '.*');
      const { bus } = open();
      const { handled } = await serve(bus);
      const large = { ...testEvent('stock.moved', 'large', 0), data: { n: 0, text: 'x'.repeat(100_000) } };
      const faulty = [large, testEvent('shop.opened', 'forbidden', 0), testEvent('stock.moved', 'large', 1)];
      const innocent = testEvents(60, 20);
      const outcomes = await outcomesOf(bus, innocent.toSpliced(10, 0, ...faulty));
      const [tooLarge, forbidden, follower] = outcomes.splice(10, 3);
      expect(tooLarge).to.match(/^RefusedEvent: .*message size/);
      expect(forbidden).to.match(/^RefusedEvent: .*topic 'shop.opened'/);
      expect(follower).to.match(/^RefusedEvent: an earlier/);
      expect(new Set(outcomes)).to.deep.equal(new Set(['published']));
      expect((await handled.count(60)).map(({ id }) => id)).to.have.members(innocent.map(({ id }) => id));
    });

    it('has no problem if a topic permission refuses a binding that an administrator has created', async () => {
      await open().bus.waiting('one');
      await setTopicPermissions('.*', '^$');
      const { bus, errors } = open();
      const { handled } = await serve(bus);
      await bus.publish(event());
      await handled.count(1);
      expect(errors.all.join(',')).to.include('may not bind the queue');
      expect(bus.problems()).to.deep.equal([]);
    });

    it('repeats no other event when a refused one is tried again', async () => {
      const { bus } = open();
      const large = { ...event(), data: 'x'.repeat(100_000) };
      await outcomesOf(bus, [large]);
      await outcomesOf(bus, testEvents(40, 40).toSpliced(20, 0, large));
      expect(await bus.waiting('one')).to.equal(40);
    });
  });

  describe('on rights', () => {
    const openWith = async (configure: string, write: string, read: string, options?: Partial<RabbitMqOptions>) => {
      await broker.rabbitmqctl('set_permissions', 'app', configure, write, read);
      return open(`amqp://app:${encodeURIComponent(password)}@127.0.0.1:${broker.port}`, options);
    };
    const declareAsAdministrator = () => open().bus.waiting('one');

    it('publishes, handles and retries without the configure right', async () => {
      await declareAsAdministrator();
      const { bus, errors } = await openWith('^$', `^(${namespace}\\.|amq\\.default$)`, `^${namespace}\\.`);
      let failures = 2;
      const handle = () => (failures-- > 0 ? Promise.reject(new Error('not yet')) : Promise.resolve());
      const { handled } = await serve(bus, { handle, policy: { immediateTries: 1, delays: [50, 150], jitter: 0 } });
      await bus.publish(event());
      await handled.count(1);
      expect([...errors.all, ...bus.problems()]).to.deep.equal([]);
    });

    it('uses bindings that it may not declare, and says so', async () => {
      await declareAsAdministrator();
      const { bus, errors } = await openWith('^$', 'events$', '^$');
      await bus.publish(event());
      expect(await declareAsAdministrator()).to.equal(1);
      expect(errors.all.join(',')).to.include(`may not bind the queue "${namespace}.one" to "#"`);
      expect(bus.problems()).to.deep.equal([]);
    });

    // RabbitMQ 4.3 calls a pattern with three `#` invalid. This type of exchange gives that answer in every version, unless the pattern is a number.
    it('publishes and handles events although a pattern is invalid, and reports the cause', async () => {
      await withChannel(broker.url, (channel) => channel.assertExchange(`${namespace}.events`, 'x-consistent-hash'));
      const patterns = ['#.a.#.b.#', '1'];
      const topology = { namespace, services: { one: patterns }, retryDelays: [50, 150] };
      const { bus, errors } = await openWith('\\.one', '.*', '.*', { topology });
      await errors.count(1);
      expect(bus.problems().find(({ code }) => code === 'topology_incomplete')?.message).to.match(
        /"#\.a\.#\.b\.#".*must be an integer/,
      );
      const { handled } = await serve(bus, { patterns });
      await bus.publish(event());
      await handled.count(1);
      expect(bus.problems().map(({ code }) => code)).to.deep.equal(['topology_incomplete']);
    });

    it('names what is missing, and publishes when an administrator has created it', async () => {
      const { bus, errors } = await openWith('^$', '.*', '.*');
      const published = bus.publish(event());
      await errors.count(1);
      expect(bus.problems()[0]?.message).to.include(`"${namespace}.events"`).and.include('does not exist');
      await declareAsAdministrator();
      await published;
    });

    it('blames no event when the account may not write to the exchange', async () => {
      const { bus, errors } = await openWith('.*', 'one|default', '.*');
      expect(await outcomesOf(bus, [event()])).to.deep.equal(['Error: RabbitMQ did not confirm the publication']);
      expect(errors.all[0]).to.include(`access to exchange '${namespace}.events'`);
      expect(bus.problems().map(({ code }) => code)).to.deep.equal(['exchange_forbidden']);
    });
  });

  describe('on connections', () => {
    const secure = (parameters = '') => `amqps://localhost:${tlsPort}?cacertfile=${directory}/ca.pem${parameters}`;
    const certificate = () => `&certfile=${directory}/guest.pem&keyfile=${directory}/guest.key`;

    it('takes a client certificate from the URL, also in place of a password', async () => {
      const external = secure(`${certificate()}&auth_mechanism=external`).replace('//', '//unknown@');
      for (const url of [secure(certificate()), external])
        expect(await outcomesOf(open(url).bus, [event()])).to.deep.equal(['published']);
    });

    it('takes a client certificate from the option tls, but not for amqp://', async () => {
      const [ca, cert, key] = await Promise.all(
        ['ca.pem', 'guest.pem', 'guest.key'].map((name) => readFile(join(directory, name))),
      );
      const { bus } = open(`amqps://localhost:${tlsPort}`, { tls: { ca, cert, key } });
      expect(await outcomesOf(bus, [event()])).to.deep.equal(['published']);
      expect(() => open(broker.url, { tls: { ca } })).to.throw('amqps://');
    });

    it('names the setting that is wrong, and never the password', async () => {
      const expected = {
        [`${broker.url}/shpo`]: 'virtual host "shpo"',
        [broker.url.replace(':guest', ':secret')]: 'the user "guest" does not exist, or the password is wrong',
        [broker.url.replace('amqp', 'amqps')]: 'this port uses TLS',
        [`amqp://localhost:${tlsPort}`]: 'needs amqps://',
        [`amqps://localhost:${tlsPort}`]: 'cacertfile',
        [secure()]: 'client certificate',
        [secure(`&keyfile=${directory}/none`)]: 'the keyfile of the URL cannot be read',
        [secure(certificate().replace('guest.key', 'ca.key'))]: 'certfile, keyfile',
        [secure(`${certificate()}&server_name_indication=other`)]: 'does not match',
        [`amqp://localhost:${await freePort()}`]: 'ECONNREFUSED',
      };
      const checks = Object.entries(expected).map(async ([url, words]) => {
        const outcome = await connectToBroker(url, { name: 'test' }).then((model) => model.close(), String);
        expect(outcome, outcome ?? url)
          .to.include(words)
          .and.not.include('secret');
      });
      await Promise.all(checks);
    });
  });
});
