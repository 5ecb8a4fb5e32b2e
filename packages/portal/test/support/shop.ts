import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const standalone = new URL('../../../../standalone/dist/', import.meta.url);
const ready = /^ordermill ready on (http:\/\/localhost:\d+)$/m;

type Environment = Readonly<Record<string, string>>;

const run = async (program: string, env: Environment, flags: readonly string[]) => {
  const child = spawn(process.execPath, [fileURLToPath(new URL(program, standalone)), ...flags], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  while (!ready.test(output)) {
    await Promise.race([once(child.stdout, 'data'), exited]);
    const ending = child.exitCode ?? child.signalCode;
    if (ending !== null) throw new Error(`Ordermill ended with ${ending}:\n${output}`);
  }
  const end = async (): Promise<void> => {
    child.kill('SIGTERM');
    await exited;
  };
  return { url: ready.exec(output)?.[1] ?? '', end };
};

type Ends = (() => Promise<void>)[];

const ownEnds: Ends = [];
const sharedEnds: Ends = [];

const start = async (more: Environment, ends: Ends, program = 'src/main.js', flags: readonly string[] = []) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ordermill-portal-'));
  await chmod(dataDir, 0o711); // for the user that runs PostgreSQL when the tests run as root
  const fixed = { PATH: process.env['PATH'] ?? '', DATA_DIR: dataDir, DISPATCH_DELAY_MS: '400', DELIVERY_DELAY_MS: '600' };
  const env = { ...fixed, PORT: '0', ...more };
  let running = await run(program, env, flags);
  const { url } = running;
  ends.push(async () => {
    await running.end();
    await rm(dataDir, { recursive: true, force: true });
  });
  return {
    url,
    /** The directory of its database. */
    dataDir,
    goAway: () => running.end(),
    comeBack: async (): Promise<void> => {
      running = await run(program, { ...env, PORT: new URL(url).port }, flags);
    },
  };
};

export type Shop = Awaited<ReturnType<typeof start>>;

const endAll = async (ends: Ends): Promise<void> => void (await Promise.all(ends.splice(0).map((end) => end())));

/** Starts Ordermill with the portal in its own process. `program` is another built file of the standalone. */
export const openShop = (more: Environment, program?: string): Promise<Shop> => start(more, ownEnds, program);

/** Starts Ordermill with `--demo`, and resolves when it has its sample orders. */
export const openDemo = (): Promise<Shop> => start({}, ownEnds, 'src/main.js', ['--demo']);

/** Stops the shops of `openShop` and `openDemo`. Call it in `after`, because an idle shop still polls its database. */
export const closeShops = (): Promise<void> => endAll(ownEnds);

let shop: Promise<Shop> | undefined;

/** The last two users are for tests that count orders. */
const AUTH_STATIC_TOKENS = 'thisisajwttoken=demo,thisisanadmintoken=admin:admin,token-of-ann=ann,token-of-ben=ben';

/** The shop that all tests share. */
export const theShop = (): Promise<Shop> => (shop ??= start({ AUTH_STATIC_TOKENS }, sharedEnds));

after('close the shops', async () => {
  await Promise.all([closeShops(), endAll(sharedEnds)]);
});
