import {
  code,
  CommandFailure,
  count,
  firstLine,
  follow,
  numberText,
  printList,
  printResult,
  type Session,
  tableOf,
  timeText,
  warn,
} from '@ordermill/console/cli';
import { systemOperations } from '@ordermill/contracts/internal';
import { projectionList, type ProjectionResponse, projectionResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';

interface ProjectionOptions {
  readonly service?: string;
}

interface RebuildOptions extends ProjectionOptions {
  readonly follow?: true;
}

export const addProjectionCommands = (program: Command, connect: () => Session): void => {
  const projections = program.command('projections').description('Rebuild the views of services from their logs.');

  projections
    .command('list')
    .description('List projections with their last rebuild.')
    .option('--service <name>', 'only projections of this service', code)
    .action((options: ProjectionOptions) => list(connect(), options));

  projections
    .command('rebuild')
    .argument('<name>', 'name from the list', code)
    .summary('Rebuild a projection.')
    .description(
      'Rebuild a projection. The service builds a new view beside the current one and then replaces it; reads and writes continue. ' +
        'The rebuild continues after this command ends: stop it with cancel.',
    )
    .option('--service <name>', 'service of the projection, if several have one with this name', code)
    .option('--follow', 'show the progress until the rebuild ends')
    .action((name: string, options: RebuildOptions) => rebuild(connect(), name, options));

  projections
    .command('cancel')
    .argument('<name>', 'name from the list', code)
    .description('Cancel a rebuild. The current view stays as it is.')
    .option('--service <name>', 'service of the projection, if several have one with this name', code)
    .action((name: string, options: ProjectionOptions) => cancel(connect(), name, options));
};

const list = async (session: Session, query: ProjectionOptions): Promise<void> => {
  const projections = await session.client.call(systemOperations.listProjections, projectionList, { query });
  const head = ['NAME', 'SERVICE', 'VIEW', 'LAST REBUILD', 'ENDED AT', 'EVENTS', 'TOTAL', 'PER SECOND', 'ERROR'];
  const rows = projections.data.map(({ name, service, view, rebuild: last }) => [
    name,
    service,
    view,
    last?.status ?? null,
    last?.finishedAt ? timeText(last.finishedAt) : null,
    last?.eventsRead ?? null,
    last?.eventsTotal ?? null,
    last?.eventsPerSecond ?? null,
    firstLine(last?.error ?? ''),
  ]);
  printList(session, projections, 'projections', tableOf(head, rows));
};

type Rebuild = NonNullable<ProjectionResponse['rebuild']>;

const rebuild = async (session: Session, name: string, options: RebuildOptions): Promise<void> => {
  const { client, interrupted } = session;
  const input = { params: { name }, query: { service: options.service }, body: {} };
  const requested = await client.call(systemOperations.rebuildProjection, projectionResponse, input);
  const { service, rebuild: first } = requested;
  if (!options.follow || !first) return printResult(session, requested, [`The ${service} service is rebuilding ${name}.`]);

  const last = await follow(session, first, {
    load: async () => {
      const { data } = await client.call(systemOperations.listProjections, projectionList, { query: { service } });
      const current = data.find((projection) => projection.name === name)?.rebuild;
      if (current?.id !== first.id) throw new CommandFailure(`Another rebuild of ${name} has started.`);
      return current;
    },
    isOver: ({ status }) => status === 'done' || status === 'failed' || status === 'cancelled',
    progressOf: (current) => ({
      label: `${current.status}, ${speedOf(current)}`,
      done: current.eventsRead,
      total: current.eventsTotal,
    }),
  });
  const facts = `${count(last.eventsRead, 'event')} of ${count(last.streams, 'stream')}, ${speedOf(last)}`;
  printResult(session, { ...requested, rebuild: last }, [`Rebuild of ${name}: ${last.status}, ${facts}.`]);
  if (interrupted.aborted)
    warn(session, `The rebuild continues. To stop it: ${session.programName} projections cancel ${name} --service ${service}`);
  else if (last.status !== 'done') throw new CommandFailure(last.error ?? 'The rebuild was cancelled: the view is unchanged.');
};

const speedOf = ({ eventsPerSecond }: Rebuild): string => `${numberText(eventsPerSecond)} events per second`;

const cancel = async (session: Session, name: string, { service }: ProjectionOptions): Promise<void> => {
  const input = { params: { name }, query: { service } };
  const cancelled = await session.client.call(systemOperations.cancelRebuild, projectionResponse, input);
  printResult(session, cancelled, [`The ${cancelled.service} service is cancelling the rebuild of ${name}.`]);
};
