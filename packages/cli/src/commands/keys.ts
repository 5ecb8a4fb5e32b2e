import { createHash, randomBytes } from 'node:crypto';
import { printResult, type Terminal } from '@ordermill/console/cli';
import type { Role } from '@ordermill/contracts';
import { apiKeyName, apiKeyPrefix, keyRoles } from '@ordermill/contracts/internal';
import { type Command, InvalidArgumentError } from 'commander';

/** These commands need no running system. */
export const addKeyCommands = (program: Command, { stdout }: Terminal): void => {
  program
    .command('keys')
    .description('Create API keys for a storefront, a warehouse or an admin.')
    .command('new')
    .description('Print a new key and its entry for API_KEYS. Nothing is stored.')
    .argument('<name>', 'name of the key; histories show it as key:NAME', parseName)
    .argument('<role>', keyRoles.join(', '), parseRole)
    .action((name: string, role: Role) => {
      const key = `${apiKeyPrefix}${randomBytes(32).toString('hex')}`;
      const entry = `${name}:${role}:${createHash('sha256').update(key).digest('hex')}`;
      printResult({ stdout, json: program.opts()['json'] === true }, { name, role, key, entry }, [
        `Key:    ${key}`,
        `Entry:  ${entry}`,
        '',
        'Send the key as a bearer token. It cannot be shown again.',
        'Add the entry to API_KEYS of every process, with commas between entries, and restart them.',
      ]);
    });
};

const parseName = (value: string): string => {
  const parsed = apiKeyName.safeParse(value.trim());
  if (!parsed.success) throw new InvalidArgumentError(`It ${parsed.error.issues[0]?.message}.`);
  return parsed.data;
};

const parseRole = (value: string): Role => {
  const role = keyRoles.find((known) => known === value.trim().toLowerCase());
  if (!role) throw new InvalidArgumentError(`It must be one of ${keyRoles.join(', ')}.`);
  return role;
};
