import {
  type AuditEntry,
  auditPage,
  type DeadLetterConditions,
  deadLetterFilter,
  deadLetterGroups,
  deadLetterOperations,
  deadLetterPage,
  deadLetterResponse,
  type DeadLetterSummaryResponse,
  discardManyResponse,
  maxLettersAtOnce,
  redriveJob,
  type RedriveJob,
  type redriveJobBody,
  type redriveManyBody,
  type RedriveManyResponse,
  redriveManyResponse,
  systemOperations,
} from '@ordermill/contracts/library';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import { toErrorLine } from '../../error-line.js';
import { follow, type Session } from '../client.js';
import { editedEvent, messageText } from '../edited-event.js';
import { code, type ServiceListOptions, time, trimmed } from '../input.js';
import {
  CommandFailure,
  confirm,
  count,
  numberText,
  printList,
  printResult,
  ProgressBar,
  tableOf,
  timeText,
  warn,
  wholeNumber,
} from '../terminal.js';

const operations = deadLetterOperations;

export const addDeadLetterCommands = (program: Command, connect: () => Session): void => {
  const letters = program
    .command('dead-letters')
    .description('Inspect, redrive or discard dead letters: messages that a service could not handle.');

  withConditions(letters.command('list'))
    .description('List dead letters, newest first.')
    .option('--limit <n>', 'maximum number of dead letters', wholeNumber, 50)
    .action((options: ListOptions) => list(connect(), options));

  withConditions(letters.command('groups'))
    .description('Group dead letters by service, type, reason and error, largest group first.')
    .action((conditions: DeadLetterConditions) => listGroups(connect(), conditions));

  letters
    .command('show')
    .argument('<id>', 'id from the list', code)
    .description('Show a dead letter with its error, stack and event.')
    .action((id: string) => show(connect(), id));

  withConditions(letters.command('redrive'))
    .argument('[id]', 'id of one dead letter; without it, pass conditions or --all', code)
    .summary('Send dead letters back to their services.')
    .description(
      'Send dead letters back to their services, which retry them. Services ignore events that they have already handled. ' +
        'Press Ctrl-C to stop, and run the same command again to send the rest.',
    )
    .option('--all', 'all dead letters')
    .option('--dry-run', 'only count the dead letters')
    .option('--limit <n>', `only the oldest n dead letters, at most ${numberText(maxLettersAtOnce)}`, parseLimit)
    .addOption(
      new Option('--rate <n>', 'dead letters per second (default: as fast as possible)').argParser(parseRate).conflicts('limit'),
    )
    .option('--edit <file>', 'send the event in this JSON file instead of the event of the dead letter; - opens an editor')
    .option('--force', 'include dead letters older than the redrive window, whose events may then be handled twice')
    .action((id: string | undefined, options: RedriveOptions) => redrive(connect(), id, options));

  withConditions(letters.command('discard'))
    .argument('[id]', 'id of one dead letter; without it, pass conditions', code)
    .description('Delete dead letters permanently. Asks for confirmation.')
    .option('--dry-run', 'only count the dead letters')
    .option('--limit <n>', 'only the oldest n dead letters', wholeNumber)
    .option('--yes', 'do not ask for confirmation')
    .action((id: string | undefined, options: DiscardOptions) => discard(connect(), id, options));

  letters
    .command('log')
    .description('List the actions of operators, newest first.')
    .option('--service <name>', 'only actions on this service', code)
    .option('--limit <n>', 'maximum number of actions', wholeNumber, 50)
    .action((options: ServiceListOptions) => log(connect(), options));
};

const withConditions = (command: Command): Command =>
  command
    .option('--service <name>', 'only dead letters of this service', code)
    .option('--consumer <name>', 'only dead letters of this consumer: SERVICE.NAME, or SERVICE for the default one', code)
    .option('--type <type>', 'only events of this type, such as order.created', code)
    .option('--subject <id>', 'only events about this subject, such as the id of an order', trimmed)
    .addOption(
      new Option('--reason <reason>', 'only dead letters with this reason').choices(
        deadLetterFilter.shape.reason.unwrap().options,
      ),
    )
    .option('--error <text>', 'only dead letters with this text in the error, ignoring case')
    .option('--text <text>', 'only dead letters with this text in the message, ignoring case')
    .option('--failed-before <time>', 'only dead letters that failed before this time or age, such as 12h', time)
    .option('--failed-after <time>', 'only dead letters that failed since this time or age, such as 90m', time);

const parseLimit = (value: string): number => {
  const limit = wholeNumber(value);
  if (limit > maxLettersAtOnce)
    throw new InvalidArgumentError(`It must be at most ${maxLettersAtOnce}. To select more, omit this option.`);
  return limit;
};

const parseRate = (value: string): number => {
  const number = Number(value);
  if (!(number >= 0.1 && number <= 10_000)) throw new InvalidArgumentError('It must be a number from 0.1 to 10000.');
  return number;
};

interface ListOptions extends DeadLetterConditions {
  readonly limit: number;
}

const list = async (session: Session, { limit, ...conditions }: ListOptions): Promise<void> => {
  const page = await session.client.list(operations.listDeadLetters, deadLetterPage, conditions, limit);
  printList(session, page, 'dead letters', letterTable(page.data));
};

export const letterTable = (letters: readonly DeadLetterSummaryResponse[]): readonly string[] =>
  tableOf(
    ['ID', 'FAILED AT', 'TYPE', 'REASON', 'TRIES', 'ERROR'],
    letters.map(({ id, failedAt, type, reason, tries, error, errorWithCause }) => [
      id,
      timeText(failedAt),
      type,
      reason,
      tries,
      toErrorLine(errorWithCause ?? error),
    ]),
  );

const listGroups = async (session: Session, conditions: DeadLetterConditions): Promise<void> => {
  const groups = await session.client.call(operations.groupDeadLetters, deadLetterGroups, { query: conditions });
  const rows = groups.data.map((group) => [
    group.count,
    group.service,
    group.type,
    group.reason,
    timeText(group.firstFailedAt),
    timeText(group.lastFailedAt),
    toErrorLine(group.errorWithCause ?? group.error),
  ]);
  const head = ['LETTERS', 'SERVICE', 'TYPE', 'REASON', 'FIRST FAILED', 'LAST FAILED', 'ERROR'];
  printList(session, groups, 'dead letters', tableOf(head, rows));
};

const show = async (session: Session, id: string): Promise<void> => {
  const letter = await session.client.call(operations.getDeadLetter, deadLetterResponse, { params: { id } });
  const { event: _event, body: _body, bodyEncoding, stack, error, errorWithCause: _cause, headers = {}, ...fields } = letter;
  printResult(session, letter, [
    ...Object.entries(fields).map(([name, value]) => `${`${name}:`.padEnd(15)}${value ?? '-'}`),
    ...Object.entries(headers).map(([name, value]) => `${'header:'.padEnd(15)}${name} = ${JSON.stringify(value)}`),
    '',
    stack || error,
    '',
    `${messageText(letter)}${bodyEncoding === 'base64' ? '  (Base64)' : ''}`,
  ]);
};

interface RedriveOptions extends DeadLetterConditions {
  readonly all?: true;
  readonly dryRun?: true;
  readonly limit?: number;
  readonly rate?: number;
  readonly edit?: string;
  readonly force?: true;
}

const redrive = async (session: Session, id: string | undefined, options: RedriveOptions): Promise<void> => {
  const { edit, force, dryRun, limit, rate: ratePerSecond, ...selection } = options;
  const isSelected = Object.keys(selection).length > 0;
  if (id !== undefined) {
    if (isSelected || dryRun || limit || ratePerSecond)
      throw new CommandFailure('Pass either the id of one dead letter, or conditions.');
    return redriveOne(session, id, options);
  }
  if (edit !== undefined) throw new CommandFailure('--edit needs the id of one dead letter.');
  if (!isSelected) throw new CommandFailure('Choose the dead letters: pass an id, a condition such as --type, or --all.');
  if (dryRun || limit !== undefined) return redriveSome(session, { ...selection, force, limit, dryRun });
  return redriveAll(session, { ...selection, force, ratePerSecond });
};

const redriveOne = async (
  session: Session,
  id: string,
  { edit, force }: Pick<RedriveOptions, 'edit' | 'force'>,
): Promise<void> => {
  const body = edit === undefined ? undefined : await editedEvent(session, id, edit);
  const sent = await session.client.call(operations.redriveDeadLetter, z.unknown(), { params: { id }, body: { body, force } });
  printResult(session, sent, [`Sent ${id}${body ? ' with the edited event' : ''}.`]);
};

/** Sends letters with one request, or counts them. */
const redriveSome = async (session: Session, body: z.input<typeof redriveManyBody>): Promise<void> => {
  const outcome = await session.client.call(operations.redriveDeadLetters, redriveManyResponse, { body });
  const { matched, redriven, tooOld } = outcome;
  warnTooOld(session, tooOld);
  const verb = body.dryRun ? 'Would send' : 'Sent';
  const letters = body.dryRun ? Math.min(matched, body.limit ?? matched) : redriven;
  printResult(session, outcome, [`${verb} ${numberText(letters)} of ${count(matched, 'dead letter')}.`]);
  expectAll(outcome);
};

// After a job has ended, the command polls for three more seconds, to count the events that fail again at once. The API counts them every two
// seconds. Events that fail after minutes of retries are too late to wait for.
const maxPollsAfterEnd = 15;

/** Starts a job, follows it, and stops it when the command is interrupted. */
const redriveAll = async (session: Session, body: z.input<typeof redriveJobBody>): Promise<void> => {
  const { client, interrupted } = session;
  const started = await client.call(operations.startRedrive, redriveJob, { body });
  const params = { id: started.id };
  warnTooOld(session, started.tooOld);
  let pollsAfterEnd = 0;
  const countPollAndDecide = ({ status, sent, failedAgain }: RedriveJob): boolean => {
    if (status === 'running') return false;
    if (failedAgain >= sent) return true;
    pollsAfterEnd += 1;
    return pollsAfterEnd > maxPollsAfterEnd;
  };
  let job = await follow(session, started, {
    load: () => client.call(operations.getRedrive, redriveJob, { params }),
    isOver: countPollAndDecide,
    progressOf: ({ sent, total, failedAgain, error }) => ({
      label: error ?? `sent, ${numberText(failedAgain)} failed again`,
      done: sent,
      total,
    }),
    warningOf: ({ status, error }) => (status === 'running' && error !== null ? `The redrive is waiting: ${error}` : undefined),
  });
  if (interrupted.aborted) job = await client.call(operations.stopRedrive, redriveJob, { params });
  const mayFailLater = job.status === 'done' && job.failedAgain < job.sent;
  printResult(session, job, [
    summaryOf(job),
    ...(mayFailLater ? ['Retries can take minutes: list the dead letters again later.'] : []),
  ]);
  if (job.status === 'failed') throw new CommandFailure(`The redrive failed: ${job.error ?? 'unknown error'}`);
};

const summaryOf = ({ status, sent, total, failedAgain }: RedriveJob): string => {
  const counts = `${numberText(sent)} of ${count(total, 'dead letter')}, ${numberText(failedAgain)} failed again`;
  return status === 'stopped' ? `Stopped: sent ${counts}. The same command sends the rest.` : `Sent ${counts}.`;
};

const warnTooOld = (session: Session, letters: number): void => {
  if (letters > 0)
    warn(session, `Left out ${count(letters, 'dead letter')} older than the redrive window: pass --force to send them too.`);
};

/** Fails when an action left out the letters of some services. */
const expectAll = ({ unavailable, refused }: Pick<RedriveManyResponse, 'unavailable' | 'refused'>): void => {
  const reasons = [
    ...unavailable.map((service) => `no answer from ${service}`),
    ...refused.map(({ service, detail }) => `${service}: ${detail}`),
  ];
  if (reasons.length > 0) throw new CommandFailure(`Some services were left out: ${reasons.join('; ')}`);
};

interface DiscardOptions extends DeadLetterConditions {
  readonly dryRun?: true;
  readonly limit?: number;
  readonly yes?: true;
}

const discard = async (session: Session, id: string | undefined, options: DiscardOptions): Promise<void> => {
  const { dryRun, limit, yes, ...conditions } = options;
  const isSelected = Object.keys(conditions).length > 0;
  const mayDiscard = async (letters: string): Promise<boolean> =>
    yes === true || (await confirm(session, `Discard ${letters}? This cannot be undone.`));
  if (id !== undefined) {
    if (isSelected || dryRun || limit) throw new CommandFailure('Pass either the id of one dead letter, or conditions.');
    if (!(await mayDiscard(id))) return;
    await session.client.call(operations.discardDeadLetter, z.unknown(), { params: { id } });
    return printResult(session, { id, status: 'discarded' }, [`Discarded ${id}.`]);
  }
  if (!isSelected) throw new CommandFailure('Choose the dead letters: pass an id, or a condition such as --type.');

  // The time is fixed now, so that dead letters which arrive after the question are not discarded.
  const { failedBefore = new Date().toISOString() } = conditions;
  const post = (body: { readonly limit?: number; readonly dryRun?: true }) =>
    session.client.call(operations.discardDeadLetters, discardManyResponse, { body: { ...conditions, failedBefore, ...body } });
  const found = await post({ dryRun: true });
  const total = Math.min(found.matched, limit ?? Infinity);
  const ofAll = `${numberText(total)} of ${count(found.matched, 'dead letter')}`;
  if (dryRun) {
    printResult(session, found, [`Would discard ${ofAll}.`]);
    return expectAll(found);
  }
  if (total > 0 && !(await mayDiscard(ofAll))) return;

  const bar = new ProgressBar(session.stderr);
  let outcome = found;
  let discarded = 0;
  while (discarded < total && !session.interrupted.aborted) {
    bar.show({ label: 'discarded', done: discarded, total });
    outcome = await post({ limit: Math.min(total - discarded, maxLettersAtOnce) }).finally(() => bar.clear());
    discarded += outcome.discarded;
    if (outcome.discarded === 0) break;
  }
  printResult(session, { ...outcome, matched: found.matched, discarded }, [
    `Discarded ${numberText(discarded)} of ${count(total, 'dead letter')}.`,
  ]);
  expectAll(outcome);
};

const log = async (session: Session, { service, limit }: ServiceListOptions): Promise<void> => {
  const page = await session.client.list(systemOperations.listAudit, auditPage, { service }, limit);
  printList(session, page, 'actions', actionTable(page.data));
};

export const actionTable = (actions: readonly AuditEntry[]): readonly string[] =>
  tableOf(
    ['TIME', 'OPERATOR', 'ACTION', 'ABOUT', 'TYPE', 'EVENT'],
    actions.map(({ at, actor, action, letterId, target, eventType, eventId }) => [
      timeText(at),
      actor,
      action,
      target ?? (letterId || null),
      eventType,
      eventId,
    ]),
  );
