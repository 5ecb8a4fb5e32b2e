import { confirm, count, printResult, type Session, trimmed, warn } from '@ordermill/console/cli';
import { userErasure, userExport } from '@ordermill/contracts';
import { userOperations } from '@ordermill/contracts/internal';
import type { Command } from 'commander';

export const addUserCommands = (program: Command, connect: () => Session): void => {
  const users = program.command('users').description('Export or erase the personal data of a user.');

  users
    .command('export')
    .argument('<user>', 'user id, as ordermill orders shows it', trimmed)
    .description(
      'Print all data of a user as one JSON document: orders with their events, payments, vouchers and the data of added services.',
    )
    .action((userId: string) => exportUser(connect(), userId));

  users
    .command('erase')
    .argument('<user>', 'user id, as ordermill orders shows it', trimmed)
    .summary('Erase the personal data of a user.')
    .description(
      'Erase the personal data of a user: names, addresses, descriptions, cards and the user id. Orders and amounts stay. Asks for confirmation. ' +
        'If it was interrupted, repeat it.',
    )
    .option('--yes', 'do not ask for confirmation')
    .action((userId: string, options: { readonly yes?: true }) => eraseUser(connect(), userId, options.yes === true));
};

const exportUser = async (session: Session, userId: string): Promise<void> => {
  const data = await session.client.call(userOperations.exportUser, userExport.loose(), { params: { userId } });
  printResult({ ...session, json: true }, data, []);
  if (data.orders.length === 0 && data.vouchers.length === 0) warnOfUnknownUser(session);
  warnOfUncovered(session, data.uncoveredServices);
};

const eraseUser = async (session: Session, userId: string, isConfirmed: boolean): Promise<void> => {
  if (!isConfirmed && !(await confirm(session, `Erase the personal data of ${userId}? This cannot be undone.`))) return;
  const erased = await session.client.call(userOperations.eraseUser, userErasure, { params: { userId } });
  const vouchers = erased.grantedVouchers ? ` and ${count(erased.grantedVouchers, 'granted voucher')}` : '';
  printResult(session, erased, [`Erased the personal data in ${count(erased.orders, 'order')}${vouchers}.`]);
  if (erased.orders === 0 && !erased.grantedVouchers) warnOfUnknownUser(session);
  warnOfUncovered(session, erased.uncoveredServices);
  warn(session, 'If an extension of a built-in service has tables of its own, erase the user there too.');
};

const warnOfUncovered = (session: Session, services: readonly string[] = []): void => {
  if (services.length > 0)
    warn(session, `This has not reached the tables of ${services.join(', ')}. Each must be in the shop, with personalData.`);
};

/** Customers ask by name or email. An empty result for one of those must not look like a finished task. */
const warnOfUnknownUser = (session: Session): void =>
  warn(session, 'No order has this user id. To find the id by email or name, run: ordermill orders --search TEXT');
