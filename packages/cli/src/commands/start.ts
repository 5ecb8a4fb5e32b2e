import { CommandFailure } from '@ordermill/console/cli';
import type { Command } from 'commander';

/** Only the help and the error. A shop handles signals itself, so main.ts or the package `ordermill` starts it before commands are parsed. */
export const addStartCommand = (program: Command): void => {
  program
    .command('start')
    .summary('Run the shop in one process, or one of its programs.')
    .description(
      'Run the shop in one process, or one of its programs on RabbitMQ. In a project of your own, this runs the code that you last built.',
    )
    .argument('[name]', 'a built-in or added service, gateway, operations or webhook')
    .option('--migrate', 'only bring the databases to the newest version')
    .option('--revert', "with a name: only undo that program's newest migration")
    .option('--demo', 'without a name, and not in a project: run a shop with sample orders')
    .option('--rabbitmq', 'without a name: run each service as a process, on a private RabbitMQ')
    .option('--without <name>', 'with --rabbitmq: leave out that service, to run it by hand')
    .action(() => {
      throw new CommandFailure(
        process.argv[2] === 'start'
          ? "There is no shop here. Run this in your shop's project, or where the package ordermill is installed."
          : 'The first argument must be "start", in lower case.',
      );
    });
};
