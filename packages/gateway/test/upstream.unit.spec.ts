import { createLogger } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { once } from 'node:events';
import { get, type IncomingMessage, request, type RequestListener, type ServerResponse } from 'node:http';
import { json, text } from 'node:stream/consumers';
import sinon from 'sinon';
import { createHttpUpstream } from '../src/upstream.js';
import { blockedUrl, type Echo, echo, echoed, gatewayTo, listening, unusedUrl } from './support/servers.js';
import { listeningOverTls, trustCertificate } from './support/tls.js';

describe('HTTP upstream', () => {
  it('forwards method, path, query, headers and body, and returns the response with its headers', async () => {
    const service = await listening(echo);
    const { url } = await gatewayTo([service]);
    const response = await fetch(`${url}/api/orders/7?a=1&b=%20x&a=2`, {
      method: 'PATCH',
      headers: { Authorization: 'Bearer t', 'X-Request-Id': 'abc' },
      body: '{"ü":1}',
    });
    expect(response.headers.get('x-method')).to.equal('PATCH');
    expect(response.headers.get('x-request-id')).to.equal('abc');
    const { url: path, headers, body } = await echoed(response);
    expect(path).to.equal('/api/orders/7?a=1&b=%20x&a=2');
    expect(headers).to.include({ authorization: 'Bearer t', 'x-request-id': 'abc' });
    expect(headers['host'], 'the host of the service, which accepts development tokens only under its own name').to.equal(
      new URL(service).host,
    );
    expect(body).to.equal('{"ü":1}');
  });

  it('does not forward a request whose client has left, and keeps serving', async () => {
    const received: (string | undefined)[] = [];
    const service = await listening(({ url }, response) => void response.end(String(received.push(url))));
    const upstream = createHttpUpstream({ name: 'order', urls: [service], log: createLogger('silent') });
    const leaving = new AbortController();
    let hasLeft = false;
    const url = await listening((incoming, response) => {
      if (incoming.url !== '/left') return upstream.listener(incoming, response);
      leaving.abort();
      void once(response, 'close').then(() => {
        upstream.listener(incoming, response);
        hasLeft = true;
      });
    });
    await (await fetch(`${url}/before`)).text();
    await fetch(`${url}/left`, { signal: leaving.signal }).catch(() => undefined);
    await until(() => hasLeft);

    expect((await fetch(`${url}/after`)).status).to.equal(200);
    expect(received).to.deep.equal(['/before', '/after']);
  });

  it('uses TLS for an https URL, and requires a trusted certificate', async () => {
    const { url } = await gatewayTo([await listeningOverTls(echo)]);
    const post = () => fetch(`${url}/api/orders`, { method: 'POST', body: '{"a":1}' });
    expect((await post()).status).to.equal(503);
    trustCertificate();
    expect(await echoed(await post())).to.include({ url: '/api/orders', body: '{"a":1}' });
  });

  it('adds a request id if the client sends none', async () => {
    const { url } = await gatewayTo([await listening(echo)]);
    const response = await fetch(`${url}/api/orders`);
    const { headers } = await echoed(response);
    expect(headers['x-request-id'])
      .to.match(/^[\da-f-]{36}$/)
      .and.to.equal(response.headers.get('x-request-id'));
  });

  for (const path of ['/api/orders/../../metrics', '/api/orders/%2e%2e/%2E./metrics', '/api/orders/x\\..\\..\\..\\metrics'])
    it(`rejects the path traversal ${path}`, async () => {
      const received: (string | undefined)[] = [];
      const service = await listening(({ url }, response) => void response.end(received.push(url)));
      const { port } = await gatewayTo([service]);
      const [response] = (await once(get({ port, host: '127.0.0.1', path }), 'response')) as [IncomingMessage];
      response.resume();
      expect(response.statusCode).to.equal(400);
      expect(received).to.deep.equal([]);
    });

  it('removes hop-by-hop headers, and those that Connection names', async () => {
    const upstream: RequestListener = (incoming, response) => {
      response.setHeader('Connection', 'X-Secret').setHeader('X-Secret', 'hop').setHeader('Keep-Alive', 'timeout=1');
      echo(incoming, response);
    };
    const { port } = await gatewayTo([await listening(upstream)]);
    const headers = { Connection: 'X-Hop, keep-alive', 'X-Hop': '1', TE: 'trailers', 'Proxy-Authorization': 'x', Upgrade: 'h2c' };
    const [response] = (await once(get({ port, path: '/api/orders', headers }), 'response')) as [IncomingMessage];
    const seen = (await json(response)) as Echo;
    expect(seen.headers).to.not.have.any.keys('x-hop', 'te', 'proxy-authorization', 'upgrade');
    expect(response.headers).to.not.have.any.keys('x-secret');
    expect(response.headers['keep-alive']).to.not.equal('timeout=1');
  });

  it('forwards no body with GET, DELETE and OPTIONS', async () => {
    const seen: (string | undefined)[] = [];
    const upstream: RequestListener = (incoming, response) => {
      seen.push(incoming.url);
      echo(incoming, response);
    };
    const { port, url } = await gatewayTo([await listening(upstream)]);
    const smuggled = 'GET /smuggled HTTP/1.1\r\nHost: x\r\n\r\n';
    const framings = [{ 'Transfer-Encoding': 'chunked' }, { 'Content-Length': smuggled.length }];
    for (const [method, headers] of ['GET', 'DELETE', 'OPTIONS'].flatMap((name) =>
      framings.map((framing) => [name, framing] as const),
    )) {
      const outgoing = request({ port, path: '/api/orders', method, headers });
      outgoing.end(smuggled);
      const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
      expect(((await json(response)) as Echo).body, method).to.equal('');
    }
    await (await fetch(`${url}/api/orders/after`)).text();
    expect(seen).to.deep.equal([...Array<string>(6).fill('/api/orders'), '/api/orders/after']);
  });

  it('streams the request and the response at the same time', async () => {
    const upstream: RequestListener = (incoming, response) => void incoming.pipe(response);
    const { port } = await gatewayTo([await listening(upstream)]);
    const outgoing = request({ port, path: '/api/orders', method: 'POST' });
    outgoing.write('one');
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    expect(String((await once(response, 'data'))[0])).to.equal('one');
    outgoing.write('two');
    expect(String((await once(response, 'data'))[0])).to.equal('two');
    outgoing.end();
    await once(response, 'end');
  });

  it('aborts the request to the service when the client disconnects', async () => {
    let arrived: (response: ServerResponse) => void = () => undefined;
    const arrival = new Promise<ServerResponse>((resolve) => (arrived = resolve));
    const { port } = await gatewayTo([await listening((_incoming, response) => arrived(response))]);
    const outgoing = get({ port, path: '/api/orders' }).on('error', () => undefined);
    const response = await arrival;
    outgoing.destroy();
    await once(response, 'close');
    expect(response.writableFinished).to.equal(false);
  });

  it('passes on the headers of a stream that has sent nothing yet', async () => {
    const { url } = await gatewayTo([await listening((_incoming, response) => response.writeHead(200).flushHeaders())]);
    const response = await fetch(`${url}/api/orders/stream`);
    await response.body?.cancel();
    expect(response.status).to.equal(200);
  });

  it('aborts the response when the service aborts it', async () => {
    const upstream: RequestListener = (_incoming, response) => {
      response.writeHead(200, { 'Content-Length': 1_000 }).write('half', () => response.destroy());
    };
    const { url } = await gatewayTo([await listening(upstream)]);
    const response = await fetch(`${url}/api/orders`);
    expect(await response.text().catch(() => 'aborted')).to.equal('aborted');
  });

  it('returns a response that the service sends before it has received the whole body', async () => {
    const refusing: RequestListener = (_incoming, response) => void response.writeHead(401).end('no');
    const { url } = await gatewayTo([await listening(refusing)]);
    for (let round = 0; round < 3; round += 1) {
      const response = await fetch(`${url}/api/orders`, { method: 'POST', body: 'x'.repeat(4_000_000) });
      expect([response.status, await response.text()]).to.deep.equal([401, 'no']);
    }
  });

  it('closes the connection to a service that has responded before the end of the body', async () => {
    let closed: Promise<unknown> | undefined;
    const refusing: RequestListener = (incoming, response) => {
      closed = new Promise((resolve) => incoming.socket.once('close', resolve));
      response.writeHead(401).end('no');
    };
    // The service never closes an idle connection, so only the gateway can.
    const { port } = await gatewayTo([await listening(refusing, { keepAliveTimeout: 0 })]);
    const outgoing = request({ port, path: '/api/orders', method: 'POST' }).on('error', () => undefined);
    outgoing.write('{');
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    expect(await text(response)).to.equal('no');
    await closed;
    outgoing.destroy();
  });
});

const respondWith =
  (name: string): RequestListener =>
  (_request, response) =>
    void response.end(name);

describe('HTTP upstream with several replicas', () => {
  it('says that it closes idle connections and does so, but waits longer for a response', async () => {
    const closed: Promise<unknown>[] = [];
    const service = await listening((incoming, response) => {
      closed.push(once(incoming.socket, 'end'));
      setTimeout(() => response.end(incoming.headers['keep-alive']), closed.length === 1 ? 0 : 1_200);
    });
    const { url } = await gatewayTo([service]);
    for (const path of ['at-once', 'late']) expect(await (await fetch(`${url}/api/orders/${path}`)).text()).to.equal('timeout=1');
    await Promise.all(closed);
  });

  it('avoids a replica that closes its connection after a response', async () => {
    const stopping: RequestListener = (_request, response) => void response.setHeader('Connection', 'close').end('stopping');
    const { url } = await gatewayTo([await listening(stopping), await listening(respondWith('running'))]);
    const responses: string[] = [];
    for (let round = 0; round < 6; round += 1) responses.push(await (await fetch(`${url}/api/orders`)).text());
    expect(responses.filter((response) => response === 'stopping')).to.have.length.at.most(1);
  });

  it('avoids a replica that aborts a response, until it is ready again', async () => {
    let isStarting = false;
    const crashing: RequestListener = (_request, response) => {
      if (isStarting) return void response.writeHead(503).end('starting');
      isStarting = true;
      response.writeHead(200).write('started', () => response.destroy());
    };
    const { url } = await gatewayTo([await listening(crashing), await listening(respondWith('running'))]);
    const ask = async () => (await fetch(`${url}/api/orders`)).text().catch(() => 'aborted');
    await until(ask, (answer) => answer === 'aborted', { timeoutMs: 15_000 });
    for (let round = 0; round < 4; round += 1) expect(await ask()).to.equal('running');
  });

  it('uses the replicas in turn', async () => {
    const { url } = await gatewayTo([await listening(respondWith('a')), await listening(respondWith('b'))]);
    const seen = [];
    for (let round = 0; round < 4; round += 1) seen.push(await (await fetch(`${url}/api/orders`)).text());
    expect(seen.toSorted()).to.deep.equal(['a', 'a', 'b', 'b']);
    expect(seen[0]).to.not.equal(seen[1]);
  });

  it('sends the whole body to another replica if one refuses the connection', async () => {
    const { url } = await gatewayTo([await unusedUrl(), await unusedUrl(), await listening(echo)]);
    for (let round = 0; round < 6; round += 1) {
      const body = `${round}`.repeat(300_000);
      const response = await fetch(`${url}/api/orders`, { method: 'POST', body });
      expect((await echoed(response)).body === body, `round ${round}`).to.equal(true);
    }
  });

  it('returns 503 with Retry-After if all replicas refuse the connection', async () => {
    const { url } = await gatewayTo([await unusedUrl(), await unusedUrl()]);
    const response = await fetch(`${url}/api/orders`, { method: 'POST', body: '{}' });
    expect(response.status).to.equal(503);
    expect(response.headers.get('retry-after')).to.match(/^\d+$/);
    expect(response.headers.get('x-request-id')).to.match(/./);
    expect(await response.json()).to.include({ code: 'service_unavailable', status: 503 });
  });

  it('returns 503 without a retry if a replica disconnects after it has received a POST', async () => {
    let served = 0;
    const disconnecting: RequestListener = (incoming, response) => {
      served += 1;
      incoming.once('data', () => response.destroy());
    };
    const { url } = await gatewayTo([await listening(disconnecting), await listening(disconnecting)]);
    const response = await fetch(`${url}/api/orders`, { method: 'POST', body: '{}' });
    expect(response.status).to.equal(503);
    expect(served).to.equal(1);
  });

  it('retries a GET if a replica disconnects before it responds', async () => {
    const disconnecting: RequestListener = (incoming) => void incoming.socket.destroy();
    const { url } = await gatewayTo([await listening(disconnecting), await listening(respondWith('fine'))]);
    for (let round = 0; round < 4; round += 1) expect(await (await fetch(`${url}/api/orders`)).text()).to.equal('fine');
  });

  it('returns 504 if the replica does not respond in time', async () => {
    const { url } = await gatewayTo([await listening(() => undefined)], { timeoutMs: 50 });
    const response = await fetch(`${url}/api/orders`);
    expect(response.status).to.equal(504);
    expect(await response.json()).to.include({ code: 'gateway_timeout', status: 504 });
  });

  it('avoids a frozen replica after its first timeout', async () => {
    const { url } = await gatewayTo([await listening(() => undefined), await listening(respondWith('fine'))], {
      timeoutMs: 2_000,
    });
    const statuses: number[] = [];
    for (let round = 0; round < 4; round += 1) statuses.push((await fetch(`${url}/api/orders`)).status);
    expect(statuses).to.have.members([200, 200, 200, 504]);
  });

  it('returns 503 without a further attempt after a connection has timed out', async () => {
    const log = createLogger('silent');
    const failedAttempts = sinon.spy(log, 'warn');
    const { url } = await gatewayTo([await blockedUrl()], { connectMs: 50, log });
    for (let round = 0; round < 2; round += 1) {
      const response = await fetch(`${url}/api/orders`);
      expect(response.status).to.equal(503);
      expect(response.headers.get('retry-after')).to.match(/^\d+$/);
      expect(failedAttempts.callCount).to.equal(1);
    }
    expect(failedAttempts.firstCall.firstArg).to.have.nested.property('err.message', 'no connection within 50 ms');
  });

  it('uses another replica if a connection times out', async () => {
    const { url } = await gatewayTo([await blockedUrl(), await listening(respondWith('b'))], { connectMs: 50 });
    for (let round = 0; round < 2; round += 1) expect(await (await fetch(`${url}/api/orders`)).text()).to.equal('b');
  });
});
