import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdtemp, readdir, readFile, rmdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { orderModule, PlaceOrder } from '@ordermill/order-core';
import { Clock } from '@ordermill/kernel';
import { defineTypeOrmService, type ShopEventing, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const dayMs = 86_400_000;
const env = {
  PAYMENT_POLICY: 'always',
  DISPATCH_DELAY_MS: `${dayMs}`,
  DELIVERY_DELAY_MS: `${dayMs}`,
  LOG_LEVEL: 'silent',
};
const cancelled = { userId: 'ada', amount: '20.00', currency: 'EUR', discount: '0.00', reason: 'user' } as const;

const rejectionOf = (work: Promise<unknown>) => work.then(() => expect.fail('it resolved'), String);

/** An added service that lists the events that it has handled, and fails as often as `failures` says for a subject. */
const createNotes = () => {
  const notes = { seen: [] as string[], failures: new Map<string, number>(), eventing: undefined as ShopEventing | undefined };
  const module = defineTypeOrmService({
    name: 'notes',
    adapters: (_get, eventing) => {
      notes.eventing = eventing;
      const note = ({ type, subject }: { type: string; subject: string }) => {
        const left = notes.failures.get(subject) ?? 0;
        notes.failures.set(subject, left - 1);
        if (left > 0) throw new Error('the notebook is full');
        notes.seen.push(`${type} ${subject}`);
      };
      eventing.on('order.created', note).on('notes.due', note);
      eventing.consumer('ordered', { ordered: true }).on('order.cancelled', note);
    },
  });
  return Object.assign(notes, { module });
};

describe('startTestShop', () => {
  const notes = createNotes();
  let shop: TestShop;
  const place = (target = shop) => target.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
  const statusOf = async (id: string) => {
    const response = await shop.fetch(`/api/orders/${id}`, { user: 'ada' });
    return ((await response.json()) as { status: string }).status;
  };

  before(async () => {
    shop = await startTestShop({ services: [notes.module], env });
  });
  after(() => shop.stop());

  it("moves the shop's timers and every Clock, and no further than asked", async () => {
    const { id } = await place();
    await shop.idle();
    expect(await statusOf(id)).to.equal('confirmed');
    expect(notes.seen).to.include(`order.created ${id}`);
    await shop.advance(dayMs - 60_000);
    expect(await statusOf(id)).to.equal('confirmed');
    await shop.advance(120_000);
    expect(await statusOf(id)).to.equal('sent');
    await shop.advance(dayMs);
    expect(await statusOf(id)).to.equal('delivered');
    const timeOf = (type: string) => Date.parse(shop.events(type).find(({ subject }) => subject === id)?.time ?? '');
    expect(timeOf('order.delivered') - timeOf('order.confirmed')).to.be.closeTo(2 * dayMs, 60_000);
    for (const module of [orderModule, notes.module])
      expect(shop.get(module, Clock).now().getTime()).to.be.at.least(timeOf('order.delivered'));
  });

  it("moves the shop's timers when an added service advances", async () => {
    const { id } = await place();
    await notes.eventing?.advance(dayMs + 60_000);
    expect(await statusOf(id)).to.equal('sent');
  });

  it('calls routes as a user with roles, or without a sign-in', async () => {
    const placed = await shop.fetch('/api/orders', { user: 'ada', json: { amount: '5.00' } });
    const path = `/api/orders/${((await placed.json()) as { id: string }).id}`;
    const responses = [
      await shop.fetch(path),
      await shop.fetch(path, { user: 'bob' }),
      await shop.fetch(path, { user: 'bob', roles: ['admin'] }),
    ];
    expect(responses.map(({ status }) => status)).to.deep.equal([401, 404, 200]);
    expect((await shop.fetch('/api/payments', { user: 'ada' })).status).to.equal(200);
  });

  it('gives a valid event to the added services only', async () => {
    const { id } = await place();
    await shop.given('order.cancelled', id, cancelled);
    expect(notes.seen).to.include(`order.cancelled ${id}`);
    expect(shop.events().filter(({ subject, type }) => subject === id && /cancel|refund/.test(type))).to.deep.equal([]);
    expect(await rejectionOf(shop.given('order.cancelled', 'order-1', { ...cancelled, amount: 'much' }))).to.match(
      /subject[^]*data\.amount/,
    );
  });

  it('skips the delays of retries, and rejects once with the error of a handler that has given up', async () => {
    const [recovering, hopeless] = [randomUUID(), randomUUID()];
    notes.failures.set(recovering, 10).set(hopeless, Infinity);
    await shop.given('order.cancelled', recovering, cancelled);
    expect(notes.seen).not.to.include(`order.cancelled ${recovering}`);
    await shop.idle();
    expect(notes.seen).to.include(`order.cancelled ${recovering}`);
    await shop.given('order.cancelled', hopeless, cancelled);
    expect(await rejectionOf(shop.idle())).to.include(
      `notes.ordered could not handle order.cancelled for ${hopeless}: Error: the notebook is full`,
    );
    await shop.idle();
  });

  it('rejects for a timer that keeps failing, although it never becomes a dead letter', async () => {
    const { eventing } = notes;
    const unitOfWork = shop.get(notes.module, TypeOrmUnitOfWork);
    notes.failures.set('late', Infinity);
    await unitOfWork.run(async () =>
      eventing?.schedule(unitOfWork.manager, { key: 'late', inMs: 5_000_000, type: 'notes.due', subject: 'late', data: {} }),
    );
    expect(await rejectionOf(shop.advance(5_000_000))).to.include('notes.due for late: Error: the notebook is full');
  });

  it("refuses an added service that publishes the shop's events, and points to given", async () => {
    const unitOfWork = shop.get(notes.module, TypeOrmUnitOfWork);
    const publishing = unitOfWork.run(() =>
      unitOfWork.publish({ type: 'order.cancelled', subject: randomUUID(), data: cancelled }),
    );
    expect(await rejectionOf(publishing)).to.include('use given()');
  });

  it("does not move the shop's time because another service's database has the time of an earlier test", async () => {
    class FromAnEarlierTest1770000000000 {
      async up(runner: { query(text: string): Promise<unknown> }) {
        await runner.query(`insert into eventing.clock (offset_ms) values (${30 * dayMs})`);
      }
      down() {
        return Promise.resolve();
      }
    }
    const stale = defineTypeOrmService({
      name: 'stale',
      migrations: [FromAnEarlierTest1770000000000],
      adapters: () => undefined,
    });
    const other = await startTestShop({ services: [stale], env });
    const [ofShop, ofStale] = [orderModule, stale].map((module) => other.get(module, Clock).now().getTime() - Date.now());
    await other.stop();
    expect([ofShop, ofStale].map((ms = NaN) => Math.abs(Math.round(ms / dayMs)))).to.deep.equal([0, 30]);
  });

  it('keeps the events and the time of two shops apart', async () => {
    const otherNotes = createNotes();
    const other = await startTestShop({ services: [otherNotes.module], env });
    const [here, there] = [await place(), await place(other)];
    await Promise.all([shop.advance(3 * dayMs), other.idle()]);
    expect(otherNotes.seen).to.deep.equal([`order.created ${there.id}`]);
    expect(other.events('order.sent')).to.deep.equal([]);
    await other.stop();
    const { id } = await place();
    await shop.idle();
    expect(notes.seen)
      .to.include.members([`order.created ${here.id}`, `order.created ${id}`])
      .and.not.to.include(`order.created ${there.id}`);
  });

  it('removes its server when the test is killed', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'test-shop-'));
    await chmod(folder, 0o711);
    const program = `import { startTestShop } from '@ordermill/standalone/testing'; await startTestShop(); console.log('started');`;
    const cwd = fileURLToPath(new URL('.', import.meta.url));
    const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
      cwd,
      env: { PATH: process.env['PATH'], TMPDIR: folder },
    });
    await once(child.stdout, 'data');
    const [dataDir = ''] = await readdir(folder);
    const [, , , port] = (await readFile(join(folder, dataDir, 'postgres/cluster/postmaster.pid'), 'utf8')).split('\n');
    child.kill('SIGKILL');
    await until(
      () => readdir(folder),
      ({ length }) => length === 0,
    );
    await rmdir(folder);
    const [error] = (await once(connect(Number(port), '127.0.0.1'), 'error')) as [NodeJS.ErrnoException];
    expect(error.code).to.equal('ECONNREFUSED');
  });

  it('leaves no process, folder or handle behind without a server', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'test-shop-'));
    await chmod(folder, 0o711);
    const program = `
      import { startTestShop } from '@ordermill/standalone/testing';
      const shops = await Promise.all([startTestShop(), startTestShop()]);
      for (const shop of shops) {
        console.log((await shop.fetch('/api/orders', { user: 'ada', json: { amount: '5.00' } })).status);
        await shop.idle();
        await shop.stop();
      }`;
    const ownSettings = {
      PATH: process.env['PATH'],
      TMPDIR: folder,
      ORDER_PLACEMENT: 'storefront',
      DATABASE_URL: 'postgres://127.0.0.1:1/none',
    };
    const cwd = fileURLToPath(new URL('.', import.meta.url));
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
      cwd,
      env: ownSettings,
    });
    expect([stdout, stderr]).to.deep.equal(['201\n201\n', '']);
    await rmdir(folder);
  });
});
