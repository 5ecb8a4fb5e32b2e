import { addConsoleFlags, consoleDescription } from '@ordermill/console/cli';
import type { Command } from 'commander';

export const addConsoleCommand = (program: Command): void => {
  const command = addConsoleFlags(program.command('console'), { needsServers: true });
  command
    .summary('Open the operations console for your own services.')
    .description(consoleDescription)
    .action(async () => {
      // Loaded late, so that other commands start fast.
      const { openShopConsole } = await import('@ordermill/operations/internal');
      await openShopConsole(command.optsWithGlobals());
    });
};
