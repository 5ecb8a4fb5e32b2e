import { expect } from 'chai';
import sinon from 'sinon';
import { ApiProblem, IdempotentAction, NetworkError, request, UnknownOutcome } from '../../src/api/request.js';

const problemOf = (status: number, code = 'no', detail = '') => ({ type: '', title: 'No', status, detail, code });
const problem = (status: number) => new ApiProblem(problemOf(status));

describe('A request', () => {
  afterEach(() => sinon.restore());

  const errorOf = async (method: 'GET' | 'POST', answer: () => Promise<Response>): Promise<unknown> => {
    sinon.restore();
    sinon.stub(globalThis, 'fetch').callsFake(answer);
    return request('/api/orders', { method }).catch((error: unknown) => error);
  };
  const dropped = () => Promise.reject(new TypeError('Failed to fetch'));
  const cutOff = () => Promise.resolve(new Response('{"id":'));
  const refused = (status: number, code?: string, detail?: string) => () =>
    Promise.resolve(Response.json(problemOf(status, code, detail), { status }));
  const byProxy = (status: number) => () => Promise.resolve(Response.json({ message: 'Timed out' }, { status }));
  const brokeOff = refused(503, 'service_unavailable', 'The order service cannot be reached. Try again in a moment.');
  const policyFailed = refused(503, 'service_unavailable', "The shop's rules could not be checked. Try again in a moment.");

  it('has an unknown outcome if it is a change whose answer is lost anywhere on the way', async () => {
    for (const answer of [dropped, cutOff, byProxy(500), byProxy(504), brokeOff, refused(503, 'store_unavailable')])
      expect(await errorOf('POST', answer)).to.be.instanceOf(UnknownOutcome);
  });

  it('has failed if the service has refused it, or if it only reads', async () => {
    for (const answer of [refused(409), refused(429), refused(500, 'internal_error'), refused(503, 'starting'), policyFailed])
      expect(await errorOf('POST', answer)).to.be.instanceOf(ApiProblem);
    expect(await errorOf('GET', dropped)).to.be.instanceOf(NetworkError);
    expect(await errorOf('GET', refused(503))).to.be.instanceOf(ApiProblem);
  });
});

describe('A refusal', () => {
  it('names its fields in words', () => {
    const errors = ['shippingAddress.name', 'items.0.price'].map((path) => ({ path, message: 'is required' }));
    const detail = errors.map(({ path, message }) => `${path}: ${message}`).join('; ');
    expect(new ApiProblem({ ...problemOf(400), detail, errors }).message).to.equal(
      'Shipping address name: is required; Item 1 price: is required',
    );
  });
});

describe('An idempotent action', () => {
  const lost = new UnknownOutcome(new NetworkError());

  /** Runs the action once for each outcome, each time with another body, and returns what was sent. */
  const sentFor = async (...outcomes: readonly (Error | 'done')[]) => {
    const action = new IdempotentAction<void>();
    const bodies: number[] = [];
    const keys = new Set<string>();
    for (const body of outcomes.keys()) {
      const send = (key: string) => {
        const outcome = outcomes[bodies.push(body) - 1];
        keys.add(key);
        return outcome instanceof Error ? Promise.reject(outcome) : Promise.resolve();
      };
      await action.run(send).catch(() => undefined);
    }
    return { bodies, keys: keys.size };
  };

  it('repeats the first request with its key while the outcome is unknown', async () => {
    expect(await sentFor(lost, lost, problem(429), problem(401), 'done')).to.eql({ bodies: [0, 0, 0, 0, 0], keys: 1 });
  });

  it('sends nothing more while its request is under way', async () => {
    const action = new IdempotentAction<string>();
    const send = sinon.fake.resolves<[string], Promise<string>>('done');
    expect(await Promise.all([action.run(send), action.run(send)])).to.eql(['done', 'done']);
    expect(send.callCount).to.equal(1);
  });

  it('sends a new request with a new key after a definite answer', async () => {
    expect(await sentFor(lost, problem(402), 'done')).to.eql({ bodies: [0, 0, 2], keys: 2 });
    expect(await sentFor(lost, 'done', 'done')).to.eql({ bodies: [0, 0, 2], keys: 2 });
    expect(await sentFor(problem(429), 'done')).to.eql({ bodies: [0, 1], keys: 2 });
  });
});
