import { readFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { catalog } from '@ordermill/contracts';
import { expect } from 'chai';
import { gatewayOf } from '../support/servers.js';

// A service that has no description, as one of 0.11.0, is left out.
const listener: RequestListener = (_request, response) => void response.writeHead(404).end();
const service = { listener, ready: () => Promise.resolve({ ok: true, checks: {} }) };

describe('API documents', () => {
  const get = async (path: string, headers: Record<string, string> = {}) =>
    fetch((await gatewayOf(service)).url + path, { headers });

  for (const [path, type] of [
    ['/openapi.json', 'application/json'],
    ['/asyncapi.json', 'application/json'],
    ['/docs', 'text/html'],
    ['/docs/events', 'text/html'],
    ['/docs/page.js', 'text/javascript'],
    ['/docs/page.css', 'text/css'],
    ['/docs/swagger-ui-bundle.js', 'text/javascript'],
    ['/docs/swagger-ui.css', 'text/css'],
    ['/docs/favicon-32x32.png', 'image/png'],
  ] as const)
    it(`are public at ${path}`, async () => {
      const response = await get(path);
      expect(response.status).to.equal(200);
      expect(response.headers.get('content-type')).to.contain(type);
      expect((await response.arrayBuffer()).byteLength).to.be.greaterThan(100);
    });

  it('support ETag, and gzip only for clients that accept it', async () => {
    const first = await get('/openapi.json', { 'Accept-Encoding': 'identity' });
    expect(first.headers.get('content-encoding')).to.equal(null);
    const again = await get('/openapi.json', {
      'If-None-Match': first.headers.get('etag') ?? '',
      'Cache-Control': 'max-age=0',
    });
    expect(again.status).to.equal(304);
    const zipped = await get('/openapi.json', { 'Accept-Encoding': 'gzip' });
    expect(zipped.headers.get('content-encoding')).to.equal('gzip');
    expect(await zipped.json()).to.deep.equal(await first.json());
  });

  for (const path of ['/docs', '/docs/events'])
    it(`load nothing from other sites at ${path}, and no inline script`, async () => {
      const response = await get(path);
      const policy = response.headers.get('content-security-policy') ?? '';
      expect(policy).to.contain("default-src 'none'").and.contain("script-src 'self';");
      const page = await response.text();
      expect([...page.matchAll(/(?:src|href)="([^"]*)"/g)].map(([, url = '']) => url)).to.satisfy((urls: string[]) =>
        urls.every((url) => /^[/#]/.test(url)),
      );
      expect(page).to.not.match(/<script>|<style>| on\w+=/);
    });

  it('show every event with its fields and an example', async () => {
    const page = await (await get('/docs/events')).text();
    for (const [type, { source }] of Object.entries(catalog))
      expect(page, type).to.match(new RegExp(`<h2 id="${type}">[^]*?Published by the service ${source.slice(1)}\\.`));
    for (const field of ['data.items[].price', 'data.decision.policy', 'traceparent'])
      expect(page, field).to.contain(`<code>${field}</code>`);
    expect(page).to.contain('&quot;specversion&quot;: &quot;1.0&quot;').and.not.contain('undefined');
  });

  it('state the version of the release', async () => {
    const manifest: unknown = JSON.parse(await readFile(new URL('../../../package.json', import.meta.url), 'utf8'));
    const document: unknown = await (await get('/openapi.json')).json();
    expect(document).to.have.nested.property('info.version', (manifest as { readonly version: string }).version);
  });
});
