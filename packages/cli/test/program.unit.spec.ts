import { readdir, readFile } from 'node:fs/promises';
import { expect } from 'chai';
import { useFakeApi } from './support/api.js';

describe('the command line', () => {
  const api = useFakeApi();

  it('prints help and the version', async () => {
    const help = await api.ordermill(['--help']);
    expect(help.code).to.equal(0);
    expect(help.stdout).to.match(/^ {2}dead-letters +Inspect, redrive or discard/m);
    expect((await api.ordermill(['orders', '--help'])).stdout).to.match(/--user <id> +only orders[^]*Global Options:[^]*--json/);
    const manifest = await readFile(new URL('../../package.json', import.meta.url), 'utf8');
    const { version } = JSON.parse(manifest) as { readonly version: string };
    expect(await api.ordermill(['--version'])).to.include({ code: 0, stdout: `${version}\n` });
  });

  for (const args of [['sing'], ['orders', '--loud'], ['orders', '--user'], ['orders', 'twice'], [], ['dead-letters']])
    it(`rejects "${args.join(' ')}" with usage or a reason`, async () => {
      const { code, stdout, stderr } = await api.ordermill(args);
      expect({ code, stdout }).to.deep.equal({ code: 1, stdout: '' });
      expect(stderr).to.match(/^error: .*\nAdd --help|^Usage: /);
    });

  it('exits with 130 and prints nothing when it is interrupted', async () => {
    const interrupt = new AbortController();
    interrupt.abort();
    expect(await api.ordermill(['orders'], { interrupt })).to.include({ code: 130, stdout: '', stderr: '' });
  });

  it('has every command that the guides name', async () => {
    const guides = new URL('../../../../docs/guides/', import.meta.url);
    const pages = (await readdir(guides, { recursive: true })).filter((name) => name.endsWith('.md'));
    const texts = await Promise.all(pages.map((name) => readFile(new URL(name, guides), 'utf8')));
    const commands = new Set(
      [...texts.join('\n').matchAll(/(?:^ *|`)npm run -s ordermill -- ([^`#\n]+)/gm)].map(([, args = '']) => args.trim()),
    );
    expect(commands).to.have.property('size').above(10);
    for (const command of commands) {
      const interrupt = new AbortController();
      interrupt.abort();
      const { stderr } = await api.ordermill(command.split(/ +/), { interrupt });
      expect(stderr, command).to.not.match(/^error: |^Usage: /);
    }
  });
});
