import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { Services, subjects, countOf } from '../support/services.js';

const guide = await readFile(new URL('../../../../../docs/guides/library/consumers.md', import.meta.url), 'utf8');
const files = [...guide.matchAll(/^```js\n\/\/ (?:accounts|worker)\.mjs\n([^]*?)^```$/gm)].map(([, code]) => code);
const program = files.join('').replace(/^import .*accounts\.mjs';$/m, '');
const [pause, resume] = [...guide.matchAll(/`(await eventing\.(?:pause|resume)\(.*?\))`/g)].map(([, code]) => code);

describe('guide to flow control', () => {
  const closing: (() => unknown)[] = [];
  after(async () => {
    for (const close of closing) await close();
  });

  it('pauses, resumes, and sends each mail once although the provider refuses some', async function () {
    const services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    closing.unshift(() => services.close());
    const mails: string[] = [];
    let refusals = 2;
    const provider = createServer((request, response) => {
      void text(request).then((email) => {
        if (refusals-- > 0) return response.writeHead(429, { 'Retry-After': '1' }).end();
        mails.push(email);
        return response.end();
      });
    }).listen(0, '127.0.0.1');
    await once(provider, 'listening');
    closing.unshift(() => provider.close().closeAllConnections());
    const env = { DATABASE_URL: services.url, MAIL_URL: `http://127.0.0.1:${(provider.address() as AddressInfo).port}` };
    await services.pool.query(/'(create table .*)'/.exec(guide)?.[1] ?? '');
    const code = [
      program,
      pause,
      'console.log((await eventing.status()).paused);',
      `await new Promise((resolve) => process.stdin.once('data', resolve));`,
      resume,
    ].join('\n');
    const worker = spawn(process.execPath, ['--input-type=module', '--eval', code], {
      cwd: new URL('.', import.meta.url),
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    closing.unshift(() => worker.kill('SIGKILL'));
    let output = '';
    worker.stdout.on('data', (chunk) => (output += String(chunk)));
    await until(() => output.split('\n').length > 2);
    expect(output).to.equal("Ready\n[ 'mail' ]\n");

    const names = subjects(15);
    await services.publish(services.open({ service: 'accounts', namespace: 'acme' }), names, 'account.created');
    await until(async () => (await countOf(services, 'jobs')) === names.length);
    expect([mails, refusals]).to.deep.equal([[], 2]);
    worker.stdin.write('\n');
    await until(async () => (await countOf(services, 'jobs')) === 0);
    expect(mails).to.have.members(names);
  });
});
