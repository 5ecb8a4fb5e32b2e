import { once } from 'node:events';
import { Agent, createServer, get, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { ConfigurationError } from '../src/environment.js';
import { HttpServer } from '../src/server.js';
import { serve } from './support/serve.js';

/** A server whose requests the test answers. */
const start = async () => {
  const waiting: ServerResponse[] = [];
  let arrived: () => void = () => undefined;
  const listener: RequestListener = (_request, response) => {
    waiting.push(response);
    arrived();
  };
  const server = new HttpServer(listener);
  const port = await server.listen('127.0.0.1', 0);
  const next = async (): Promise<ServerResponse> => {
    if (waiting.length === 0) await new Promise<void>((resolve) => (arrived = resolve));
    return waiting.shift() ?? expect.fail('no request arrived');
  };
  return { server, port, next };
};

const answerTo = async (port: number, agent: Agent): Promise<IncomingMessage> => {
  const [answer] = (await once(get({ port, agent, host: '127.0.0.1' }), 'response')) as [IncomingMessage];
  answer.resume();
  return answer;
};

const codeOf = (error: unknown): unknown => (error instanceof Error && 'code' in error ? error.code : error);

describe('HttpServer', () => {
  it('answers pending requests, closes their connections and accepts no new ones', async () => {
    const { server, port, next } = await start();
    const agent = new Agent({ keepAlive: true });
    const first = answerTo(port, agent);
    const response = await next();
    const drained = server.drain(5_000);
    const refused = await once(connect(port, '127.0.0.1'), 'connect').catch(codeOf);
    expect(refused).to.equal('ECONNREFUSED');
    response.end('done');
    expect((await first).headers.connection).to.equal('close');
    await drained;
  });

  it('closes the responses that wait behind another when their connection ends', async () => {
    const { server, port, next } = await start();
    const socket = connect(port, '127.0.0.1');
    socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(3));
    const responses = [await next(), await next(), await next()];
    const closed = responses.map((response) => once(response, 'close'));
    responses[2]?.end('answered, but not sent');
    socket.destroy();
    await Promise.all(closed);
    expect(responses.map(({ destroyed }) => destroyed)).to.deep.equal([true, true, true]);
    await server.drain(5_000);
  });

  it('still accepts connections after announceEnd, and closes each after its response', async () => {
    const { server, port, next } = await start();
    const agent = new Agent({ keepAlive: true });
    server.announceEnd();
    for (const text of ['one', 'two']) {
      const answer = answerTo(port, agent);
      (await next()).end(text);
      expect((await answer).headers.connection).to.equal('close');
    }
    await server.drain(5_000);
  });

  it('answers a connection that arrived while the process was held up during the announcement', async () => {
    const { server, port, next } = await start();
    server.announceEnd();
    const drained = server.untilAvoided().then(() => server.drain(5_000));
    // From here on, the timers run before the server can accept anything.
    await setImmediate();
    const answer = sendTo(port, 'POST / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await new Promise((resolve) => process.nextTick(resolve));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    void next().then((response) => response.end('done'));
    expect(await answer).to.include('200 OK');
    await drained;
  });

  it('answers a gateway that was held up between connecting and sending its request', async () => {
    const { server, port, next } = await start();
    const { socket, ended } = await open(port);
    server.announceEnd();
    const drained = server.untilAvoided().then(() => server.drain(5_000));
    await sleep(700);
    socket.write('POST / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    void next().then((response) => response.end('done'));
    expect(await ended).to.include('200 OK');
    await drained;
  }).timeout(10_000);

  it('ends the announcement although a gateway keeps sending requests', async () => {
    const server = new HttpServer((_request, response) => response.end());
    const port = await server.listen('127.0.0.1', 0);
    server.announceEnd();
    const avoided = server.untilAvoided().then(() => 'avoided');
    const began = performance.now();
    do await sendTo(port, 'GET / HTTP/1.1\r\nHost: localhost\r\nKeep-Alive: timeout=1\r\n\r\n');
    while ((await Promise.race([avoided, sleep(10)])) !== 'avoided');
    expect(performance.now() - began).to.be.above(490);
    await server.drain(5_000);
  }).timeout(10_000);

  it('answers a request on a connection that was opened before the drain', async () => {
    const { server, port, next } = await start();
    const client = connect(port, '127.0.0.1');
    await once(client, 'connect');
    const drained = server.drain(5_000);
    client.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    (await next()).end('done');
    const [answer] = (await once(client, 'data')) as [Buffer];
    expect(answer.toString()).to.match(/^HTTP\/1\.1 200 OK\r\n/);
    client.destroy();
    await drained;
  });

  it('does not wait for idle or unused connections', async () => {
    const { server, port, next } = await start();
    const agent = new Agent({ keepAlive: true });
    const answer = answerTo(port, agent);
    (await next()).end('done');
    await once(await answer, 'end');
    const spare = connect(port, '127.0.0.1');
    await once(spare, 'connect');
    await server.drain(5_000);
    agent.destroy();
  }).timeout(1_000);

  it('keeps an idle connection during the drain if its client closes it soon', async () => {
    const { server, port, next } = await start();
    const client = connect(port, '127.0.0.1');
    const ask = async (): Promise<string> => {
      client.write('GET / HTTP/1.1\r\nHost: localhost\r\nKeep-Alive: timeout=1\r\n\r\n');
      (await next()).end('done');
      return String(await once(client, 'data'));
    };
    await ask();
    const drained = server.drain(60_000);
    await sleep(600); // other idle connections are closed by now
    expect(client.readyState).to.equal('open');
    expect(await ask())
      .to.include('200 OK')
      .and.include('Connection: close');
    await drained;
  });

  it('answers a request on an idle connection during the drain, and closes it', async () => {
    const { server, port, next } = await start();
    const agent = new Agent({ keepAlive: true });
    const first = answerTo(port, agent);
    (await next()).end('done');
    await once(await first, 'end');
    const drained = server.drain(5_000);
    const second = answerTo(port, agent);
    (await next()).end('done');
    expect((await second).headers.connection).to.equal('close');
    await drained;
  });

  it('cuts connections after the deadline', async () => {
    const { server, port, next } = await start();
    const answer = answerTo(port, new Agent()).catch(codeOf);
    await next();
    await server.drain(20);
    expect(await answer).to.equal('ECONNRESET');
  });

  it('names the variable when the port is in use or the host is not local', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const address = other.address();
    const port = typeof address === 'object' && address ? address.port : 0;
    const error = await new HttpServer(() => undefined).listen('127.0.0.1', port).catch((reason: unknown) => reason);
    expect(error)
      .to.be.instanceOf(ConfigurationError)
      .with.property('message')
      .that.contains(`PORT: must be a free port; ${port} is in use`);
    other.close();
    const elsewhere = await new HttpServer(() => undefined).listen('192.0.2.1', 0).catch((reason: unknown) => reason);
    expect(elsewhere).to.have.property('message').that.contains('HOST: ');
  });
});

const open = async (port: number): Promise<{ readonly socket: Socket; readonly ended: Promise<string> }> => {
  const socket = connect(port, '127.0.0.1');
  let received = '';
  socket.setEncoding('utf8').on('data', (text: string) => (received += text));
  await once(socket, 'connect');
  return { socket, ended: once(socket, 'end').then(() => received) };
};

const sendTo = async (port: number, ...parts: readonly string[]): Promise<string> => {
  const { socket, ended } = await open(port);
  for (const part of parts) socket.write(part);
  const received = await ended;
  socket.destroy();
  return received;
};

const expectProblem = (received: string, status: number, code: string): void => {
  const [head = '', body = ''] = received.split('\r\n\r\n');
  expect(head).to.match(new RegExp(`^HTTP/1\\.1 ${status} `));
  expect(head).to.match(/^Content-Type: application\/problem\+json; charset=utf-8$/m);
  expect(head).to.match(/^Connection: close$/m);
  const problem = JSON.parse(body) as Record<string, unknown>;
  expect(problem).to.include({ status, code, type: `https://ordermill.dev/problems/${code}` });
  expect(problem['title'], 'title').to.be.a('string').that.is.not.empty;
  expect(problem['detail'], 'detail').to.be.a('string').that.is.not.empty;
};

const getText = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: x\r\nAuthorization: secret\r\n${more}\r\n`;

describe('Malformed requests', () => {
  const refusals: Readonly<Record<string, readonly [request: string, status: number, code: string]>> = {
    'not HTTP': ['hello\r\n\r\n', 400, 'malformed_request'],
    'an unknown method': ['FROB /a HTTP/1.1\r\nHost: x\r\n\r\n', 400, 'malformed_request'],
    'an unknown version': ['GET /a HTTP/7.1\r\nHost: x\r\n\r\n', 400, 'malformed_request'],
    'a header without a colon': ['GET /a HTTP/1.1\r\nHost: x\r\nnope\r\n\r\n', 400, 'malformed_request'],
    'a NUL in a header': ['GET /a HTTP/1.1\r\nHost: x\r\nA: \0\r\n\r\n', 400, 'malformed_request'],
    'two lengths': [getText('/a', 'Content-Length: 1\r\nContent-Length: 2\r\n'), 400, 'malformed_request'],
    'a length and chunks': [getText('/a', 'Content-Length: 1\r\nTransfer-Encoding: chunked\r\n'), 400, 'malformed_request'],
    'headers over 16 kB': [getText('/a', `A: ${'a'.repeat(17_000)}\r\n`), 431, 'headers_too_large'],
    'a target over 16 kB': [getText(`/${'a'.repeat(17_000)}`), 431, 'headers_too_large'],
    'no Host': ['GET /a HTTP/1.1\r\n\r\n', 400, 'malformed_request'],
    'two Hosts': [getText('/a', 'hOST: y\r\n'), 400, 'malformed_request'],
    'another Expect than 100-continue': [getText('/a', 'Expect: a miracle\r\n'), 417, 'expectation_failed'],
    CONNECT: ['CONNECT y:443 HTTP/1.1\r\nHost: y\r\n\r\n', 400, 'malformed_request'],
  };
  for (const [what, [request, status, code]] of Object.entries(refusals))
    it(`are answered with ${status} and problem details: ${what}`, async () => {
      const { port } = await serve((router) => router.get('/a', (ctx) => void (ctx.body = 'a')));
      expectProblem(await sendTo(port, request), status, code);
    });

  it('do not include HTTP/1.0 without Host, and Expect: 100-continue', async () => {
    const { port } = await serve((router) => router.get('/a', (ctx) => void (ctx.body = 'a')));
    expect(await sendTo(port, 'GET /a HTTP/1.0\r\nAuthorization: secret\r\n\r\n')).to.match(/^HTTP\/1\.1 200 /);
    expect(await sendTo(port, getText('/a', 'Expect: 100-Continue\r\nConnection: close\r\n'))).to.match(
      /^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 /,
    );
  });

  it('are answered after earlier requests on the same connection', async () => {
    const waiting: (() => void)[] = [];
    let arrived: () => void = () => undefined;
    const bothArrived = new Promise<void>((resolve) => (arrived = resolve));
    const { port } = await serve((router) =>
      router.get('/slow', async (ctx) => {
        await new Promise<void>((resolve) => {
          waiting.push(resolve);
          if (waiting.length === 2) arrived();
        });
        ctx.body = 'slow';
      }),
    );
    const { socket, ended } = await open(port);
    socket.write(getText('/slow') + getText('/slow'));
    await bothArrived;
    socket.write(`nonsense\r\n\r\n${'more of it'.repeat(10_000)}`);
    await sendTo(port, 'nonsense that is read after it\r\n\r\n');
    for (const go of waiting) go();
    const answers = (await ended).split('HTTP/1.1 ').slice(1);
    expect(answers.map((answer) => answer.slice(0, 3))).to.deep.equal(['200', '200', '400']);
    expectProblem(`HTTP/1.1 ${answers.at(-1)}`, 400, 'malformed_request');
    socket.destroy();
  });

  it('can be the rest of a request that has begun', async () => {
    const { port, lines } = await serve((router) => router.post('/a', (ctx) => void (ctx.body = 'a')));
    const head = 'POST /a HTTP/1.1\r\nHost: x\r\nAuthorization: secret\r\nContent-Type: application/json\r\n';
    const received = await sendTo(port, `${head}Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\nzz\r\n`);
    expectProblem(received, 400, 'malformed_request');
    expect(received.match(/HTTP\/1\.1/g)).to.have.length(1);
    expect(lines.filter(({ level }) => level >= 50)).to.deep.equal([]);
  });
});

describe('An event stream at a stop', () => {
  it('does not end the process if its route writes once more', async () => {
    let stream: ServerResponse | undefined;
    const { server, call } = await serve((router) =>
      router.get('/events', (ctx) => {
        ctx.respond = false;
        stream = ctx.res.writeHead(200, { 'Content-Type': 'text/event-stream' });
        stream.flushHeaders();
      }),
    );
    await call('/events');
    const drained = server.drain(0);
    stream?.write('data: late\n\n');
    await drained;
    expect(stream?.destroyed).to.equal(true);
  });
});
