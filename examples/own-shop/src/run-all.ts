// For development: runs each service as a process of its own, or only the services that the arguments name.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { useFakePaywell } from './development.js';
import { withBuiltIn } from './modules.js';
import { services, shopSettings, useDefaults } from './services.js';

useDefaults(shopSettings);
useDefaults({ PORT: '8000', LOG_LEVEL: 'warn', AUTH_STATIC_TOKENS: 'thisisajwttoken=demo,thisisanadmintoken=admin:admin' });

// The gateway forwards nothing to the webhook service, and WEBHOOK_URL is not that service's address, but where it posts the events.
const upstreams = [...withBuiltIn(services).keys(), 'operations'].filter((name) => name !== 'webhook');
const allNames = ['gateway', ...upstreams, ...(process.env.WEBHOOK_URL?.trim() ? ['webhook'] : [])];
const names = process.argv.length > 2 ? process.argv.slice(2) : allNames;

const ports = new Map([['webhook', String(Number(process.env.PORT) + upstreams.length + 1)]]);
for (const [index, name] of upstreams.entries()) {
  const setting = `${name.toUpperCase().replaceAll('-', '_')}_URL`;
  useDefaults({ [setting]: `http://127.0.0.1:${Number(process.env.PORT) + index + 1}` });
  ports.set(name, new URL(process.env[setting] ?? '').port);
}
if (names.includes('payment')) await useFakePaywell();

const program = fileURLToPath(new URL('run.js', import.meta.url));
const children = names.map((name) => {
  const port = ports.get(name) ?? process.env.PORT;
  console.log(`${name} starts on http://localhost:${port}`);
  return spawn(process.execPath, ['--enable-source-maps', program, name], {
    env: { ...process.env, PORT: port },
    stdio: 'inherit',
  });
});

const stopAll = (): void => {
  for (const child of children) child.kill('SIGTERM');
};
process.on('SIGINT', stopAll);
process.on('SIGTERM', stopAll);

const exits = children.map((child) => once(child, 'exit'));
await Promise.race(exits);
stopAll();
await Promise.all(exits);
process.exit(children.every(({ exitCode }) => exitCode === 0) ? 0 : 1);
