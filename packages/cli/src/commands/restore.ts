import type { Terminal } from '@ordermill/console/cli';
import { type Command, Option } from 'commander';
import type { RestoreOptions } from '../restore/restore.js';
import { directHelp } from './backup.js';
import { withShopDatabases } from './eventing.js';

export const addRestoreCommand = (program: Command, terminal: Terminal): void => {
  program
    .command('restore')
    .description('Restore the backup of a shop in one database into the empty database at DATABASE_URL.')
    .argument('<file>', 'a file that ordermill backup has written')
    .option('--in-place', 'replace the stopped shop in that database, after saving its present state beside the file')
    .addOption(new Option('--undo', 'like --in-place, but take the access rules from the file too').implies({ inPlace: true }))
    .option('--schema <name...>', 'with --in-place: also replace these schemas, besides those in which a service has tables')
    .option(
      '--other-shop',
      "copy another shop's data: the shop in the database keeps its id, and an empty database gets a new one",
    )
    .option('--yes', 'do not ask for confirmation')
    .option('--direct', directHelp)
    .action((file: string, options: RestoreOptions) =>
      withShopDatabases(program, terminal, async () => (await import('../restore/restore.js')).restore(file, options, terminal)),
    );
};
