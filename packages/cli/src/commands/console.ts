import type { ConnectionOptions } from '@ordermill/console/cli';
import type { Command } from 'commander';

interface ConsoleOptions {
  readonly database: readonly string[];
  readonly broker: string;
  readonly port: string;
  readonly readOnly?: true;
}

export const addConsoleCommand = (program: Command): void => {
  program
    .command('console')
    .summary('Open the operations console for your own services.')
    .description(
      'Open the operations console for services that use @ordermill/eventing. It listens on this machine only and needs no sign-in.',
    )
    .requiredOption('--database <name=url...>', 'PostgreSQL database of a service; repeat it for each service')
    .requiredOption(
      '--broker <url>',
      'RabbitMQ, such as amqp://localhost; commas separate the nodes of a cluster; pass "postgres" or "none" for services without RabbitMQ',
    )
    .option('--port <n>', 'port on this machine', '8080')
    .option('--read-only', 'reject all changes')
    .action(async ({ database, broker, port, readOnly }: ConsoleOptions) => {
      const { namespace = 'ordermill' } = program.opts<ConnectionOptions>();
      // Loaded late, so that other commands start fast.
      const { runConsole } = await import('@ordermill/operations');
      const options = [`--broker=${broker}`, `--port=${port}`, `--namespace=${namespace}`, ...(readOnly ? ['--read-only'] : [])];
      await runConsole([...database.map((each) => `--database=${each}`), ...options]);
    });
};
