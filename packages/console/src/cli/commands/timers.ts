import { controlOperations, systemOperations, timerPage, type TimerResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { z } from 'zod';
import { toErrorLine } from '../../error-line.js';
import type { Session } from '../client.js';
import { code, type ServiceListOptions } from '../input.js';
import { confirm, printList, printResult, tableOf, timeText, wholeNumber } from '../terminal.js';

interface ListOptions extends ServiceListOptions {
  readonly failing?: true;
}

export const addTimerCommands = (program: Command, connect: () => Session): void => {
  const timers = program.command('timers').description('List timers, run one now, or cancel one.');

  timers
    .command('list', { isDefault: true })
    .description('List waiting timers in the order in which they are due.')
    .option('--service <name>', 'only this service', code)
    .option('--failing', 'only timers that have failed')
    .option('--limit <n>', 'maximum number of lines', wholeNumber, 50)
    .action((options: ListOptions) => listTimers(connect(), options));

  withTimer(timers.command('run'))
    .description(
      'Run a timer now, even one that has stopped retrying. A timer of the shop can only be run once it is due or has failed.',
    )
    .action(async (consumer: string, key: string) => {
      const session = connect();
      await session.client.call(controlOperations.runTimer, z.unknown(), { body: { consumer, key } });
      printResult(session, { consumer, key, status: 'due' }, [`The timer ${key} is due now.`]);
    });

  withTimer(timers.command('cancel'))
    .description('Cancel a timer. Timers of the shop and of sagas cannot be cancelled. Asks for confirmation.')
    .option('--yes', 'do not ask for confirmation')
    .action(async (consumer: string, key: string, { yes }: { readonly yes?: true }) => {
      const session = connect();
      if (!yes && !(await confirm(session, `Cancel the timer ${key} of ${consumer}? It will never fire.`))) return;
      await session.client.call(controlOperations.cancelTimer, z.unknown(), { body: { consumer, key } });
      printResult(session, { consumer, key, status: 'cancelled' }, [`Cancelled the timer ${key}.`]);
    });
};

const withTimer = (command: Command): Command =>
  command.argument('<consumer>', 'consumer from the list', code).argument('<key>', 'key of the timer');

const listTimers = async (session: Session, { service, failing, limit }: ListOptions): Promise<void> => {
  const query = { service, failing: failing && 'true' };
  const list = await session.client.list(systemOperations.listTimers, timerPage, query, limit);
  printList(session, list, 'timers', timerTable(list.data));
};

export const timerTable = (timers: readonly TimerResponse[]): readonly string[] =>
  tableOf(
    ['DUE', 'CONSUMER', 'TYPE', 'KEY', 'FAILURES', 'ERROR'],
    timers.map(({ due, service, consumer = service, type, key, failures, error, cron }) => [
      cron ? `${dueText(due)}, repeats ${cron.pattern} (${cron.timeZone})` : dueText(due),
      consumer,
      type,
      key,
      failures,
      toErrorLine(error ?? ''),
    ]),
  );

// The API returns the year 9999 for a timer that is not tried again.
const dueText = (due: string): string => (due.startsWith('9999-') ? 'never' : timeText(due));
