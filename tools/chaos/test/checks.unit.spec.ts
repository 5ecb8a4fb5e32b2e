import { expect } from 'chai';
import { checkRequests, checkServices, type Finding } from '../src/checks.js';
import { checkDeadLetters } from '../src/dead-letters.js';
import { deliveredWithVoucher, type History } from '../src/histories.js';
import type { PublishedEvent } from '../src/recorder.js';
import { type LoggedEvent, modules, type ServiceState } from '../src/stored-state.js';

const happened = (service: keyof History, type: string, index: number): LoggedEvent => ({
  stream: `${service}-1`,
  version: index + 1,
  id: `${service}-event-${index + 1}`,
  type,
  schemaVersion: 1,
  subject: '1',
  time: new Date(0),
  data: { amount: '207.00' },
  source: `/${service}`,
  actor: 'test',
  internal: false,
});

const eventsOf = (history: History): LoggedEvent[] =>
  modules.flatMap(({ name }) => history[name].map((type, index) => happened(name, type, index)));

const published = (events: readonly LoggedEvent[]): PublishedEvent[] =>
  events.map(({ version, ...event }) => ({ ...event, sequence: String(version).padStart(10, '0') }));

/** The copies that the order service records. */
const recordedOf = (events: readonly LoggedEvent[]): readonly LoggedEvent[] =>
  events
    .filter(({ source, type }) => source !== '/order' && modules[0]?.catalog[type]?.consumers.includes('order'))
    .map((event, index) => ({ ...event, stream: 'timeline-1', version: index + 1, internal: true }));

/** Services with these events, all of them handled, and with changes to each service. */
const servicesWith = (
  events: readonly LoggedEvent[],
  but: Partial<ServiceState> = {},
  received = recordedOf(events),
): ServiceState[] =>
  modules.map((module) => ({
    module,
    events: events.filter(({ source }) => source === `/${module.name}`),
    received: module.name === 'order' ? received : [],
    handled: new Set(events.map(({ source, id }) => `${source} ${id}`)),
    unpublished: 0,
    overdue: [],
    changedRows: [],
    ...but,
  }));

const whole = eventsOf(deliveredWithVoucher);
const after = (type: string) => whole.filter((event) => event.type !== type);

const findings = (
  services: readonly ServiceState[],
  {
    accepted = ['1'],
    copies = published(services.flatMap(({ events }) => events)),
    archived = published(services.flatMap(({ events }) => events)),
  } = {},
): readonly Finding[] =>
  checkServices(services, { accepted, published: copies, archived, expected: () => [deliveredWithVoucher] });

const told = (found: readonly Finding[]): string[] => found.map(({ kind, about, problem }) => `${kind}: ${about} ${problem}`);

describe('The checks of a system', () => {
  it('accept a correct system, also with events that were published twice', () => {
    expect(findings(servicesWith(whole))).to.deep.equal([]);
    const twice = [...published(whole), ...published(whole)];
    expect(findings(servicesWith(whole), { copies: twice })).to.deep.equal([]);
  });

  it('find a lost order', () => {
    expect(told(findings([], { accepted: ['2'] }))).to.deep.equal(['lost: 2 was accepted, but no log has it']);
  });

  it('find an unfinished order', () => {
    const begun = after('order.delivered');
    const [finding] = findings(servicesWith(begun));
    expect(finding).to.include({ kind: 'lost', about: '1' });
  });

  it('find a repeated event and an impossible history', () => {
    const again = happened('payment', 'payment.confirmed', 2);
    const odd = happened('payment', 'payment.refunded', 2);
    expect(told(findings(servicesWith([...whole, again])))).to.deep.equal(['repeated: 1 has payment.confirmed twice']);
    expect(findings(servicesWith([...whole, odd]))[0]).to.include({ kind: 'history' });
  });

  it('find a gap in a stream', () => {
    const gapped = whole.map((event) => (event.type === 'order.delivered' ? { ...event, version: 5 } : event));
    expect(told(findings(servicesWith(gapped)))).to.deep.equal(['gap: 1 order-1 has version 5 instead of 4']);
  });

  it('find an event that a service has not handled', () => {
    const handled = new Set(after('order.sent').map(({ source, id }) => `${source} ${id}`));
    expect(told(findings(servicesWith(whole, { handled })))).to.deep.equal(['lost: 1 voucher has not handled order.sent']);
  });

  describe('of the events that the order service records', () => {
    const received = recordedOf(whole);
    const tellOf = (changed: readonly LoggedEvent[]) => told(findings(servicesWith(whole, {}, changed)));
    const last = received.flatMap((event) => (event.type === 'voucher.issued' ? [event] : []));
    const unfounded = 'unfounded: 1 order has recorded a voucher.issued that differs from the log of its service';

    it('find a missing one', () => {
      expect(tellOf(received.slice(0, -1))).to.deep.equal(['lost: 1 order has not recorded voucher.issued']);
    });

    it('find a repeated and an unknown one', () => {
      const more = (but: Partial<LoggedEvent>) => [...received, ...last.map((event) => ({ ...event, version: 4, ...but }))];
      expect(tellOf(more({}))).to.deep.equal(['repeated: 1 order has recorded voucher.issued twice']);
      expect(tellOf(more({ id: 'ghost' }))).to.deep.equal([unfounded]);
    });

    const alterations: readonly Partial<LoggedEvent>[] = [
      { data: {} },
      { actor: 'eve' },
      { time: new Date(1) },
      { schemaVersion: 2 },
      { internal: false },
      { stream: 'timeline-2', version: 1 },
    ];
    for (const but of alterations)
      it(`find one with another ${Object.keys(but)[0] ?? ''}`, () => {
        const changed = received.map((event) => (event.type === 'voucher.issued' ? { ...event, ...but } : event));
        expect(tellOf(changed)).to.deep.equal([unfounded]);
      });

    it('find those of services that record none', () => {
      const [order, ...others] = servicesWith(whole);
      const [event] = received;
      const recording = others.map((each) => ({ ...each, received: event ? [event] : [] }));
      expect(told(findings([...(order ? [order] : []), ...recording]))).to.deep.equal(
        ['payment', 'voucher'].map(
          (name) => `unfounded: 1 ${name} has recorded a payment.requested that differs from the log of its service`,
        ),
      );
    });
  });

  it('find an event that was not published', () => {
    const copies = published(after('order.confirmed'));
    expect(told(findings(servicesWith(whole), { copies }))).to.deep.equal(['lost: 1 order.confirmed was not published']);
  });

  it('find published events that no log has, but ignore those of other producers', () => {
    const foreign = published([{ ...happened('order', 'order.created', 0), source: '/elsewhere', id: 'a' }]);
    const ghost = published([{ ...happened('order', 'order.cancelled', 4), id: 'b' }]);
    const altered = published([{ ...happened('order', 'order.created', 0), data: { amount: '1.00' } }]);
    expect(
      told(findings(servicesWith(whole), { copies: [...published(whole), ...foreign, ...ghost, ...altered] })),
    ).to.deep.equal([
      'unfounded: 1 no log has the published order.cancelled',
      'unfounded: 1 no log has the published order.created',
    ]);
  });

  it('find missing and unknown events in the archive', () => {
    const archived = published([...after('order.confirmed'), { ...happened('order', 'order.cancelled', 4), id: 'b' }]);
    expect(told(findings(servicesWith(whole), { archived }))).to.deep.equal([
      'lost: 1 order.confirmed was not archived',
      'unfounded: 1 no log has the archived order.cancelled',
    ]);
  });

  it('find events that were published out of order', () => {
    const [first, second, ...others] = published(whole);
    const copies = [second, first, ...others].flatMap((event) => event ?? []);
    expect(told(findings(servicesWith(whole), { copies }))).to.deep.equal([
      'disorder: 1 order.created was published after version 2',
    ]);
  });

  it('find changed views, unpublished events and overdue timers', () => {
    const [order] = servicesWith(whole, {
      unpublished: 3,
      overdue: ['dispatch-1'],
      changedRows: [{ id: '1', kept: '{}', rebuilt: null }],
    });
    const others = servicesWith(whole).slice(1);
    expect(told(findings([...(order ? [order] : []), ...others]))).to.deep.equal([
      'view: 1 is {}, but its events give null',
      'unfinished: order 3 events are not published',
      'unfinished: dispatch-1 a timer of order is overdue',
    ]);
  });

  it('find a request that was carried out twice', () => {
    const order = (id: string, description: string) => ({
      ...happened('order', 'order.created', 0),
      subject: id,
      data: { description },
    });
    const services = servicesWith([order('a', 'test 1/1'), order('b', 'test 1/2'), order('c', 'test 1/1')]);
    expect(told(checkRequests(services))).to.deep.equal(['repeated: c "test 1/1" was placed twice']);
  });

  it('accept poison messages as dead letters of every receiver, and find other dead letters and lost poison messages', () => {
    const letter = (service: string, body: string) => ({
      queue: `ordermill.${service}.dlq`,
      reason: 'exhausted',
      error: 'boom',
      body,
    });
    const poison = [{ at: 0, routingKey: 'order.sent', body: 'poison' }] as const;
    const [voucher, archive] = [letter('voucher', 'poison'), letter('event-store', 'poison')];
    expect(checkDeadLetters([voucher, voucher, archive], poison)).to.deep.equal([]);
    expect(told(checkDeadLetters([letter('order', '{"subject":"7"}'), voucher], poison))).to.deep.equal([
      'dead letter: 7 is in ordermill.order.dlq: exhausted, boom',
      'lost: poison was published, but is not in ordermill.event-store.dlq',
    ]);
  });
});
