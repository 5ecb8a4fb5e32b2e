import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { TcpProxy, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { gate, Services, subjects, writeEffect } from '../support/services.js';

const program = fileURLToPath(new URL('../support/consumer-program.js', import.meta.url));

describe('Consumers whose process is killed', () => {
  let services: Services;
  const children = new Set<ChildProcess>();
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(async () => {
    for (const child of children) child.removeAllListeners('exit').kill('SIGKILL');
    children.clear();
    await services.close();
  });

  /** Starts an instance, and again after each crash. Claims end at once, also those of living instances. */
  const keepStarting = (ordered: boolean): void => {
    const { url: DATABASE_URL, broker: AMQP_URL, namespace: NAMESPACE, pool } = services;
    const env = { DATABASE_URL, AMQP_URL, NAMESPACE, ORDERED: `${ordered}` };
    const child = spawn(process.execPath, [program], { env, stdio: 'ignore' }).on('exit', (_code, signal) => {
      children.delete(child);
      expect(signal).to.equal('SIGKILL');
      void pool.query(`update eventing.held_subjects set due = now()
                       where id in (select id from eventing.held_subjects where claim is not null for update skip locked)`);
      keepStarting(ordered);
    });
    children.add(child);
  };

  const publish = async (texts: readonly string[], ordered: boolean): Promise<void> => {
    const shop = services.open({ subscribers: { 'depot.stock': { patterns: ['thing.*'], ordered } } });
    await shop.start();
    await services.publish(shop, texts);
  };

  for (const ordered of [false, true])
    it(`park only the event that crashes it with 100 in hand (ordered: ${ordered})`, async () => {
      await publish(subjects(120).toSpliced(60, 0, 'poison'), ordered);
      keepStarting(ordered);
      expect(await services.effects(120)).to.have.members(subjects(120));
      expect(await services.deadLetters('depot.stock', 1)).to.deep.equal(['poison crashed']);
    });

  it('keep the order of each subject when either of two instances is killed', async () => {
    const all = subjects(20).map((subject) => Array.from({ length: 60 }, (_, n) => `${subject}${n}`));
    await publish(all.flat(), true);
    keepStarting(true);
    keepStarting(true);
    for (const count of [1, 300, 600, 900]) {
      await services.effects(count);
      [...children][0]?.kill('SIGKILL');
    }
    const effects = await services.effects(1_200);
    expect(subjects(20).map((subject) => effects.filter((text) => text.startsWith(subject)))).to.deep.equal(all);
  });
});

describe('A service that waits', () => {
  /** The server gets the statement. Then nothing passes, and the server keeps the connection with its locks. */
  const survivesSilenceAt = async (test: Mocha.Context, statement: string): Promise<void> => {
    const services = await Services.create(test);
    const silence = { isArmed: false, ...gate() };
    const url = new URL(services.url);
    // A connection that has prepared the statement sends only its name.
    const signs = new Set([statement]);
    const proxy = await TcpProxy.listen(Number(url.port), () => {
      let isSilent = false;
      return {
        fromServer: (bytes) => (isSilent ? [] : [bytes]),
        async *fromClient(bytes) {
          const fields = bytes.toString().split('\0');
          for (const [index, field] of fields.entries())
            if (field.includes(statement)) signs.add(/eventing_\w+$/.exec(fields[index - 1] ?? '')?.[0] ?? statement);
          if (silence.isArmed && [...signs].some((sign) => bytes.includes(sign))) [isSilent, silence.isArmed] = [true, false];
          yield bytes;
          if (!isSilent) return;
          silence.open();
          await gate().opened;
        },
      };
    });
    const pool = new pg.Pool({ connectionString: Object.assign(url, { port: proxy.port }).href });
    const eventing = services.open({ database: fromPg(pool) }).on('timer.*', writeEffect);
    eventing.consumer('stock', { ordered: true }).on('thing.*', writeEffect);
    await eventing.start();
    silence.isArmed = true;
    for (const n of [1, 2]) {
      await services.publish(eventing, [`a${n}`]);
      const timer = { key: `t${n}`, at: new Date(), type: 'timer.due', subject: 't', data: { text: `t${n}` } };
      await services.database.transaction((tx) => eventing.schedule(tx, timer));
      await silence.opened;
    }
    expect(await services.effects(4), statement).to.have.members(['a1', 'a2', 't1', 't2']);
    await services.errors.until((errors) => errors.some((error) => error.includes('DatabaseUnavailable')));
    await services.close();
    await pool.end();
    await proxy.close();
  };

  const stopsWhileHandlerHangs = async (test: Mocha.Context): Promise<void> => {
    const services = await Services.create(test, 'on RabbitMQ');
    const begun = gate();
    const [hanging, next] = [services.open(), services.open()];
    hanging.consumer('mail').on('thing.*', async (event, tx) => {
      await writeEffect(event, tx);
      begun.open();
      await gate().opened;
    });
    next.consumer('mail').on('thing.*', writeEffect);
    await hanging.start();
    await services.publish(hanging, ['a']);
    await begun.opened;
    await hanging.stop();
    await next.start();
    expect(await services.effects(1)).to.deep.equal(['a']);
    await services.close();
  };

  it('goes on when one database connection goes silent, and hands over the event of a handler that hangs in stop()', async function () {
    const statements = [
      'eventing.event_log',
      'eventing.add_event_to_inbox',
      'begin\0',
      'commit\0',
      'eventing claims',
      'eventing.fire_default_timer',
      'into eventing.held',
    ];
    await Promise.all([stopsWhileHandlerHangs(this), ...statements.map((statement) => survivesSilenceAt(this, statement))]);
  });
});

describe('Consumers with a heap of 256 MB', () => {
  it('handle a backlog of events that take far more when they are parsed', async function () {
    const services = await Services.create(this, 'on RabbitMQ');
    const patterns = ['thing.*'];
    const shop = services.open({
      subscribers: { depot: patterns, 'depot.search': patterns, 'depot.stock': { patterns, ordered: true } },
    });
    await shop.start();
    const data = JSON.stringify({ lines: Array.from({ length: 100_000 }, (_, n) => ({ n: n % 10 })) });
    await withChannel(services.broker ?? '', async (channel) => {
      for (const id of subjects(40)) {
        const body = `{"specversion":"1.0","id":"${id}","source":"/shop","type":"thing.made","data":${data}}`;
        channel.publish(`${services.namespace}.events`, 'thing.made', Buffer.from(body));
      }
      await channel.waitForConfirms();
    });
    const env = { DATABASE_URL: services.url, AMQP_URL: services.broker, NAMESPACE: services.namespace, COUNT: '40' };
    const large = fileURLToPath(new URL('../support/large-events-program.js', import.meta.url));
    const child = spawn(process.execPath, ['--max-old-space-size=256', large], { env, stdio: 'inherit' });
    expect(await once(child, 'exit')).to.deep.equal([0, null]);
    await services.close();
  });
});
