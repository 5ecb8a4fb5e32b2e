import { DomainError, type ErrorKind } from '@ordermill/kernel';
import { expect } from 'chai';
import { levels, serve } from './support/serve.js';

const throwing = (error: unknown) =>
  serve((router) =>
    router.get('/fail', () => {
      throw error;
    }),
  );

const statuses: Readonly<Record<ErrorKind, number>> = {
  invalid: 400,
  unauthenticated: 401,
  'payment-required': 402,
  forbidden: 403,
  'not-found': 404,
  conflict: 409,
  'precondition-failed': 412,
  unprocessable: 422,
  unavailable: 503,
};

describe('Problem details', () => {
  for (const [kind, status] of Object.entries(statuses) as [ErrorKind, number][]) {
    it(`have the status ${status} for a domain error of kind ${kind}`, async () => {
      const { call } = await throwing(new DomainError(kind, 'some_code', 'what happened'));
      const answer = await call('/fail');
      expect(answer.status).to.equal(status);
      expect(answer.headers.get('content-type')).to.equal('application/problem+json; charset=utf-8');
      expect(await answer.json()).to.deep.include({ status, code: 'some_code', detail: 'what happened' });
    });
  }

  it('contain type, title and the invalid fields', async () => {
    const errors = [{ path: 'items.0.price', message: 'must be more than 0' }];
    const { call } = await throwing(new DomainError('invalid', 'invalid_request', 'bad price', { errors }));
    expect(await (await call('/fail')).json()).to.deep.equal({
      type: 'https://ordermill.dev/problems/invalid_request',
      title: 'Bad Request',
      status: 400,
      detail: 'bad price',
      code: 'invalid_request',
      errors,
    });
  });

  it('come with Retry-After for 503 and WWW-Authenticate for 401', async () => {
    const unavailable = await throwing(new DomainError('unavailable', 'store_unavailable', 'away'));
    expect((await unavailable.call('/fail')).headers.get('retry-after')).to.match(/^\d+$/);
    const unauthenticated = await throwing(new DomainError('unauthenticated', 'unauthenticated', 'who?'));
    expect((await unauthenticated.call('/fail')).headers.get('www-authenticate')).to.match(/^Bearer/);
  });

  it('hide an unexpected error, which is logged with its stack and request id', async () => {
    const { call, lines } = await throwing(new TypeError('password is hunter2'));
    const answer = await call('/fail');
    expect(answer.status).to.equal(500);
    const text = await answer.text();
    expect(JSON.parse(text)).to.include({ code: 'internal_error', status: 500 });
    expect(text).to.not.contain('hunter2');
    const line = lines.find(({ level }) => level >= levels.error);
    expect(line).to.have.nested.property('err.stack').that.contains('TypeError: password is hunter2');
    expect(line?.requestId).to.equal(answer.headers.get('x-request-id'));
  });

  it('keep the status and headers of an error of Koa, and the message of a 4xx', async () => {
    const { call } = await serve((router) =>
      router
        .get('/missing', (ctx) => ctx.throw(404, 'No such label'))
        .get('/foreign', (ctx) => ctx.assert(false, 403, 'Not yours'))
        .get('/carrier', (ctx) => ctx.throw(502, 'password is hunter2', { headers: { 'Retry-After': '7' } })),
    );
    expect(await (await call('/missing')).json()).to.include({ status: 404, code: 'not_found', detail: 'No such label' });
    expect(await (await call('/foreign')).json()).to.include({ status: 403, code: 'forbidden', detail: 'Not yours' });
    const answer = await call('/carrier');
    expect([answer.status, answer.headers.get('retry-after')]).to.deep.equal([502, '7']);
    expect(await answer.text())
      .to.contain('bad_gateway')
      .and.not.contain('hunter2');
  });

  it("have the status 500 for an HTTP client's error with the status of another server", async () => {
    const { call } = await throwing(Object.assign(new Error('the carrier refuses our key'), { status: 401, statusCode: 401 }));
    expect((await call('/fail')).status).to.equal(500);
  });

  it('do not replace the response of a route that calls next, and say 404 if it has set none', async () => {
    const { call } = await serve((router) =>
      router
        .get('/answers', (ctx, next) => {
          ctx.body = 'fine';
          return next();
        })
        .get('/passes', (_ctx, next) => next()),
    );
    expect(await (await call('/answers')).text()).to.equal('fine');
    expect(await (await call('/passes')).json()).to.include({ status: 404 });
  });

  it('have the status 500 for a thrown string', async () => {
    const { call } = await throwing('a string');
    expect((await call('/fail')).status).to.equal(500);
  });

  it('are not logged as errors when the client caused them', async () => {
    const { call, lines } = await throwing(new DomainError('conflict', 'already_paid', 'paid already'));
    await call('/fail');
    expect(lines.filter(({ level }) => level > levels.info)).to.deep.equal([]);
  });
});
