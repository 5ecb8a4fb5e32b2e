import { createApp, createLogger } from '@ordermill/service-kit';
import { expect } from 'chai';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { portal } from '../src/portal.js';
import { listening } from './support/servers.js';

const html = { Accept: 'text/html,application/xhtml+xml,*/*;q=0.8' };

describe('Portal', () => {
  let directory: string;
  let url: string;

  const serve = (from: string): Promise<string> => {
    const log = createLogger('silent');
    const ready = () => Promise.resolve({ ok: true, checks: {} });
    return listening(createApp({ service: 'gateway', log, ready, middleware: [portal(log, from)] }));
  };

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ordermill-web-'));
    await mkdir(join(directory, 'assets'));
    await writeFile(join(directory, 'index.html'), '<title>Shop</title>');
    await writeFile(join(directory, 'assets/app-1a2b.js'), 'run()');
    await writeFile(join(directory, 'assets/app-1a2b.js.br'), brotliCompressSync('run()'));
  });
  beforeEach(async () => {
    url = await serve(directory);
  });
  after(() => rm(directory, { recursive: true }));

  for (const path of ['/', '/orders', '/orders/01a1fcaa-8b52-7417-a60b-52b7150fb667', '/sign-in?returnTo=%2F'])
    it(`returns its page to browsers at ${path}, and lets them revalidate it`, async () => {
      const response = await fetch(url + path, { headers: html });
      expect(await response.text()).to.equal('<title>Shop</title>');
      expect(response.headers.get('content-type')).to.match(/^text\/html/);
      expect(response.headers.get('cache-control')).to.equal('no-cache');
      const known = { 'If-None-Match': response.headers.get('etag') ?? '', 'Cache-Control': 'max-age=0' };
      const again = await fetch(url + path, { headers: { ...html, ...known } });
      expect(again.status).to.equal(304);
    });

  it('lets browsers cache hashed files for a year, and compresses them if the browser accepts it', async () => {
    const response = await fetch(`${url}/assets/app-1a2b.js`, { headers: { 'Accept-Encoding': 'br' } });
    expect(await response.text()).to.equal('run()');
    expect(response.headers.get('content-encoding')).to.equal('br');
    expect(response.headers.get('cache-control')).to.equal('public, max-age=31536000, immutable');
    const zipped = await fetch(`${url}/assets/app-1a2b.js`, { headers: { 'Accept-Encoding': 'gzip' } });
    expect([zipped.headers.get('content-encoding'), await zipped.text()]).to.deep.equal(['gzip', 'run()']);
    const plain = await fetch(`${url}/assets/app-1a2b.js`, { headers: { 'Accept-Encoding': 'identity' } });
    expect(plain.headers.get('content-encoding')).to.equal(null);
  });

  for (const path of [
    '/api/nothing',
    '/auth/nothing',
    '/health/nothing',
    '/docs',
    '/openapi.json',
    '/assets/gone.js',
    '/%2e%2e/package.json',
  ])
    it(`returns 404 at ${path}`, async () => {
      const response = await fetch(url + path, { headers: html });
      expect(response.status).to.equal(404);
      expect(response.headers.get('content-type')).to.match(/^application\/problem\+json/);
    });

  it('returns a page only to browsers, and only to GET and HEAD', async () => {
    expect((await fetch(`${url}/orders`)).status).to.equal(404);
    expect((await fetch(`${url}/`)).status).to.equal(200);
    const written = await fetch(`${url}/`, { method: 'PUT', headers: html });
    expect([written.status, written.headers.get('allow')]).to.deep.equal([405, 'GET, HEAD']);
  });

  it('returns the same files while a new version is built', async () => {
    const old = await mkdtemp(join(tmpdir(), 'ordermill-web-'));
    await writeFile(join(old, 'index.html'), '<title>Old</title>');
    const served = await serve(old);
    await rm(old, { recursive: true });
    expect(await (await fetch(served)).text()).to.equal('<title>Old</title>');
  });

  it('returns the whole file for a range', async () => {
    const response = await fetch(`${url}/`, { headers: { Range: 'bytes=9-5' } });
    expect([response.status, await response.text()]).to.deep.equal([200, '<title>Shop</title>']);
  });

  it('returns 404 if it is not built', async () => {
    expect((await fetch(await serve(join(directory, 'nowhere')), { headers: html })).status).to.equal(404);
  });
});
