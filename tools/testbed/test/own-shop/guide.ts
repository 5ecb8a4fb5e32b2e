import { exec } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { eventually, repository } from '../../src/index.js';
import { env as newcomer } from '../support/newcomer.js';
import { installedOwnShop } from './new-project.js';
import { clientOf } from './shop-client.js';

export const readGuide = (name: string) => readFile(join(repository, 'docs/guides/extending', `${name}.md`), 'utf8');

export const blocksOf = (guide: string, language: string) =>
  [...guide.matchAll(/^```(\w+)\n([^]*?)^```$/gm)].filter((block) => block[1] === language).map(([, , code = '']) => code);

/** Runs a script in the project, and resolves with its output whatever its exit code is. */
export const outputOf = async (script: string, port: number) =>
  promisify(exec)(script, { cwd: await installedOwnShop(), env: { ...process.env, ...newcomer, PORT: String(port) } }).then(
    ({ stdout }) => stdout,
    (error: unknown) => (error as { stdout: string }).stdout,
  );

/** Runs the commands of the guide one by one. A command that only reads is repeated until it prints what the guide shows. */
export const followGuide = async (port: number, directory: string) => {
  const session = blocksOf(await readGuide('build-your-own-shop'), 'console').join('');
  const orderFile = join(directory, `order-${port}.json`);
  const steps = session.replace('8000', String(port)).replace('order.json', orderFile).split(/^\$ /m).slice(1);
  const variables = steps.filter((step) => /^[A-Z]+=/.test(step));
  for (const step of steps.slice(variables.length)) {
    const [command = '', ...lines] = step.split('\n');
    const check = async () => expect(await outputOf(variables.join('') + command, port)).to.contain(lines.join('\n').trim());
    await (command.includes(' -d ') ? check() : eventually(check));
  }
  const shop = clientOf(port);
  const { id } = JSON.parse(await readFile(orderFile, 'utf8')) as OrderResponse;
  await shop.pay(id);
  await shop.untilOrderHas(id, { status: 'delivered' });
  expect(await eventually(() => shop.invoice(id))).to.match(/^Invoice 1 of [^]*Total: 30.00 EUR/);
  await shop.untilOrderHas(await shop.place('MUG', 12), { status: 'cancelled', cancelReason: 'rejected' });
  return id;
};
