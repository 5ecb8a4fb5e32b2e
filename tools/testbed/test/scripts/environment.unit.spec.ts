import { cp, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { startProgram, temporaryDirectory } from '../../src/index.js';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const clean = '{\n  "defaults": {\n    "DATA_DIR": "Müller"\n  }\n}\n';

describe('.env-cmdrc', () => {
  let checkout: string;

  before(async () => {
    checkout = await temporaryDirectory('ordermill-settings-');
    await cp(join(root, 'scripts'), join(checkout, 'scripts'), { recursive: true });
    for (const name of ['node_modules', 'packages']) await symlink(join(root, name), join(checkout, name));
    const program = `import { environment, noteUnreadDotEnv } from './scripts/shared/environment.mjs';
      noteUnreadDotEnv();
      process.stdout.write(environment('defaults').DATA_DIR);`;
    await writeFile(join(checkout, 'program.mjs'), program);
  });
  after(() => rm(checkout, { recursive: true }));

  const read = async (content: string | Buffer) => {
    await writeFile(join(checkout, '.env-cmdrc'), content);
    const { exited, stdout, stderr } = startProgram(join(checkout, 'program.mjs'), {});
    return { code: await exited, stdout: stdout(), stderr: stderr() };
  };

  it('is read with a byte-order mark and the line ends of Windows', async () => {
    expect(await read(Buffer.from(`\uFEFF${clean.replaceAll('\n', '\r\n')}`))).to.deep.equal({
      code: 0,
      stdout: 'Müller',
      stderr: '',
    });
  });

  for (const [mistake, content, message] of [
    ['a trailing comma', clean.replace('er"', 'er",'), ', line 3: remove the comma'],
    ['typographic quotes', clean.replace('"Müller"', '“Müller”'), ', line 3: not valid JSON'],
    ['Windows-1252', Buffer.from(clean, 'latin1'), ' is not UTF-8'],
    ['UTF-16', Buffer.from(`\uFEFF${clean}`, 'utf16le'), ' is not UTF-8'],
    ['a setting outside of the groups', '{ "PORT": "9000" }', ': PORT must be inside a group'],
    ['a list as a value', '{ "local": { "AMQP_URL": [] } }', ': AMQP_URL in "local" must be a string'],
  ] as const)
    it(`is refused in one line for ${mistake}`, async () => {
      const { code, stderr } = await read(content);
      expect(code).to.equal(1);
      expect(stderr.trim()).to.contain(`.env-cmdrc${message}`).and.not.contain('\n');
    });

  for (const [group, name, value] of [
    ['defaults', 'AMQP_URL', 'amqp://127.0.0.1:1'],
    ['local', 'STRIPE_SECRET_KEY', 'sk_test_1'],
    ['embedded', 'DATA_DIR', '../shop'],
  ] as const)
    it(`keeps the tests from starting if it has a developer's ${name}`, async () => {
      await writeFile(join(checkout, '.env-cmdrc'), JSON.stringify({ [group]: { [name]: value } }));
      const program = join(checkout, 'tests.mjs');
      await writeFile(program, `(await import('./scripts/shared/shop-settings.mjs')).forgetShopSettings();`);
      const { exited, stderr } = startProgram(program, {});
      expect(await exited).to.equal(1);
      expect(stderr()).to.contain(`${name} in "${group}" of .env-cmdrc would let this command change your own data`);
    });

  it('is read instead of .env, with a note', async () => {
    await writeFile(join(checkout, '.env'), 'DATA_DIR=other\n');
    const { stdout, stderr } = await read(clean);
    await rm(join(checkout, '.env'));
    expect(stdout).to.equal('Müller');
    expect(stderr).to.contain('.env is not read');
  });
});
