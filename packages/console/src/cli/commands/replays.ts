import { type ConsumerReplay, consumerReplay, consumerReplayList, consumerReplayOperations } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { follow, type Session } from '../client.js';
import { code, time, trimmed } from '../input.js';
import { CommandFailure, count, numberText, printList, printResult, tableOf, timeText, warn } from '../terminal.js';

interface RepublishOptions {
  readonly service: string;
  readonly to: string;
  readonly type: string[];
  readonly since: string;
  readonly force?: true;
  readonly follow?: true;
}

export const addReplayCommands = (program: Command, connect: () => Session): void => {
  program
    .command('republish')
    .summary('Replay stored events of a service to one consumer.')
    .description(
      'Replay stored events of a service to one consumer. The consumer skips events that it has already handled. The replay continues after this command ends.',
    )
    .requiredOption('--service <name>', 'the service that published the events', code)
    .requiredOption('--to <consumer>', 'SERVICE or SERVICE.NAME', code)
    .requiredOption('--type <type>', 'a type, or a pattern such as product.*; can be repeated', append)
    .requiredOption('--since <time>', 'time of the first event, or an age such as 12h or 7d', time)
    .option('--force', 'also replay events that the inbox has forgotten, which may take effect twice, and discarded events')
    .option('--follow', 'show the progress until the replay ends')
    .action((options: RepublishOptions) => republish(connect(), options));

  const replays = program.command('replays').description('List or stop replays to one consumer.');

  replays
    .command('list', { isDefault: true })
    .description('List the last replays of each service, with their progress.')
    .option('--service <name>', 'only this service', code)
    .action((query: { readonly service?: string }) => list(connect(), query));

  replays
    .command('stop')
    .argument('<id>', 'id from the list', code)
    .description('Stop a replay. The consumer still handles events that were already sent.')
    .action(async (id: string) => {
      const session = connect();
      const replay = await session.client.call(consumerReplayOperations.cancelConsumerReplay, consumerReplay, { params: { id } });
      printResult(session, replay, [`The replay ${id} is ${replay.status}, after ${sentOf(replay)}.`]);
    });
};

export const forceWarning =
  'With --force, old events may take effect twice, and events whose dead letters were discarded are handled too.';

const append = (value: string, previous: readonly string[] = []): readonly string[] => [...previous, trimmed(value)];

const sentOf = ({ sent, total }: ConsumerReplay): string => `${numberText(sent)} of ${count(total, 'event')}`;

const republish = async (session: Session, { type: types, follow: isFollowing, ...options }: RepublishOptions): Promise<void> => {
  const { client, interrupted } = session;
  if (options.force) warn(session, forceWarning);
  const started = await client.call(consumerReplayOperations.startConsumerReplay, consumerReplay, {
    body: { ...options, types },
  });
  const { id, service, to } = started;
  const last = isFollowing
    ? await follow(session, started, {
        load: () => client.call(consumerReplayOperations.getConsumerReplay, consumerReplay, { params: { id } }),
        isOver: ({ finishedAt }) => finishedAt !== null,
        progressOf: ({ status, sent, total, error }) => ({
          label: error ?? (status === 'waiting' ? `waiting for an instance of ${service}, or an earlier replay` : 'sent'),
          done: sent,
          total,
        }),
      })
    : started;
  const oldest = last.oldest === null ? '' : `, the oldest from ${timeText(last.oldest)}`;
  const outcome = isFollowing ? `Sent ${sentOf(last)}` : `Replay ${id} sends ${count(last.total, 'event')}`;
  printResult(session, last, [`${outcome} to ${to}${oldest}.`]);
  if (last.deletedUntil !== null)
    warn(session, `Retention has deleted events of ${service} up to ${timeText(last.deletedUntil)}. They are not sent.`);
  if (interrupted.aborted) warn(session, `The replay continues. To stop it: ${session.programName} replays stop ${id}`);
  else if (last.status === 'failed') throw new CommandFailure(`The replay failed: ${last.error}`);
  else if (last.status === 'cancelled') throw new CommandFailure('The replay was cancelled.');
};

const list = async (session: Session, query: { readonly service?: string }): Promise<void> => {
  const replays = await session.client.call(consumerReplayOperations.listConsumerReplays, consumerReplayList, { query });
  const rows = replays.data.map(({ id, service, to, types, since, status, sent, total, deletedUntil, error }) => [
    id,
    service,
    to,
    types.join(', '),
    timeText(since),
    status,
    sent,
    total,
    deletedUntil && timeText(deletedUntil),
    error,
  ]);
  const head = ['ID', 'SERVICE', 'TO', 'TYPES', 'SINCE', 'STATUS', 'SENT', 'TOTAL', 'DELETED UNTIL', 'ERROR'];
  printList(session, replays, 'replays', tableOf(head, rows));
};
