// The flags with which `@ordermill/console`, `@ordermill/operations` and `ordermill console` open a console. run.ts checks their values.
import { Command, Option } from 'commander';
import { code, trimmed } from './input.js';

export interface ConsoleFlags {
  readonly database?: readonly string[];
  readonly broker?: string;
  readonly namespace?: string | undefined;
  readonly port: string;
  readonly readOnly?: true;
}

export const consoleDescription =
  'Open the operations console for services that use @ordermill/eventing. It needs --database and --broker. ' +
  'It listens on this machine only and needs no sign-in, so all users of this machine can use it.';

const brokerHelp =
  'RabbitMQ, such as amqp://localhost; commas separate the nodes of a cluster; amqps:// takes the parameters cacertfile, certfile and keyfile; ' +
  'pass "postgres" or "none" for services without RabbitMQ';

export const addConsoleFlags = (command: Command, { needsServers }: { readonly needsServers: boolean }): Command =>
  command
    .addOption(
      new Option('--database <name=url...>', 'PostgreSQL database of a service; repeat it for each service').makeOptionMandatory(
        needsServers,
      ),
    )
    .addOption(new Option('--broker <url>', brokerHelp).makeOptionMandatory(needsServers))
    .option('--port <n>', 'port on this machine', trimmed, '8080')
    .option('--read-only', 'reject all changes');

/** For a program that takes only these flags. After `--help` or an unknown flag, it prints the help or the error, and ends the process. */
export const readConsoleFlags = (name: string, args: readonly string[], furtherHelp: () => string): ConsoleFlags => {
  const program = addConsoleFlags(new Command(name), { needsServers: false })
    .description(consoleDescription)
    .option('--namespace <name>', 'namespace of the services (default: ordermill)', code)
    .addHelpText('after', () => `\n${furtherHelp()}`)
    .showHelpAfterError();
  return program.parse(args, { from: 'user' }).opts();
};
