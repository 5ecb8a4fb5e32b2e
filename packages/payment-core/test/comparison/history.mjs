// One seeded history of a payment. In a plausible one, the provider keeps to its rules. In a wild one, anything can happen to any refund.
const orderId = '01900000-0000-7000-8000-000000000001';
const pseudonym = 'erased-01900000-0000-7000-8000-000000000002';
const decimals = { EUR: 2, USD: 2, JPY: 0, KWD: 3 };
const waiverLimits = { EUR: '999999', JPY: '999999', KWD: '999999' };
const ownCodes = ['charge_disputed', 'outcome_unknown', 'amount_reduced', 'charged_back', 'not_reported', 'provider_gone'];
const anyCodes = [...ownCodes, 'charge_disputed', 'manual', 'manual_refund', 'declined', 'declined', ''];
const references = ['t-1', 't-1', ' T–1 ', 't-2', 't-3', 'ch1', 'erased', ' '];

const format = (minor, currency) => (minor / 10 ** decimals[currency]).toFixed(decimals[currency]);
const minorOf = (amount, currency) => Math.round(Number(amount ?? 0) * 10 ** decimals[currency]);
const without = (data, ...keys) => Object.fromEntries(Object.entries(data).filter(([key]) => !keys.includes(key)));
const atProvider = (provider) => (provider ? { provider } : {});

/** How often each step is taken. */
const weights = {
  collecting: {
    attempt: 2,
    settle: 3,
    checkout: 3,
    page: 6,
    receive: 2,
    expire: 0.3,
    surplus: 1,
    withdrawSurplus: 0.7,
    email: 0.2,
  },
  transfers: { receive: 4, withdraw: 4, unpaidCase: 2, items: 2 },
  refunds: { refund: 3, items: 3, cancel: 0.8, send: 4, decideRefund: 4, stopUnreported: 0.3 },
  provider: { dashboardRefund: 2, moveRefund: 4, dispute: 1.5, moveDispute: 6, read: 2, closeCase: 1, endDispute: 0.8 },
  wild: { answerAnything: 4, distortRefunds: 4, distortDispute: 2 },
};

export class History {
  events = [];
  steps = [];
  payment = undefined;
  /** What the providers know, by charge. */
  charges = new Map();
  clock = Date.parse('2026-01-01T00:00:00Z');
  ids = 0;

  constructor(seed, call) {
    this.state = Math.imul(seed, 0x9e3779b1);
    this.call = call;
    this.isWild = seed % 2 === 0;
    this.currency = this.pick(['EUR', 'EUR', 'EUR', 'EUR', 'JPY', 'KWD']);
    this.providers = this.pick([[undefined], ['a'], ['a', 'b'], [undefined, 'a', 'b']]);
    this.percents = this.pick([
      [50, 100],
      [25, 50, 75, 100],
      [10, 10, 20, 30],
      [10, 30, 30, 70, 100],
      [0.01, 12.34, 33.33, 99.99, 100],
    ]);
    this.charge = { userId: 'ann', amount: format(this.chance(0.02) ? 0 : 10_000, this.currency), currency: this.currency };
    this.oldEvents = this.chance(0.2) ? 4 + this.random() * 25 : 0;
  }

  /** Mulberry32. */
  random() {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let value = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    value ^= value + Math.imul(value ^ (value >>> 7), value | 61);
    return ((value ^ (value >>> 14)) >>> 0) / 2 ** 32;
  }
  chance = (share) => this.random() < share;
  wild = (share) => this.isWild && this.chance(share);
  pick = (list) => list[Math.floor(this.random() * list.length)];
  id = (prefix) => `${prefix}${(this.ids += 1)}`;
  money = (currency = this.currency, max = Infinity) =>
    format(Math.min(max, Math.round(this.pick(this.percents) * 100)), currency);
  time = (laterMs = 0) => new Date(this.clock + laterMs).toISOString();
  by = (actor = 'payment') => ({ time: this.time(), actor });
  isOldRelease = () => this.events.length < this.oldEvents;
  anyRefundId = () => (this.chance(0.95) && this.pick(this.payment.refunds)?.id) || `r${Math.ceil(this.random() * this.ids)}`;
  anyDisputeId = () => (this.chance(0.97) && this.pick(this.payment.disputes ?? [])?.id) || 'unknown';

  run() {
    const theme = this.pick(['card', 'card', 'card', 'card', 'card', 'card', 'surplus', 'surplus', 'transfers', 'collecting']);
    this.begin(theme);
    // Each history neglects some steps and favours others, which reaches deeper than one mixture does.
    const table = Object.entries(weights).flatMap(([group, steps]) => {
      let factor = theme === 'transfers' ? 0.2 : 1;
      if (group === 'collecting' || group === 'transfers') factor = theme === 'transfers' ? 0.4 : 0.03;
      if (group === theme) factor = 2;
      if (group === 'wild' && !this.isWild) factor = 0;
      return Object.entries(steps).map(([step, weight]) => [step, weight * factor * this.pick([0.05, 1, 1, 3])]);
    });
    const total = table.reduce((sum, [, weight]) => sum + weight, 0);
    for (let left = this.chance(0.02) ? 150 : 15 + this.random() * 35; left > 0; left -= 1) {
      this.clock += this.pick([0, 1_500, 60_000, 600_000, theme === 'collecting' ? 10 : 200_000_000]);
      if (this.chance(0.004)) this.payment = { ...this.payment, userId: pseudonym };
      let point = this.random() * total;
      this[table.find(([, weight]) => (point -= weight) < 0)[0]]();
    }
    this.request(theme);
  }

  begin(theme) {
    if (this.chance(0.02)) {
      this.expire();
      this.receive();
      this.email();
      this.cancel();
    }
    this.request(theme);
    // The exported type allows a state without `disputes`.
    if (this.wild(0.05)) this.payment = without(this.payment, 'disputes');
    if (theme === 'transfers' && this.chance(0.5)) {
      this.decide({ type: 'receive', actor: 'admin', reference: 't-0' });
      for (const step of ['withdraw', 'unpaidCase', 'unpaidCase', 'items', 'items']) if (this.chance(0.8)) this[step]();
      if (this.chance(0.2)) this.decide({ type: 'receive', actor: 'admin', reference: 't-1', amount: 0 });
      if (this.chance(0.3)) this.cancel();
    }
    if (theme === 'collecting' && this.chance(0.03))
      for (let count = 0; count < 21; count += 1) {
        this.attempt();
        this.settle({ status: 'declined', code: 'declined' });
        this.checkout();
        this.page({ status: 'expired' });
      }
    if (theme === 'collecting' && this.chance(0.15)) {
      this.checkout();
      this.page({ status: 'refused', code: 'amount_too_small' });
    }
    if (theme !== 'card' && theme !== 'surplus') return;
    this.attempt();
    this.settle({ status: 'captured', reference: 'ch1' });
    if (theme === 'surplus') for (let count = this.pick([1, 1, 2]); count > 0; count -= 1) this.page(this.paidPage());
  }

  /** The order sees the events as they happen, and also with some missing, repeated, late or odd. */
  summarize(types) {
    const all = this.events
      .map(({ type, data }, index) => ({ type, data, sequence: index + 1 }))
      .filter(({ type }) => types.includes(type));
    const shuffle = (list) =>
      list
        .map((each) => [this.random(), each])
        .sort(([a], [b]) => a - b)
        .map(([, each]) => each);
    const some = () => all.filter(() => this.chance(0.7));
    const odd = (event) => ({ ...event, data: { ...event.data, amount: this.pick([undefined, '1.23456', '0', 'x']) } });
    for (const events of [
      all,
      all.slice(0, this.random() * all.length),
      all.slice(0, this.random() * 6),
      shuffle(some()),
      shuffle([...some(), ...some()]),
      shuffle([...some(), ...some()]).map((event, sequence) => ({ ...event, sequence })),
      all.map((event) => (this.chance(0.15) ? odd(event) : event)),
    ])
      this.call('summarizePayment', events, this.currency);
  }

  decide(command) {
    this.store(command.type, this.call('decide', { ...command, at: this.time() }, this.payment));
  }

  apply(name, ...input) {
    this.store(name, this.call(name, this.payment, ...input));
  }

  store(name, decided = []) {
    if (decided.length === 0) return;
    const events = this.isOldRelease() ? decided.flatMap((event) => this.asOldRelease(event)) : decided;
    this.steps.push({ name, events });
    for (const event of events) {
      this.payment = this.call('evolve', this.payment, event, orderId) ?? this.payment;
      this.events.push(event);
      if (event !== events.at(-1)) this.call('timersAfter', event, orderId, this.payment);
    }
    for (const event of events) this.call('timersAfter', event, orderId, this.payment);
    if (!this.payment) return;
    this.call('refundsToSend', this.payment);
    for (const dispute of this.payment.disputes ?? []) this.call('chargedBackBy', this.payment, dispute);
  }

  asOldRelease(event) {
    const lacking = (...keys) => ({ ...event, data: without(event.data, ...keys) });
    switch (event.type) {
      case 'payment.disputed':
        return lacking('withdrawn', 'answered', 'returned', ...(this.chance(0.5) ? ['refundable', 'dueBy'] : []));
      case 'payment.dispute-closed':
        return lacking('refundedBefore', 'returned');
      case 'payment.refund-failed':
        return { ...event, data: { refundId: event.data.refundId, code: event.data.code } };
      case 'payment.refund-pending':
        return lacking('requestId', 'pendingReason');
      case 'payment.reversed':
        return this.chance(0.2) ? [] : event;
      case 'payment.refund-requested':
        // A cancellation once counted a transfer as returned at once.
        if (event.data.manual && event.data.reason === 'order_cancelled')
          return { ...event, type: 'payment.refunded', data: { ...this.charge, ...without(event.data, 'manual') } };
        return lacking('number');
      case 'payment.refunded':
        return lacking('number');
      default:
        return lacking('label', 'covered');
    }
  }

  // The customer, the order and the admin

  request(theme) {
    const isAuto = (theme === 'transfers' || theme === 'collecting') && this.chance(0.35);
    const verdict = {
      approved: this.chance(0.85),
      policy: this.pick(['always', 'credit-limit', 'credit-limit']),
      reason: 'why',
      seed: null,
    };
    const extras = { ...(this.chance(0.5) && { discount: '5' }), ...(this.chance(0.3) && { email: 'ann@example.com' }) };
    const expiresAt = this.time(this.pick([900_000, 7_200_000, 900_000_000]));
    const terms = isAuto ? { paymentMode: 'auto', verdict } : { paymentMode: 'manual', expiresAt, ...extras };
    this.decide({ type: 'request', charge: this.charge, terms });
  }

  email() {
    const data = { email: this.pick([null, 'new@example.com']), orderVersion: this.ids };
    this.store('email', [{ type: 'payment.email-changed', ...this.by(), data }]);
  }

  attempt() {
    const attemptId = (this.chance(0.03) && this.payment.attempts[0]?.id) || this.id('a');
    const card = { brand: 'visa', lastFour: '4242' };
    this.decide({ type: 'attempt', attemptId, card, actor: 'ann', ...atProvider(this.pick(this.providers)) });
  }

  settle(outcome) {
    outcome ??= this.chance(0.4)
      ? { status: 'captured', reference: this.pick(['ch1', 'ch2']) }
      : { status: 'declined', code: this.pick(['declined', 'amount_too_small']) };
    const attemptId = this.payment.attempts.find(({ status }) => status === 'processing')?.id ?? 'a1';
    this.decide({ type: 'settle', attemptId, outcome, waiverLimits });
  }

  checkout() {
    const request = { checkoutId: this.id('c'), returnUrl: '/back', ...atProvider(this.pick(this.providers)) };
    this.apply('startCheckout', request, this.by('ann'));
  }

  paidPage() {
    const currency = this.chance(0.2) ? this.pick(['USD', 'JPY', 'KWD']) : this.currency;
    const amount = this.chance(0.75) ? format(10_000, currency) : this.money(currency);
    return { status: 'paid', capture: { reference: this.pick(['ch1', 'ch2', 'ch3']), amount, currency } };
  }

  page(state) {
    const { checkout, leftPages = [] } = this.payment;
    const known = this.pick([checkout ?? [], leftPages].flat());
    const open = { status: 'open', pageId: 'page', url: '/pay' };
    const refused = { status: 'refused', code: this.pick(['declined', 'amount_too_small']) };
    const others = ['processing', 'left', 'left', 'expired'].map((status) => ({ status }));
    state ??= this.pick([open, open, open, refused, ...others, known || this.chance(0.3) ? this.paidPage() : open]);
    const { checkoutId, provider } = known ?? { checkoutId: this.id('c'), provider: this.pick(this.providers) };
    this.apply('recordPage', { checkoutId, ...atProvider(provider) }, state, this.by(), waiverLimits);
  }

  receive() {
    const amount = this.chance(0.5) ? undefined : this.pick([this.money(), this.money(), this.charge.amount, 0, '99999']);
    const flags = { late: this.pick([undefined, true]), again: this.pick([undefined, true]) };
    this.decide({ type: 'receive', actor: 'admin', reference: this.pick(references), amount, ...flags });
  }

  expire() {
    this.decide({ type: 'expire' });
  }

  cancel() {
    const followsRefund = (this.isWild || this.payment?.owesAll) && this.chance(0.4);
    this.decide({ type: 'cancel', charge: this.charge, refundId: this.id('r'), ...(followsRefund && { followsRefund }) });
  }

  surplus() {
    const reference = this.pick(references);
    const surplus = { refundId: this.id('r'), reference, anonymousReference: `hash-${reference}`, amount: this.money() };
    this.apply('recordSurplus', surplus, this.by('admin'));
  }

  withdrawSurplus() {
    const id = this.pick([...Object.keys(this.payment.manualSurpluses ?? {}), this.anyRefundId()]);
    this.apply('withdrawSurplus', this.chance(0.2) ? id.toUpperCase() : id, this.by('admin'));
  }

  withdraw() {
    this.apply('withdrawReceipt', this.pick([undefined, undefined, 1, this.payment.attempts.length]), this.by('admin'));
  }

  unpaidCase() {
    if (this.chance(0.6)) this.apply('openUnpaidCase', this.by());
    else this.apply('closeCase', 'sent_unpaid', this.by('admin'));
  }

  refund() {
    const reason = this.wild(0.1)
      ? this.pick(['order_cancelled', 'items_returned', 'refunded_at_gateway', 'dispute_lost'])
      : 'requested';
    const amount = this.chance(0.15) ? undefined : this.money();
    this.decide({ type: 'refund', request: { refundId: this.id('r'), amount, reason }, actor: 'admin' });
  }

  items() {
    const request = {
      refundId: this.id('r'),
      reason: this.pick(['items_cancelled', 'items_returned']),
      number: this.pick([1, 2, 3, 4]),
      amount: this.chance(0.1) ? format(0, this.currency) : this.money(),
      covered: this.chance(0.2) ? this.money() : undefined,
      gatewayStep: this.pick([1, 1, 10, 100]),
    };
    this.apply('refundItems', request, this.by());
  }

  /** Compares all three decisions, and stores one of them. */
  decideRefund() {
    const stopped = this.pick(this.payment.refunds.filter(({ status }) => status === 'failed'));
    const id = stopped && this.chance(0.8) ? stopped.id : this.anyRefundId();
    const refundId = this.chance(0.05) ? id.toUpperCase() : id;
    const inputs = { retryRefund: refundId, confirmRefund: { refundId, reference: 'cash' }, discardRefund: refundId };
    const results = Object.entries(inputs).map(([name, input]) => [name, this.call(name, this.payment, input, this.by('admin'))]);
    this.store(...this.pick([results[0], ...results]));
  }

  closeCase() {
    this.apply('closeCase', this.anyDisputeId(), this.by('admin'));
  }

  endDispute() {
    const disputeId = this.anyDisputeId();
    const charges = this.allCharges().filter(() => this.chance(0.6));
    if (this.chance(0.7))
      for (const charge of charges) charge.disputes = charge.disputes.filter(({ id }) => !disputeId.endsWith(id));
    const reports = charges.map((charge) => ({ capture: charge.capture, report: this.reportOf(charge) }));
    this.apply('endUnreportedDispute', { disputeId, outcome: this.pick(['won', 'lost', 'lost']) }, reports, this.by('admin'));
  }

  // The provider

  allCharges() {
    const { reference, amount, currency, provider, surpluses = [] } = this.payment;
    const own = reference === null ? [] : [{ reference, amount, currency, ...atProvider(provider) }];
    return [...own, ...surpluses].map((capture) => {
      const key = `${capture.provider}/${capture.reference}`;
      if (!this.charges.has(key)) this.charges.set(key, { capture, refunds: [], disputes: [], ids: 0 });
      return this.charges.get(key);
    });
  }

  /** Two providers give equal ids to what belongs to charges with equal references. A wild one also repeats ids among its own charges. */
  providerId(charge, prefix) {
    charge.ids += 1;
    return `${prefix}${charge.ids}_${this.wild(0.3) ? 'ch1' : charge.capture.reference}`;
  }

  reportOf = ({ refunds, disputes }) => ({
    refunds: refunds.map((each) => ({ ...each })),
    disputes: disputes.map((each) => ({ ...each })),
  });
  isBlocked = ({ disputes }) => disputes.some(({ status, refundable }) => status === 'open' && !refundable);

  balanceOf({ capture: { amount, currency }, refunds, disputes }) {
    const gone = [...refunds.filter(({ status }) => status !== 'failed'), ...disputes.filter(({ status }) => status === 'lost')];
    return gone.reduce(
      (rest, each) => rest - minorOf(each.amount, currency) + minorOf(each.returned, currency),
      minorOf(amount, currency),
    );
  }

  read(charge = this.pick(this.allCharges())) {
    if (charge) this.apply('reconcile', charge.capture, this.reportOf(charge), this.by());
  }

  /** Some changes are read only together with later ones. */
  changeCharge(change) {
    const charge = this.pick(this.allCharges());
    if (charge && change(charge, charge.capture.currency) !== false && this.chance(0.7)) this.read(charge);
  }

  stopUnreported() {
    const charge = this.pick(this.allCharges());
    if (charge) this.apply('stopUnreportedRefunds', charge.capture, this.by());
  }

  requestOf(id) {
    return { refundId: this.payment.requestIds?.[id] ?? id, refusals: this.payment.refusals[id] ?? 0 };
  }

  send() {
    const { id: refundId, amount } = this.pick(this.call('refundsToSend', this.payment)) ?? {};
    if (!refundId) return;
    const { surplus, provider } = this.payment.refunds.find(({ id }) => id === refundId);
    const charge = this.allCharges().find(
      ({ capture }) => !surplus || (capture.reference === surplus.reference && capture.provider === provider),
    );
    const request = this.requestOf(refundId);
    const fail = (code) => this.decide({ type: 'refund-failed', refundId, refusals: request.refusals, code });
    if (!charge || this.chance(0.04)) return fail('provider_gone');
    let made = charge.refunds.find(
      (each) => each.request?.refundId === request.refundId && each.request.refusals === request.refusals,
    );
    if (!made) {
      if (this.isBlocked(charge) || (charge.disputes.length > 0 && this.chance(0.15))) return fail('charge_disputed');
      if (this.isOldRelease() && this.chance(0.4) && this.balanceOf(charge) > 0) {
        const rest = format(this.balanceOf(charge), charge.capture.currency);
        charge.refunds.push({ id: this.providerId(charge, 're'), amount: rest, status: 'succeeded', request: null, code: '' });
      }
      if (minorOf(amount, charge.capture.currency) > this.balanceOf(charge) && !this.wild(0.3))
        return this.isOldRelease() ? this.decide({ type: 'refund-succeeded', refundId }) : fail('charge_already_refunded');
      if (this.chance(0.25)) return fail(this.pick(this.isWild ? anyCodes : ['declined', 'declined', 'outcome_unknown']));
      made = { id: this.providerId(charge, 're'), amount, status: this.pick(['pending', 'succeeded']), request, code: '' };
      charge.refunds.push(made);
    }
    if (this.chance(0.2)) return this.chance(0.5) ? fail('outcome_unknown') : undefined;
    if (made.status === 'failed') return fail(made.code);
    if (made.status === 'succeeded' || this.chance(0.3)) return this.decide({ type: `refund-${made.status}`, refundId });
    this.apply('notePendingReason', refundId, this.pick([undefined, null, 'insufficient_funds']), this.by());
  }

  dashboardRefund() {
    this.changeCharge((charge, currency) => {
      const max = this.wild(0.2) ? Infinity : this.balanceOf(charge);
      if (max <= 0 || (this.isBlocked(charge) && !this.isWild)) return false;
      const status = this.pick(['pending', 'succeeded']);
      charge.refunds.push({
        id: this.providerId(charge, 're'),
        amount: this.money(currency, max),
        status,
        request: null,
        code: '',
      });
    });
  }

  moveRefund() {
    this.changeCharge((charge) => {
      const refund = this.pick(charge.refunds.filter(({ status }) => status !== 'failed'));
      if (!refund) return false;
      const code = this.pick(this.isWild ? anyCodes : [this.isBlocked(charge) ? 'charge_disputed' : 'declined']);
      if (this.chance(0.4)) Object.assign(refund, { status: 'failed', code });
      else if (refund.status !== 'pending') return false;
      else if (this.chance(0.5)) refund.status = 'succeeded';
      else if (this.chance(0.3)) charge.refunds.splice(charge.refunds.indexOf(refund), 1);
      else refund.pendingReason = this.pick([null, 'insufficient_funds', 'insufficient_funds']);
    });
  }

  dispute() {
    this.changeCharge((charge, currency) => {
      if (!this.chance([1, 0.3, 0.1][charge.disputes.length])) return false;
      const { amount: all } = charge.capture;
      const amount = this.chance(0.5) ? all : this.money(currency, this.isWild ? Infinity : minorOf(all, currency));
      const refundable = this.chance(0.25);
      const terms = this.chance(0.15)
        ? {}
        : { refundable, withdrawn: !refundable, dueBy: this.pick([null, this.time(900_000_000)]) };
      charge.disputes.push({ id: this.providerId(charge, 'dp'), amount, reason: 'fraudulent', status: 'open', ...terms });
    });
  }

  moveDispute() {
    if (this.allCharges().every(({ disputes }) => disputes.length === 0) && this.chance(0.3)) return this.dispute();
    this.changeCharge((charge, currency) => {
      const dispute = this.pick(charge.disputes.filter(({ status }) => status !== 'won'));
      if (!dispute) return false;
      const more = minorOf(dispute.returned, currency) + minorOf(this.money(currency), currency);
      const returned = format(Math.min(more, minorOf(dispute.amount, currency)), currency);
      const lost = { status: 'lost' };
      const changes = {
        open: [
          lost,
          lost,
          lost,
          lost,
          { ...lost, returned },
          { status: 'won' },
          { answered: true },
          { refundable: false, withdrawn: true },
          { returned },
        ],
        lost: [
          {},
          { status: 'won' },
          { status: 'won' },
          { returned },
          { returned },
          { status: 'open' },
          { status: 'open', returned: null },
        ],
      };
      Object.assign(dispute, this.pick(changes[dispute.status]));
    });
  }

  // Only in wild histories

  answerAnything() {
    const refundId = this.anyRefundId();
    const refusals = this.chance(0.85) ? this.requestOf(refundId).refusals : this.pick([0, 1, 2]);
    const type = this.pick(['refund-failed', 'refund-failed', 'refund-failed', 'refund-succeeded', 'refund-pending', 'note']);
    if (type === 'note') this.apply('notePendingReason', refundId, this.pick([undefined, null, '', 'held']), this.by());
    else this.decide({ type, refundId, ...(type === 'refund-failed' && { refusals, code: this.pick(anyCodes) }) });
  }

  distortRefunds() {
    this.changeCharge((charge, currency) => {
      const { refunds } = charge;
      const refund = this.pick(refunds);
      const status = this.pick(['pending', 'succeeded', 'failed']);
      const state = { status, code: status === 'failed' ? this.pick(anyCodes) : '' };
      const request = { ...this.requestOf(this.anyRefundId()), ...(this.chance(0.3) && { refusals: this.pick([0, 1, 2]) }) };
      const id = this.chance(0.07) ? this.anyRefundId() : this.providerId(charge, 're');
      const invent = () => refunds.push({ id, amount: this.money(currency), request, ...state });
      if (!refund) return invent();
      this.pick([
        invent,
        () => refunds.splice(refunds.indexOf(refund), 1),
        () => refunds.push({ ...refund, ...state, ...(this.chance(0.85) && { id }) }),
        () => Object.assign(refund, { amount: this.chance(0.05) ? '0' : this.money(currency) }),
        () => Object.assign(refund, state),
        () => Object.assign(refund, state),
        () => Object.assign(refund, { request: this.pick([null, request]) }),
        () => refunds.reverse(),
      ])();
    });
  }

  distortDispute() {
    this.changeCharge(({ disputes }, currency) => {
      const dispute = this.pick(disputes);
      if (!dispute) return false;
      const status = this.pick(['open', 'won', 'lost']);
      if (this.chance(0.08)) return disputes.splice(disputes.indexOf(dispute), 1);
      if (this.chance(0.03)) return disputes.push({ ...dispute, status });
      if (this.chance(0.2)) disputes.reverse();
      const flag = { [this.pick(['refundable', 'withdrawn', 'answered'])]: this.pick([undefined, true, false]) };
      const amounts = [
        { amount: this.money(currency) },
        { returned: this.pick([null, this.money(currency)]) },
        { amount: String(Number(dispute.amount)) },
      ];
      Object.assign(dispute, this.pick([{ status }, { status }, { status }, flag, { dueBy: this.time() }, ...amounts]));
    });
  }
}
