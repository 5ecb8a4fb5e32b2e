import { controlOperations, scheduleList, type ScheduleResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { z } from 'zod';
import { toErrorLine } from '../../error-line.js';
import type { Session } from '../client.js';
import { code, trimmed } from '../input.js';
import { printList, printResult, tableOf, timeText } from '../terminal.js';

export const addScheduleCommands = (program: Command, connect: () => Session): void => {
  const schedules = program.command('schedules').description('List cron schedules, or run one now.');

  schedules
    .command('list', { isDefault: true })
    .description('List schedules with their last and next run. A schedule is dormant if no running instance declares it.')
    .option('--service <name>', 'only this service', code)
    .action((query: { readonly service?: string }) => listSchedules(connect(), query));

  schedules
    .command('run')
    .argument('<consumer>', 'consumer from the list', code)
    .argument('<name>', 'name of the schedule', trimmed)
    .description('Run a schedule now, in addition to its planned runs.')
    .action(async (consumer: string, name: string) => {
      const session = connect();
      await session.client.call(controlOperations.runSchedule, z.unknown(), { body: { consumer, name } });
      printResult(session, { consumer, name, status: 'due' }, [`A run of ${name} is due now.`]);
    });
};

const listSchedules = async (session: Session, query: { readonly service?: string }): Promise<void> => {
  const list = await session.client.call(controlOperations.listSchedules, scheduleList, { query });
  const rows = list.data.map(({ consumer, name, pattern, timeZone, lastRunAt, nextRunAt, dormant, running, paused, error }) => [
    consumer,
    name,
    pattern,
    timeZone,
    lastRunAt && timeText(lastRunAt),
    nextRunAt === null || dormant ? null : timeText(nextRunAt),
    stateOf({ dormant, running, paused }),
    error && toErrorLine(error),
  ]);
  printList(
    session,
    list,
    'schedules',
    tableOf(['CONSUMER', 'NAME', 'PATTERN', 'ZONE', 'LAST RUN', 'NEXT RUN', 'STATE', 'ERROR'], rows),
  );
};

const stateOf = ({ dormant, running, paused }: Pick<ScheduleResponse, 'dormant' | 'running' | 'paused'>): string => {
  if (dormant) return 'dormant';
  if (running) return 'running';
  return paused ? 'paused' : 'waiting';
};
