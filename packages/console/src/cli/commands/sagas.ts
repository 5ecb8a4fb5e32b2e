import { sagaCountList, sagaOperations, sagaPage, sagaResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { z } from 'zod';
import type { Session } from '../client.js';
import { age, code, trimmed } from '../input.js';
import { confirm, firstLine, numberText, printList, printResult, tableOf, timeText, wholeNumber } from '../terminal.js';

interface ListOptions {
  readonly step?: string;
  readonly olderThan?: number;
  readonly limit: number;
}

export const addSagaCommands = (program: Command, connect: () => Session): void => {
  const sagas = program.command('sagas').description('Count and list sagas, show one, or fail one.');

  sagas
    .command('count', { isDefault: true })
    .description('Count sagas by step, up to 10,000.')
    .option('--service <name>', 'only this service', code)
    .action((query: { readonly service?: string }) => countSagas(connect(), query));

  withName(sagas.command('list'))
    .description('List running sagas. Those that have been in their step the longest come first.')
    .option('--step <name>', 'only this step; also done, failed or "not started"', trimmed)
    .option('--older-than <time>', 'only sagas that have been in their step this long, such as 90m, 12h or 30d', age)
    .option('--limit <n>', 'maximum number of lines', wholeNumber, 50)
    .action((consumer: string, options: ListOptions) => listSagas(connect(), consumer, options));

  withSubject(sagas.command('show'))
    .description('Show a saga with its steps, state, waiting events and deadline.')
    .action((consumer: string, subject: string) => showSaga(connect(), consumer, subject));

  withSubject(sagas.command('fail'))
    .description('Fail a saga, so that it publishes its compensations. Asks for confirmation.')
    .option('--reason <text>', 'the reason that the saga stores', trimmed)
    .option('--yes', 'do not ask for confirmation')
    .action(async (consumer: string, subject: string, { reason, yes }: { readonly reason?: string; readonly yes?: true }) => {
      const session = connect();
      const question = `Fail the saga ${subject} of ${consumer}? It publishes its compensations. This cannot be undone.`;
      if (!yes && !(await confirm(session, question))) return;
      await session.client.call(sagaOperations.failSaga, z.unknown(), { params: { consumer }, body: { subject, reason } });
      printResult(session, { consumer, subject, status: 'requested' }, [
        `The saga ${subject} will fail as soon as its service runs, unless it has ended by then.`,
      ]);
    });
};

const withName = (command: Command): Command => command.argument('<saga>', 'SERVICE.NAME', code);
const withSubject = (command: Command): Command => withName(command).argument('<subject>', 'subject from the list');

const maxCounted = 10_000;

const countSagas = async (session: Session, query: { readonly service?: string }): Promise<void> => {
  const list = await session.client.call(sagaOperations.countSagas, sagaCountList, { query });
  const rows = list.data.map(({ consumer, step, count, oldest }) => [
    consumer,
    step,
    count < maxCounted ? count : `${numberText(count)}+`,
    timeText(oldest),
  ]);
  printList(session, list, 'sagas', tableOf(['SAGA', 'STEP', 'COUNT', 'OLDEST SINCE'], rows));
};

const listSagas = async (session: Session, consumer: string, { step, olderThan, limit }: ListOptions): Promise<void> => {
  const query = { step, olderThanMs: olderThan?.toString() };
  const list = await session.client.list(sagaOperations.listSagas, sagaPage, query, limit, { consumer });
  const rows = list.data.map(({ subject, step: present, since, deadline, reason }) => [
    subject,
    present,
    timeText(since),
    deadline && timeText(deadline),
    reason && firstLine(reason),
  ]);
  printList(session, list, 'sagas match', tableOf(['SUBJECT', 'STEP', 'SINCE', 'DEADLINE', 'REASON'], rows), 'sagas');
};

const showSaga = async (session: Session, consumer: string, subject: string): Promise<void> => {
  const saga = await session.client.call(sagaOperations.getSaga, sagaResponse, { params: { consumer }, query: { subject } });
  const { step, since, deadline, reason, state, history, waiting, undo, ignored, isFailRequested } = saga;
  const section = (head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] =>
    rows.length === 0 ? [] : ['', ...tableOf(head, rows)];
  printResult(session, saga, [
    `${saga.subject} of ${saga.consumer}: ${step} since ${timeText(since)}`,
    ...(isFailRequested ? ['A request to fail it is waiting for the service.'] : []),
    ...(reason === null ? [] : [`Reason: ${reason}`]),
    `Deadline: ${deadline === null ? 'none' : timeText(deadline)}`,
    `State: ${JSON.stringify(state)}`,
    ...(undo.length === 0 ? [] : [`A failure publishes: ${undo.join(', ')}`]),
    ...(ignored === 0 ? [] : [`Ignored events: ${numberText(ignored)}`]),
    ...section(
      ['STEP', 'SINCE', 'AFTER'],
      history.map((entry) => [entry.step, timeText(entry.at), entry.type]),
    ),
    ...section(
      ['WAITING EVENT', 'SINCE', 'ID', 'STATE'],
      waiting.map(({ type, storedAt, eventId, hasFailed }) => [
        type,
        timeText(storedAt),
        eventId,
        hasFailed ? 'failed' : 'early',
      ]),
    ),
  ]);
};
