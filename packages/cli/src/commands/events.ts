import {
  ApiFailure,
  code,
  CommandFailure,
  count,
  follow,
  forceWarning,
  numberText,
  printResult,
  type Session,
  tableOf,
  trimmed,
  warn,
  wholeNumber,
} from '@ordermill/console/cli';
import { eventPage, type ReplayResponse, replayResponse } from '@ordermill/contracts';
import { type ArchivedEvent, eventOperations } from '@ordermill/contracts/internal';
import { type Command, InvalidArgumentError } from 'commander';

interface ListOptions {
  readonly subject?: string;
  readonly type?: string;
  readonly after: number;
  readonly limit: number;
  readonly follow?: true;
}

interface ReplayOptions {
  readonly type?: string[];
  readonly subject?: string;
  readonly from?: number;
  readonly to?: number;
  readonly force?: true;
  readonly follow?: true;
}

export const addEventCommands = (program: Command, connect: () => Session): void => {
  const events = program
    .command('events')
    .description('Read the archive of all published events, and replay events to a service.');

  events
    .command('list')
    .description('List events, oldest first. With --json, one event per line.')
    .option('--subject <id>', 'only events about this subject, such as the id of an order', trimmed)
    .option('--type <type>', 'only events of this type, such as order.created', code)
    .option('--after <position>', 'only events after this position', position, 0)
    .option('--limit <n>', 'maximum number of events; ignored with --follow', wholeNumber, 50)
    .option('--follow', 'wait for new events until you press Ctrl-C')
    .action((options: ListOptions) => list(connect(), options));

  events
    .command('replay')
    .argument('<service>', 'the service that receives the events', code)
    .summary('Send archived events to one service again.')
    .description(
      'Send archived events to one service again. The service ignores events that it has handled. The replay continues after this ' +
        'command ends: stop it with cancel-replay.',
    )
    .option('--type <type>', 'only events of this type; repeat it for more types (default: all that the service handles)', append)
    .option('--subject <id>', 'only events about this subject, such as the id of an order', trimmed)
    .option('--from <position>', 'first position (default: the oldest event)', position)
    .option('--to <position>', 'last position (default: the newest event)', position)
    .option('--force', 'also replay events that the inbox has forgotten, which may take effect twice, and discarded events')
    .option('--follow', 'show the progress until the replay ends')
    .action((service: string, options: ReplayOptions) => replay(connect(), service, options));

  events
    .command('cancel-replay')
    .argument('<id>', 'id that replay printed', code)
    .description('Stop a replay. The service still handles events that were already sent.')
    .action((id: string) => cancelReplay(connect(), id));
};

const position = (value: string): number => {
  if (!/^\d{1,15}$/.test(value.trim())) throw new InvalidArgumentError('It must be a position: a whole number, 0 or more.');
  return Number(value);
};

const append = (value: string, previous: readonly string[] = []): readonly string[] => [...previous, code(value)];

const largestPage = 1_000;
const followMs = 500;

/** Prints page by page, because the archive can be larger than the memory. While it follows, the API may restart. */
const list = async (session: Session, { subject, type, follow: isFollowing, ...options }: ListOptions): Promise<void> => {
  const { client, json, stdout, pause } = session;
  let { after } = options;
  let left = isFollowing ? Infinity : options.limit;
  let isFirst = true;
  let isSilent = false;
  for (;;) {
    const query = { subject, type, after: String(after), limit: String(Math.min(left, largestPage)) };
    const page = await client.call(eventOperations.listEvents, eventPage, { query }).catch((error: unknown) => {
      if (!isFollowing || !(error instanceof ApiFailure) || !error.isTemporary) throw error;
      if (!isSilent) warn(session, `${error.message} Trying again.`);
      return undefined;
    });
    isSilent = page === undefined;
    if (!page) {
      await pause(followMs);
      continue;
    }
    const { data, nextAfter } = page;
    if (data.length > 0) {
      if (json) stdout.write(data.map((event) => `${JSON.stringify(event)}\n`).join(''));
      else printResult(session, data, eventTable(data).slice(isFirst ? 0 : 1));
      isFirst = false;
    }
    after = data.at(-1)?.position ?? after;
    left -= data.length;
    if (isFollowing) {
      if (nextAfter === null) await pause(followMs);
    } else if (nextAfter === null || left <= 0) {
      if (isFirst && !json) stdout.write('No events.\n');
      if (nextAfter !== null) warn(session, `There are more events: pass --after ${nextAfter}.`);
      return;
    }
  }
};

const eventTable = (events: readonly ArchivedEvent[]): readonly string[] =>
  tableOf(
    ['POSITION', 'TIME', 'TYPE', 'SUBJECT', 'SOURCE', 'ID'],
    events.map(({ position: place, time, type, subject, source, id }) => [String(place), time, type, subject, source, id]),
  );

const replay = async (session: Session, service: string, options: ReplayOptions): Promise<void> => {
  const { client, interrupted } = session;
  const { type: types, subject, from, to, force } = options;
  const body = { service, types, subject, from, to, force };
  if (force) warn(session, forceWarning);
  const started = await client.call(eventOperations.startReplay, replayResponse, { body });
  const { id } = started;
  if (!options.follow)
    return printResult(session, started, [`Replay ${id} sends ${count(started.total, 'event')} to ${service}.`]);

  const last = await follow(session, started, {
    load: () => client.call(eventOperations.getReplay, replayResponse, { params: { id } }),
    isOver: ({ status }) => status === 'done' || status === 'cancelled',
    progressOf: ({ sent, total, error }) => ({ label: error ?? 'sent', done: sent, total }),
  });
  printResult(session, last, [`Sent ${sentOf(last)} to ${service}.`]);
  if (interrupted.aborted) warn(session, `The replay continues. To stop it: ${session.programName} events cancel-replay ${id}`);
  else if (last.status === 'cancelled') throw new CommandFailure('The replay was cancelled.');
};

const sentOf = ({ sent, total }: ReplayResponse): string => `${numberText(sent)} of ${count(total, 'event')}`;

const cancelReplay = async (session: Session, id: string): Promise<void> => {
  const replayed = await session.client.call(eventOperations.cancelReplay, replayResponse, { params: { id } });
  printResult(session, replayed, [`Stopped the replay ${id} after ${sentOf(replayed)}.`]);
};
