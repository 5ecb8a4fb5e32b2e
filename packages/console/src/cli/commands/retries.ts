import { retryOperations, retryPage, type RetryResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { toErrorLine } from '../../error-line.js';
import type { Session } from '../client.js';
import { code, type ServiceListOptions } from '../input.js';
import { printList, tableOf, timeText, wholeNumber } from '../terminal.js';

interface ListOptions extends ServiceListOptions {
  readonly consumer?: string;
}

export const addRetryCommands = (program: Command, connect: () => Session): void => {
  program
    .command('retries')
    .description('List the events that wait for a retry.')
    .command('list', { isDefault: true })
    .description('List the events that have failed and wait for another delivery, by consumer.')
    .option('--service <name>', 'only this service', code)
    .option('--consumer <name>', 'only this consumer', code)
    .option('--limit <n>', 'maximum number of lines', wholeNumber, 50)
    .action((options: ListOptions) => listRetries(connect(), options));
};

const listRetries = async (session: Session, { service, consumer, limit }: ListOptions): Promise<void> => {
  const list = await session.client.list(retryOperations.listRetries, retryPage, { service, consumer }, limit);
  printList(session, list, 'waiting retries', retryTable(list.data), 'retries');
};

export const retryTable = (retries: readonly RetryResponse[]): readonly string[] =>
  tableOf(
    ['CONSUMER', 'EVENT', 'TYPE', 'SUBJECT', 'DELIVERIES', 'DUE', 'ERROR'],
    retries.map(({ consumer, eventId, type, subject, deliveries, due, error }) => [
      consumer,
      eventId,
      type,
      subject,
      deliveries,
      timeText(due),
      error && toErrorLine(error),
    ]),
  );
