import {
  type Outage,
  statusOperations,
  type StatusProblem,
  type StatusResponse,
  statusResponse,
} from '@ordermill/contracts/library';
import { type Command, CommanderError } from 'commander';
import { ApiFailure, type Session } from '../client.js';
import { CommandFailure, printResult, tableOf } from '../terminal.js';

interface StatusOptions {
  readonly watch?: true;
}

export const addStatusCommand = (program: Command, connect: () => Session): void => {
  program
    .command('status')
    .summary('Check the system for problems.')
    .description(
      'Check the system for problems: the links to services, databases and RabbitMQ, unpublished events, queues, retries, dead letters, lost events, held subjects and timers of each service, ' +
        'stopped refunds and disputes. ' +
        'Exits with 1 when something needs an operator.',
    )
    .option('--watch', 'refresh every 2 seconds until you press Ctrl-C')
    .action(({ watch }: StatusOptions) => (watch ? watchStatus(connect()) : showStatus(connect())));
};

const showStatus = async (session: Session): Promise<void> => {
  const status = await readStatus(session);
  printStatus(session, status);
  if (status.problems.some(isError)) throw new CommanderError(1, 'ordermill.status', 'The system needs an operator.');
};

const refreshMs = 2_000;
const clearScreen = '\u001B[2J\u001B[H';

const watchStatus = async (session: Session): Promise<void> => {
  const { stdout, pause } = session;
  for (;;) {
    const status = await readStatus(session).catch((error: unknown): StatusResponse => {
      if (!(error instanceof ApiFailure && error.isTemporary)) throw error;
      return { services: [], problems: [{ code: 'request_failed', severity: 'error', message: error.message }], outages: [] };
    });
    if (stdout.isTTY === true) stdout.write(clearScreen);
    printStatus(session, status);
    await pause(refreshMs);
  }
};

const readStatus = ({ client }: Session): Promise<StatusResponse> =>
  client.call(statusOperations.getStatus, statusResponse).catch((error: unknown) => {
    if (!(error instanceof ApiFailure && error.status === 404)) throw error;
    throw new CommandFailure(
      `${error.message} Check the address. If the server runs an earlier release, use the commands of that release.`,
    );
  });

const isError = ({ severity }: StatusProblem): boolean => severity === 'error';

const head = ['SERVICE', 'UNPUBLISHED', 'OLDEST', 'QUEUED', 'RETRYING', 'DEAD LETTERS', 'FAILING TIMERS'];

/** The JSON has every problem, while the text names an outage instead of the problems that it explains. */
const printStatus = (session: Session, { services, problems, outages }: StatusResponse): void => {
  const describe = (problem: StatusProblem): string => withService(problem) + adviseOn(problem, session.programName);
  const errors = problems.filter(isError);
  const warnings = problems.filter((problem) => !isError(problem));
  const json = {
    ok: errors.length === 0,
    services: services.map(({ state: _state, timers: _timers, incomplete: _incomplete, ...numbers }) => numbers),
    problems: errors.map(describe),
    ...(warnings.length > 0 && { warnings: warnings.map(describe) }),
  };
  const rows = services.map((each) => [
    each.service,
    each.unpublished,
    each.lagSeconds === null ? null : `${Math.round(each.lagSeconds)} s`,
    each.queued,
    each.retrying,
    each.deadLetters,
    each.failingTimers,
  ]);
  printResult(session, json, [
    ...(rows.length > 0 ? [...tableOf(head, rows), ''] : []),
    ...(errors.length === 0 ? ['No problems.'] : outages.flatMap(describeOutage)),
    ...problems.filter(({ inOutage }) => !inOutage).map((problem) => (isError(problem) ? '' : 'Warning: ') + describe(problem)),
  ]);
};

const withService = ({ service, message }: StatusProblem | Outage): string => (service ? `${service}: ${message}` : message);

const describeOutage = (outage: Outage): readonly string[] => {
  const { server, affected } = outage;
  if (affected.length === 0) return [withService(outage)];
  const advice = `Check ${server} and the connections to it. Waiting work then continues by itself.`;
  return [withService(outage), `  This affects ${affected.join(', ')}. ${advice}`];
};

/** The API names no command, because it does not know which program will show its problems. */
const adviseOn = ({ service, code, role }: StatusProblem, program: string): string => {
  if (code === 'dead_letters') return ` See: ${program} dead-letters groups --service ${service}`;
  if (code === 'timers_failing') return ` See: ${program} timers --failing --service ${service}`;
  if (code === 'subjects_held') return ` See: ${program} consumers held`;
  if (role === 'dead letters') return ` For the reason, run: ${program} dead-letters list --consumer ${service}`;
  if (code === 'handlers_failing') return ` To list them, run: ${program} retries list --consumer ${service}`;
  if (code === 'events_lost') return ` To send them again, run: ${program} lost-events resend --consumer ${service}`;
  if (code === 'log_behind')
    return ` If the data is gone for good, run: ${program} lost-events accept --publisher ${service} --problem log_behind`;
  return '';
};
