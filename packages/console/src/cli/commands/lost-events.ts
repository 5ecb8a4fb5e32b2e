import {
  type AcceptLossBody,
  acceptLossResponse,
  type LostEventList,
  lostEventList,
  lostEventOperations,
  type ResendLostBody,
  resendLostResponse,
} from '@ordermill/contracts/library';
import { type Command, Option } from 'commander';
import type { Session } from '../client.js';
import { code, trimmed } from '../input.js';
import { CommandFailure, confirm, count, expectAllRead, printResult, tableOf, timeText, warn, wholeNumber } from '../terminal.js';

interface ListOptions extends Omit<ResendLostBody, 'eventId'> {
  readonly limit: number;
}

export const addLostEventCommands = (program: Command, connect: () => Session): void => {
  const lostEvents = program.command('lost-events').description('List, resend or accept events that never reached a consumer.');
  const withFilters = (command: Command): Command =>
    command
      .option('--consumer <name>', 'only this consumer: SERVICE or SERVICE.NAME', code)
      .option('--publisher <service>', 'only events of this service', code);

  withFilters(lostEvents.command('list', { isDefault: true }))
    .description('List the lost events, oldest first, and the logs that are behind their consumers.')
    .option('--limit <number>', 'show at most this many events', wholeNumber, 50)
    .action((options: ListOptions) => list(connect(), options));

  withFilters(lostEvents.command('resend'))
    .description('Send the lost events again, each to the consumer that lacks it. It is safe to repeat.')
    .option('--event-id <id>', 'only this event', trimmed)
    .action((body: ResendLostBody) => resend(connect(), body));

  withFilters(lostEvents.command('accept'))
    .description('Give up lost events, or accept that a log is behind. Neither is reported again.')
    .option('--event-id <id>', 'only this event', trimmed)
    .addOption(new Option('--problem <code>', 'only this problem').choices(['events_lost', 'log_behind']))
    .option('--yes', 'do not ask')
    .action((options: AcceptLossBody & { readonly yes?: true }) => accept(connect(), options));
};

const readList = ({ client }: Session, { consumer, publisher, limit }: ListOptions): Promise<LostEventList> =>
  client.call(lostEventOperations.listLostEvents, lostEventList, { query: { consumer, publisher, limit: String(limit) } });

const totalOf = ({ totals }: LostEventList): number => totals.reduce((sum, each) => sum + each.count, 0);

const list = async (session: Session, options: ListOptions): Promise<void> => {
  const found = await readList(session, options);
  const rows = found.data.map((each) => [timeText(each.time), each.consumer, each.type, each.subject, each.eventId, each.status]);
  const lines = rows.length > 0 ? [...tableOf(['TIME', 'CONSUMER', 'TYPE', 'SUBJECT', 'EVENT ID', 'STATUS'], rows), ''] : [];
  if (totalOf(found) > options.limit) lines.push('These are the oldest. To see more, raise --limit.');
  for (const each of found.totals) lines.push(`${each.consumer} lacks ${count(each.count, 'event')} from ${each.publisher}.`);
  for (const { publisher, consumer, eventId } of found.logsBehind)
    lines.push(`The log of ${publisher} lacks the event ${eventId}, which ${consumer} has handled.`);
  printResult(session, found, lines.length + found.unavailable.length > 0 ? lines : ['No lost events.']);
  expectAllRead(found);
};

const resend = async (session: Session, body: ResendLostBody): Promise<void> => {
  const { totals } = await readList(session, { ...body, limit: 1 });
  for (const consumer of new Set(totals.filter(({ ordered }) => ordered).map((each) => each.consumer)))
    warn(
      session,
      `${consumer} is an ordered consumer, but events that are resent to it will arrive after newer ones that it has already handled.`,
    );

  const result = await session.client.call(lostEventOperations.resendLostEvents, resendLostResponse, { body });
  const progress = `To see the progress, run: ${session.programName} replays list`;
  printResult(session, result, [
    result.resent > 0 ? `Sending ${count(result.resent, 'event')} again. ${progress}` : 'No lost event is left to send.',
  ]);
  expectComplete(result.unavailable);
};

const accept = async (session: Session, { yes, ...body }: AcceptLossBody & { readonly yes?: true }): Promise<void> => {
  if (!yes) {
    const question = buildQuestion(body, await readList(session, { ...body, limit: 1 }));
    if (!(await confirm(session, question))) throw new CommandFailure('Nothing was accepted.');
  }
  const result = await session.client.call(lostEventOperations.acceptLoss, acceptLossResponse, { body });
  const lines = result.acceptedLogs.map((service) => `Accepted that the log of ${service} is behind.`);
  if (result.accepted > 0) lines.push(`Accepted the loss of ${count(result.accepted, 'event')}.`);
  printResult(session, result, lines.length > 0 ? lines : ['There was nothing to accept.']);
  expectComplete(result.unavailable);
};

const buildQuestion = ({ problem, eventId }: AcceptLossBody, found: LostEventList): string => {
  if (eventId !== undefined) return `Give up the event ${eventId}? It will never be handled.`;
  const logs = `Accept the missing events in ${count(new Set(found.logsBehind.map(({ publisher }) => publisher)).size, 'log')}?`;
  if (problem === 'log_behind') return logs;
  const events = `Give up ${count(totalOf(found), 'lost event')}? They will never be handled.`;
  return problem === 'events_lost' || found.logsBehind.length === 0 ? events : `${events} ${logs}`;
};

const expectComplete = (unavailable: readonly string[]): void => {
  if (unavailable.length > 0) throw new CommandFailure(`No answer from ${unavailable.join(', ')}. Run the command again later.`);
};
