// For development: runs each service as a process of its own, or only the services that the arguments name.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { useFakePaywell } from './development.js';
import { withBuiltIn } from './modules.js';
import { services, useDefaults } from './services.js';

const allNames = [...withBuiltIn(services).keys(), 'operations'];
const names = process.argv.length > 2 ? process.argv.slice(2) : ['gateway', ...allNames];
const urlSettingOf = (name: string): string => `${name.toUpperCase().replaceAll('-', '_')}_URL`;

useDefaults({ PORT: '8000', LOG_LEVEL: 'warn', AUTH_STATIC_TOKENS: 'thisisajwttoken=demo,thisisanadmintoken=admin:admin' });
for (const [index, name] of allNames.entries())
  useDefaults({ [urlSettingOf(name)]: `http://127.0.0.1:${Number(process.env.PORT) + index + 1}` });
if (names.includes('payment')) await useFakePaywell();

const program = fileURLToPath(new URL('run.js', import.meta.url));
const children = names.map((name) => {
  const url = process.env[urlSettingOf(name)];
  const port = url ? new URL(url).port : process.env.PORT;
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
