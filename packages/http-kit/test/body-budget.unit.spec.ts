import { EventEmitter, once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { gzipSync } from 'node:zlib';
import { expect } from 'chai';
import { type SinonFakeTimers, useFakeTimers } from 'sinon';
import type { AppMiddleware } from '../src/app.js';
import { readBytes } from '../src/body.js';
import { BodyBudget } from '../src/body-budget.js';
import { serve } from './support/serve.js';

const mebibyte = 1024 * 1024;

describe('The limit for large bodies', () => {
  const createBudget = (waitMs: number) => new BodyBudget({ totalBytes: 3 * mebibyte, bytesPerUser: 2 * mebibyte, waitMs });
  const outcomeOf = (reserving: Promise<unknown>) => reserving.then(() => 'started').catch((error: unknown) => error);

  it("refuses what exceeds a user's share or the total, but no small body", async () => {
    const budget = createBudget(0);
    await budget.reserve('ada', 2 * mebibyte);
    expect(await outcomeOf(budget.reserve('ada', mebibyte))).to.deep.include({ status: 429, headers: { 'Retry-After': '5' } });
    expect(await outcomeOf(budget.reserve('bob', mebibyte))).to.equal('started');
    expect(await outcomeOf(budget.reserve('eve', mebibyte))).to.include({ status: 429 });
    expect(await outcomeOf(budget.reserve('ada', 1_000))).to.equal('started');
  });

  it('starts a waiting request when a body turns out to be small, and frees its bytes only once', async () => {
    const budget = createBudget(0);
    const shrink = await budget.reserve('ada', 2 * mebibyte);
    const waiting = budget.reserve('ada', 2 * mebibyte);
    shrink(1_000);
    expect(await outcomeOf(waiting)).to.equal('started');
    shrink(0);
    expect(await outcomeOf(budget.reserve('ada', mebibyte))).to.include({ status: 429 });
  });

  const large = JSON.stringify({ text: 'x'.repeat(mebibyte - 100) });
  const requests = {
    plain: { body: large, headers: {} },
    compressed: { body: gzipSync(large), headers: { 'Content-Encoding': 'gzip' } },
  };
  for (const [name, { body, headers }] of Object.entries(requests))
    it(`lets a route work on four ${name} bodies of a user at once, and on the next when one has failed`, async () => {
      const failures: (() => void)[] = [];
      let [running, maxRunning, entered] = [0, 0, 0];
      const { call } = await serve((router) =>
        router.post('/slow', async () => {
          running += 1;
          entered += 1;
          maxRunning = Math.max(maxRunning, running);
          await new Promise<void>((resolve) => {
            failures.push(resolve);
            if (entered === 12) for (const fail of failures) fail();
            else if (failures.length === 4) setTimeout(failures.shift() ?? resolve, 10);
          });
          running -= 1;
          throw new Error('failed');
        }),
      );
      const send = () => call('/slow', { method: 'POST', body, headers: { 'Content-Type': 'application/json', ...headers } });
      const responses = await Promise.all(Array.from({ length: 12 }, send));
      expect(responses.map(({ status }) => status)).to.deep.equal(Array.from({ length: 12 }, () => 500));
      expect(maxRunning).to.equal(4);
    });

  it('lets a webhook work on four large bodies of a sender at once', async () => {
    const waiting: (() => void)[] = [];
    let [running, maxRunning, entered] = [0, 0, 0];
    const webhook: AppMiddleware = async (ctx) => {
      const { length } = await readBytes(ctx);
      running += 1;
      entered += 1;
      maxRunning = Math.max(maxRunning, running);
      await new Promise<void>((resolve) => {
        waiting.push(resolve);
        if (entered === 12) for (const answer of waiting) answer();
        else if (waiting.length === 4) setTimeout(waiting.shift() ?? resolve, 10);
      });
      running -= 1;
      ctx.body = String(length);
    };
    const { post } = await serve(() => undefined, undefined, undefined, [webhook]);
    const answers = await Promise.all(Array.from({ length: 12 }, async () => (await post('/webhook', large)).text()));
    expect(answers).to.deep.equal(Array.from({ length: 12 }, () => String(large.length)));
    expect(maxRunning).to.equal(4);
  });

  it("frees a webhook's body whose connection closes while its response waits behind another", async () => {
    const read = new EventEmitter();
    const webhook: AppMiddleware = async (ctx) => {
      if (ctx.method === 'GET') await new Promise((resolve) => ctx.req.socket.once('close', resolve));
      else ctx.body = String((await readBytes(ctx)).length);
      read.emit(ctx.method);
    };
    const { port, post } = await serve(() => undefined, undefined, undefined, [webhook]);
    for (let round = 0; round < 4; round += 1) {
      const socket = connect(port, '127.0.0.1');
      socket.write('GET /slow HTTP/1.1\r\nHost: a\r\n\r\nPOST /webhook HTTP/1.1\r\nHost: a\r\n');
      socket.write(`Content-Type: application/json\r\nContent-Length: ${large.length}\r\n\r\n${large}`);
      await once(read, 'POST');
      socket.destroy();
      await once(read, 'GET');
    }
    expect(await (await post('/webhook', large)).text()).to.equal(String(large.length));
  });

  /** Fills the user's share with four compressed uploads that stop after their first bytes. */
  const beginUploads = async () => {
    const entered = new EventEmitter();
    let count = 0;
    const counting: AppMiddleware = (_ctx, next) => {
      count += 1;
      if (count === 4) setImmediate(() => entered.emit('all'));
      return next();
    };
    const { url, post } = await serve((router) => router.post('/', (ctx) => (ctx.status = 204)), undefined, undefined, [
      counting,
    ]);
    const headers = { 'Content-Type': 'application/json', 'Content-Encoding': 'gzip', Authorization: 'Bearer secret' };
    const uploads = Array.from({ length: 4 }, () => request(url, { method: 'POST', headers }).on('error', () => undefined));
    for (const upload of uploads) upload.write(requests.compressed.body.subarray(0, 20));
    await once(entered, 'all');
    return { uploads, post };
  };

  describe('with a stopped clock', () => {
    let clock: SinonFakeTimers;
    beforeEach(() => {
      clock = useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    });
    afterEach(() => clock.restore());

    it('gets back the bytes of compressed bodies whose client has disconnected', async () => {
      const { uploads, post } = await beginUploads();
      for (const upload of uploads) upload.destroy();
      expect((await post('/', large)).status).to.equal(204);
    });

    it('lets other requests pass slow uploads, which still succeed', async () => {
      const { uploads, post } = await beginUploads();
      clock.tick(5_000);
      expect((await post('/', large)).status).to.equal(204);
      for (const upload of uploads) {
        upload.end(requests.compressed.body.subarray(20));
        expect(await new Promise((resolve) => upload.once('response', resolve))).to.include({ statusCode: 204 });
      }
    });

    it('lets only 32 slow uploads make room, because they stay in memory', async () => {
      const uploads: ClientRequest[] = [];
      try {
        for (let round = 0; round < 8; round += 1) {
          uploads.push(...(await beginUploads()).uploads);
          clock.tick(5_000);
        }
        const last = await beginUploads();
        uploads.push(...last.uploads);
        clock.tick(5_000);
        const next = await beginUploads();
        uploads.push(...next.uploads);
        for (const upload of next.uploads) upload.end(requests.compressed.body.subarray(20));
        const statuses = next.uploads.map(
          async (upload) => ((await once(upload, 'response')) as [IncomingMessage])[0].statusCode,
        );
        clock.tick(10_000);
        expect(await Promise.all(statuses)).to.deep.equal([429, 429, 429, 429]);
      } finally {
        for (const upload of uploads) upload.destroy();
      }
    });
  });
});
