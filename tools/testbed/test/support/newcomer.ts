import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { repository, until } from '../../src/index.js';

/** npm asks the registry only for what its cache lacks. */
export const npmSettings = {
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  npm_config_update_notifier: 'false',
  // npx must fail when the command is missing, and not fetch a package of that name.
  npm_config_yes: 'false',
};

/** A user's shell has neither the tokens of the tests nor their programs, such as PostgreSQL. It has the Node that runs the tests. */
export const env = {
  ...npmSettings,
  PATH: process.env['PATH']
    ?.split(':')
    .filter((path) => path === dirname(process.execPath) || !path.startsWith(repository))
    .join(':'),
  AUTH_STATIC_TOKENS: undefined,
};

export const shell = async (command: string, cwd: string, settings: NodeJS.ProcessEnv = {}): Promise<string> =>
  (await promisify(execFile)('sh', ['-ec', command], { cwd, env: { ...process.env, ...env, ...settings } })).stdout.trim();

/** The error of a command that should fail, as text. */
export const failureOf = (command: Promise<unknown>): Promise<string> => command.then(() => 'it succeeded', String);

/** Makes a Git repository of the files as they are, committed or not. Returns its path. */
export const commitFiles = async (directory: string): Promise<string> => {
  const git = `git --git-dir='${directory}/source.git' --work-tree=. -c user.name=Test -c user.email=test@example.org`;
  await shell(`${git} init -q; ${git} add --all; ${git} commit -q --no-gpg-sign -m Test`, repository);
  return `${directory}/source.git`;
};

/** The script of the portal's first page. */
export const portalScript = async (url: string): Promise<string> => {
  const [script] = /\/assets\/[^"]+\.js/.exec(await (await fetch(url)).text()) ?? [];
  const response = await fetch(`${url}${script}`);
  expect(response.headers.get('content-type')).to.contain('javascript');
  return response.text();
};

/** Places an order, and resolves with its id when it is delivered and has earned its voucher. */
export const deliverOrder = async (url: string, voucherAmount = '5.00'): Promise<string> => {
  const headers = { Authorization: 'Bearer thisisajwttoken', 'Content-Type': 'application/json' };
  const placed = await fetch(`${url}/api/orders`, { method: 'POST', headers, body: '{"amount":"207.00","description":"test"}' });
  expect(placed.status).to.equal(201);
  const { id } = (await placed.json()) as { readonly id: string };
  const get = async <Body>(path: string) => (await (await fetch(url + path, { headers })).json()) as Body;
  await until(
    () => get<{ status?: string }>(`/api/orders/${id}`),
    ({ status }) => status === 'delivered',
  );
  await until(
    () => get<{ data?: { orderId: string; amount: string }[] }>('/api/vouchers'),
    ({ data = [] }) => data.some(({ orderId, amount }) => orderId === id && amount === voucherAmount),
  );
  return id;
};
