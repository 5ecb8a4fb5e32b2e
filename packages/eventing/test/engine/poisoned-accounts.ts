import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { until } from '@ordermill/testbed';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';

const program = fileURLToPath(new URL('../support/poisoned-program.js', import.meta.url));

export const others = Array.from({ length: 40 }, (_, n) => `other-${n}`);
export const copiesOf = (type: string, subjects: readonly string[]) =>
  subjects.map((subject) => ({ id: `copy-${subject}-${type}`, balance: 1 })).sort((a, b) => (a.id < b.id ? -1 : 1));

export interface PoisonedAccounts {
  readonly service: Accounts;
  readonly runUntil: (condition: () => Promise<boolean>, env?: Readonly<Record<string, string>>) => Promise<number>;
  readonly copies: () => Promise<readonly object[]>;
  readonly allCopied: () => Promise<boolean>;
  readonly creditAll: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Accounts whose events a child process copies. Messages of the poison accounts crash that process. */
export const openPoisonedAccounts = async (): Promise<PoisonedAccounts> => {
  const service = await openAccounts();
  let child: ChildProcess | undefined;

  const start = (env: Readonly<Record<string, string>>): ChildProcess =>
    spawn(process.execPath, [program], {
      env: { ...process.env, ...env, DATABASE_NAME: service.name },
      stdio: ['ignore', 'inherit', 'inherit'],
    });

  /** Restarts the service after each crash until the condition holds. Resolves with the number of crashes. */
  const runUntil = async (condition: () => Promise<boolean>, env: Readonly<Record<string, string>> = {}): Promise<number> => {
    for (let crashes = 0; ;) {
      const running = (child = start(env));
      const ended = once(running, 'exit').then(() => true);
      await until(() => Promise.race([ended, condition()]));
      if (running.signalCode === null && running.exitCode === null) return crashes;
      expect(running.signalCode).to.equal('SIGKILL');
      crashes += 1;
      await service.database.query({ text: `update eventing.timers set claimed_until = now() where claimed_until is not null` });
    }
  };

  const copies = async (): Promise<readonly object[]> =>
    (await service.balances()).filter(({ id }) => id.startsWith('copy-')).sort((a, b) => (a.id < b.id ? -1 : 1));
  const allCopied = async (): Promise<boolean> => (await copies()).length >= others.length;

  const creditAll = async (): Promise<void> => {
    for (const [index, id] of others.entries()) {
      if (index === 10 || index === 30) await service.accounts.change(`poison-${index}`, () => [credit(1)]);
      await service.accounts.change(id, () => [credit(1)]);
    }
  };

  const close = async (): Promise<void> => {
    child?.kill('SIGKILL');
    await service.database.close();
  };

  return { service, runUntil, copies, allCopied, creditAll, close };
};
