import {
  consumerList,
  consumerOperations,
  controlOperations,
  heldSubjectList,
  refusedEventList,
} from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { z } from 'zod';
import { toErrorLine } from '../../error-line.js';
import type { Session } from '../client.js';
import { code, duration, type ServiceListOptions } from '../input.js';
import { confirm, printList, printResult, tableOf, timeText, warn, wholeNumber } from '../terminal.js';

export const addConsumerCommands = (program: Command, connect: () => Session): void => {
  const consumers = program
    .command('consumers')
    .description('List, pause and resume consumers, and list the subjects that ordered consumers hold back.');

  consumers
    .command('list', { isDefault: true })
    .description(`List the consumers of each service. ${program.name()} status shows their queues.`)
    .option('--service <name>', 'only this service', code)
    .action((query: Pick<ServiceListOptions, 'service'>) => listConsumers(connect(), query));

  withLimit(consumers.command('held'))
    .description(
      'List the subjects that are held back, each with the failed event that blocks it. To free a subject, redrive or discard its dead letter.',
    )
    .action((options: ServiceListOptions) => listHeld(connect(), options));

  consumers
    .command('pause')
    .argument('<consumer>', 'SERVICE or SERVICE.NAME', code)
    .description('Pause a consumer in all instances, with its timers and schedules. Its events wait.')
    .option('--for <time>', 'resume automatically after this time, such as 30s, 90m, 12h or 3d', duration)
    .action(async (consumer: string, { for: forMs }: { readonly for?: number }) => {
      const session = connect();
      await session.client.call(controlOperations.pauseConsumer, z.unknown(), { params: { consumer }, body: { forMs } });
      const until =
        forMs === undefined
          ? `you run: ${session.programName} consumers resume ${consumer}`
          : timeText(new Date(Date.now() + forMs).toISOString());
      printResult(session, { consumer, status: 'paused' }, [`Paused ${consumer} until ${until}`]);
    });

  consumers
    .command('resume')
    .argument('<consumer>', 'SERVICE or SERVICE.NAME', code)
    .description('Resume a paused consumer.')
    .action(async (consumer: string) => {
      const session = connect();
      await session.client.call(controlOperations.resumeConsumer, z.unknown(), { params: { consumer }, body: {} });
      printResult(session, { consumer, status: 'resumed' }, [`${consumer} is no longer paused.`]);
    });

  const refused = program.command('refused').description('List or discard events that RabbitMQ refuses.');

  withLimit(refused.command('list', { isDefault: true }))
    .description('List refused events. Their services keep retrying them, and later events of the same subjects wait.')
    .action((options: ServiceListOptions) => listRefused(connect(), options));

  refused
    .command('discard')
    .argument('<service>', 'service from the list', code)
    .argument('<event>', 'id of the event', code)
    .description('Drop a refused event, so that later events of its subject can be published. Asks for confirmation.')
    .option('--yes', 'do not ask for confirmation')
    .action(async (service: string, eventId: string, { yes }: { readonly yes?: true }) => {
      const session = connect();
      if (!yes && !(await confirm(session, `Discard the event ${eventId} of ${service}? It will not be retried.`))) return;
      await session.client.call(consumerOperations.discardRefusedEvent, z.unknown(), { params: { service, eventId } });
      printResult(session, { service, eventId, status: 'discarded' }, [`Discarded ${eventId}.`]);
    });
};

const withLimit = (command: Command): Command =>
  command
    .option('--service <name>', 'only this service', code)
    .option('--limit <n>', 'maximum number of lines, at most 1000', wholeNumber, 50);

const listConsumers = async (session: Session, query: Pick<ServiceListOptions, 'service'>): Promise<void> => {
  const list = await session.client.call(consumerOperations.listConsumers, consumerList, { query });
  const rows = list.data.map(
    ({ consumer, patterns, exchange, delays, ordered, heldSubjects, heldEvents, paused, pausedUntil }) => [
      consumer,
      ordered ? 'yes' : 'no',
      heldSubjects,
      heldEvents,
      delays.length,
      [...new Set(delays)].map((ms) => `${ms / 1_000} s`).join(', ') || null,
      `${patterns.join(', ')}${exchange === null ? '' : ` on ${exchange}`}`,
      pausedUntil === undefined ? (paused ? 'yes' : 'no') : `until ${timeText(pausedUntil)}`,
    ],
  );
  printList(
    session,
    list,
    'consumers',
    tableOf(['CONSUMER', 'ORDERED', 'HELD SUBJECTS', 'HELD EVENTS', 'RETRIES', 'DELAYS', 'PATTERNS', 'PAUSED'], rows),
  );
};

const listHeld = async (session: Session, { service, limit }: ServiceListOptions): Promise<void> => {
  const list = await session.client.call(consumerOperations.listHeldSubjects, heldSubjectList, {
    query: { service, limit: String(limit) },
  });
  const rows = list.data.map(({ consumer, subject, events, type, deadLetterId, nextAttemptAt, error }) => [
    consumer,
    subject,
    events,
    type,
    deadLetterId ?? (nextAttemptAt === null ? 'retry' : `retry at ${timeText(nextAttemptAt)}`),
    toErrorLine(error),
  ]);
  if (rows.length === limit) warn(session, 'There may be more subjects: raise --limit.');
  printList(
    session,
    list,
    'held subjects',
    tableOf(['CONSUMER', 'SUBJECT', 'EVENTS', 'HELD BY', 'DEAD LETTER OR RETRY', 'ERROR'], rows),
  );
};

const listRefused = async (session: Session, { service, limit }: ServiceListOptions): Promise<void> => {
  const list = await session.client.call(consumerOperations.listRefusedEvents, refusedEventList, {
    query: { service, limit: String(limit) },
  });
  const rows = list.data.map((event) => [event.service, event.eventId, event.type, event.subject, event.waiting, event.error]);
  if (rows.length === limit) warn(session, 'There may be more events: raise --limit.');
  printList(session, list, 'refused events', tableOf(['SERVICE', 'EVENT', 'TYPE', 'SUBJECT', 'WAITING', 'ERROR'], rows));
};
