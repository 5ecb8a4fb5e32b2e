import { types } from 'node:util';
import {
  CommandFailure,
  confirm,
  type ConnectionOptions,
  count,
  printResult,
  tableOf,
  type Terminal,
} from '@ordermill/console/cli';
import type { TopologyItem } from '@ordermill/operations/internal';
import { type Command, CommanderError } from 'commander';

const changesCode = 2;

export const addTopologyCommands = (program: Command, terminal: Terminal): void => {
  const topology = program
    .command('topology')
    .description("Compare the exchange and the queues at AMQP_URL with those that the shop's services need.");

  const call = async (action: 'planTopology' | 'applyTopology', claim = false): Promise<readonly TopologyItem[]> => {
    terminal.interrupted.throwIfAborted();
    const { namespace = 'ordermill' } = program.opts<ConnectionOptions>();
    // Loaded late, so that other commands start fast.
    const operations = await import('@ordermill/operations/internal');
    try {
      if (action === 'applyTopology' && namespace === 'ordermill') {
        const { withMarkedDatabase } = await import('../shop-databases.js');
        await operations.checkVirtualHost(await withMarkedDatabase(terminal.env), claim, terminal.interrupted);
      }
      return await operations[action](...operations.shopTopology(terminal.env, namespace));
    } catch (error) {
      throw types.isNativeError(error) ? new CommandFailure(error.message, { cause: error }) : error;
    }
  };
  const print = (items: readonly TopologyItem[], lines: readonly string[]): void =>
    printResult({ ...terminal, json: program.opts<ConnectionOptions>().json === true }, items, lines);

  topology
    .command('plan')
    .description('Show what is missing or differs. Changes nothing. Exits with 2 when there is something to do.')
    .action(async () => {
      const items = await call('planTopology');
      print(items, planLines(items));
      if (items.some(({ state }) => state !== 'ok'))
        throw new CommanderError(changesCode, 'ordermill.changes', 'There is something to do.');
    });

  topology
    .command('apply')
    .description('Create what is missing, and set the bindings. For a queue that differs, prints the steps and exits with 1.')
    .option('--yes', 'do not ask for confirmation')
    .option('--claim', 'mark the virtual host for this shop, even if it already has queues')
    .action(async ({ yes, claim }: { readonly yes?: true; readonly claim?: true }) => {
      // Also with --yes, because this fails at once if the broker is down, while the check of the virtual host would wait.
      const plan = await call('planTopology');
      if (!yes) {
        terminal.stderr.write(`${planLines(plan).join('\n')}\n`);
        if (!(await confirm(terminal, 'Continue?'))) return;
      }
      const items = await call('applyTopology', claim);
      const created = items.filter(({ state }) => state === 'create').map(({ name }) => `${name}: created`);
      const left = items.filter(({ state }) => state === 'differs').length;
      print(items, [...created, ...(left > 0 ? differenceLines(items) : ['The broker has what the code needs.'])]);
      if (left > 0)
        throw new CommandFailure(`Did not change ${count(left, 'queue')} with different arguments. Follow the steps above.`);
    });
};

const planLines = (items: readonly TopologyItem[]): readonly string[] => {
  const rows = items.map(({ kind, name, state, messages, consumers }) => [
    kind === 'exchange' ? `${name} (exchange)` : name,
    state,
    messages ?? '',
    consumers ?? '',
  ]);
  const changes = items.filter(({ state }) => state !== 'ok').length;
  return [
    ...tableOf(['NAME', 'STATE', 'MESSAGES', 'CONSUMERS'], rows),
    ...differenceLines(items),
    '',
    `${changes === 0 ? 'Nothing to do.' : `${changes} to do: ordermill topology apply creates what is missing.`} Bindings cannot be listed: apply always sets them.`,
  ];
};

const valueText = (value: string | number | boolean | undefined): string => (value === '' ? '""' : String(value ?? 'not set'));

const differenceLines = (items: readonly TopologyItem[]): readonly string[] => {
  const different = items.filter(({ state }) => state === 'differs');
  const queues = different.filter(({ kind }) => kind === 'queue').map(({ name }) => name);
  return [
    ...different.flatMap(({ kind, name, differences }) => [
      '',
      `${name} differs${kind === 'exchange' ? '. Delete it first' : ''}:`,
      ...differences.map(({ argument, current, wanted }) => `  ${argument}: ${valueText(current)} → ${valueText(wanted)}`),
    ]),
    ...(queues.length > 0 ? stepsFor(queues) : []),
  ];
};

const stepsFor = (queues: readonly string[]): readonly string[] => [
  '',
  'RabbitMQ cannot change a queue. To create it again without losing messages (docs/guides/operating/change-a-queue.md):',
  ...(queues.some((name) => name.endsWith('.dlq')) ? ['  First redrive or discard the dead letters.'] : []),
  '  1. Stop all publishing on this RabbitMQ: rabbitmqctl set_vm_memory_high_watermark 0',
  '  2. Wait until the queue and its retry queues are empty: rabbitmqctl list_queues name messages',
  '  3. Stop all instances of the service, check again that the queue is empty, and delete it:',
  ...queues.map((name) => `       rabbitmqctl delete_queue ${name}`),
  '  4. Start the service. It creates the queue.',
  '  5. Allow publishing again, with your usual value: rabbitmqctl set_vm_memory_high_watermark 0.4',
];
