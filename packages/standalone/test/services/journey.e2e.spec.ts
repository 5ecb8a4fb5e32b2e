import type { DeliveryResponse, JourneyResponse } from '@ordermill/contracts/library';
import { isSharedLayout, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { skipWithoutBroker, startSystem, type TestSystem } from '../support/system.js';
import { withDatabase } from '../support/histories.js';

describe("An order's journey", () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  after(cleanUp);

  const path = (id: string): string => `/api/ops/journeys/${id}`;
  const journey = async (id: string): Promise<JourneyResponse> => {
    const answer = await system.admin.call(path(id));
    expect(answer.status).to.equal(200);
    return (await answer.json()) as JourneyResponse;
  };
  const deliveryOf = ({ events }: JourneyResponse, type: string, service: string): DeliveryResponse | undefined =>
    events.find((event) => event.type === type)?.deliveries.find((each) => each.service === service);
  const inPayments = (text: string) => withDatabase(system.databaseUrl, 'payment', (client) => client.query(text));

  /** Waits until all events are handled by all services. */
  const arrived = (id: string): Promise<JourneyResponse> =>
    until(
      () => journey(id),
      ({ events }) =>
        events.some(({ type }) => type === 'voucher.unlocked') &&
        events.every(({ deliveries }) => deliveries.every(({ status }) => status === 'handled')),
    );

  it('has every event once, after its cause, with its deliveries', async () => {
    const { id } = await system.client.place({ amount: 207, description: 'test' });
    await arrived(id);
    // A journey is not read at one moment: the first one with all events can have a timer that has just fired.
    const { events, timers, firedTimers = [], deadLetters, operations, unavailable } = await journey(id);
    expect(events.map(({ type }) => type)).to.have.members([
      'order.created',
      'payment.requested',
      'payment.confirmed',
      'order.confirmed',
      'order.sent',
      'order.delivered',
      'voucher.unlocked',
      'voucher.issued',
    ]);
    const place = new Map(events.map((event, index) => [event.id, index]));
    for (const [index, { causationId }] of events.entries())
      if (causationId !== null) expect(place.get(causationId)).to.be.lessThan(index);
    const created = events[0]?.deliveries ?? [];
    expect(created.map(({ service }) => service)).to.deep.equal(['payment', 'voucher', 'event-store']);
    for (const { tries, latencyMs } of created) {
      expect(tries).to.equal(1);
      expect(latencyMs).to.be.within(0, 60_000);
    }
    expect(timers.map(({ type }) => type)).to.deep.equal(['voucher.expiry-due']);
    expect(firedTimers.map(({ type }) => type)).to.deep.equal(['order.dispatch-due', 'order.delivery-due']);
    expect([deadLetters, operations, unavailable]).to.deep.equal([[], [], []]);
    expect(await journey(events[0]?.correlationId ?? '')).to.deep.include({ orderId: id, events });
  });

  it('counts the attempts of a handler that failed twice', async () => {
    await inPayments(`
      create sequence failures;
      create function stumble() returns trigger language plpgsql as $$ begin
        if nextval('failures') <= 2 then raise exception 'not yet'; end if; return new; end $$;
      create trigger stone before insert on eventing.event_log for each row
        when (new.service = 'payment' and new.data ->> 'amount' = '133.33') execute function stumble()`);
    const { id } = await system.client.place({ amount: 133.33, description: 'test' });
    const found = await arrived(id);
    expect(deliveryOf(found, 'order.created', 'payment')).to.include({ status: 'handled', tries: 3 });
    expect(deliveryOf(found, 'order.created', 'event-store')).to.include({ tries: 1 });
  });

  /** Places an order whose first event becomes a dead letter of the payment service. */
  const stuck = async (): Promise<JourneyResponse> => {
    await inPayments(`
      create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '22021', message = 'a bug'; end $$;
      create trigger bug before insert on eventing.event_log for each row
        when (new.service = 'payment' and new.data ->> 'amount' = '144.44') execute function refuse()`);
    const { id } = await system.client.place({ amount: 144.44, description: 'test' });
    const found = await until(
      () => journey(id),
      (each) => deliveryOf(each, 'order.created', 'payment')?.status === 'dead',
    );
    await inPayments('drop function refuse cascade');
    return found;
  };

  it('has a dead letter, until it is redriven', async () => {
    const found = await stuck();
    const [letter] = found.deadLetters;
    expect(deliveryOf(found, 'order.created', 'payment')).to.include({ deadLetterId: letter?.id, handledAt: null });
    const sent = await system.admin.call(`/api/ops/dead-letters/${letter?.id}/redrive`, { method: 'POST', body: '{}' });
    expect(sent.status).to.equal(200);
    const gone = await arrived(found.orderId);
    expect(deliveryOf(gone, 'order.created', 'payment')).to.include({ status: 'handled', tries: 1, deadLetterId: null });
    expect(gone.deadLetters).to.deep.equal([]);
    expect(gone.operations).to.have.length(1);
    expect(gone.operations[0]).to.include({ service: 'payment', actor: 'admin', action: 'redrive', eventId: gone.events[0]?.id });
  });

  it('shows that a dead letter was discarded', async () => {
    const { orderId, deadLetters } = await stuck();
    expect((await system.admin.call(`/api/ops/dead-letters/${deadLetters[0]?.id}`, { method: 'DELETE' })).ok).to.equal(true);
    expect(deliveryOf(await journey(orderId), 'order.created', 'payment')).to.include({
      status: 'discarded',
      deadLetterId: null,
    });
  });

  it('is for admins, and only of known orders', async () => {
    const status = async (client: typeof system.client, id: string) => (await client.call(path(id))).status;
    const unknown = '00000000-0000-7000-8000-000000000000';
    expect(await status(system.admin, unknown)).to.equal(404);
    expect(await status(system.admin, '7')).to.equal(404);
    expect(await status(system.client, unknown)).to.equal(403);
  });

  if (isSharedLayout) return;

  it('names a service without a database, and the deliveries to it as unknown', async () => {
    const { id } = await system.client.place({ amount: 50, description: 'test' });
    await system.client.reaching(id);
    await system.kill('voucher');
    const rename = async (from: string, to: string): Promise<void> => {
      await inPayments(`select pg_terminate_backend(pid) from pg_stat_activity where datname = '${from}'`);
      await inPayments(`alter database ${from} rename to ${to}`);
    };
    await rename('ordermill_voucher', 'ordermill_elsewhere');
    const found = await journey(id);
    await rename('ordermill_elsewhere', 'ordermill_voucher');
    expect(found.unavailable).to.deep.equal(['voucher']);
    expect(deliveryOf(found, 'order.created', 'voucher')).to.include({ status: 'unknown' });
    expect(deliveryOf(found, 'order.created', 'payment')).to.include({ status: 'handled' });
  });
});
