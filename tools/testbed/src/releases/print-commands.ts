// Loaded with `node --import` before the command line, which then prints its commands and runs none.
import { Command } from 'commander';

const linesOf = (command: Command, parents: readonly Command[]): readonly string[] => {
  const chain = [...parents, command];
  const name = chain.map((each) => each.name()).join(' ');
  const options = chain.flatMap((each) => each.options);
  const mandatory = options.filter((option) => option.mandatory).map(({ long }) => ` ${long}`);
  const { registeredArguments: all } = command;
  const fewest = all.filter(({ required }) => required).length;
  const calls = Array.from({ length: all.length - fewest + 1 }, (_, more) => ' ARGUMENT'.repeat(fewest + more));
  const flags = options.flatMap(({ short, long, required, argChoices = ['VALUE'] }) =>
    [short ?? [], long ?? []].flat().flatMap((flag) => (required ? argChoices.map((value) => `${flag} ${value}`) : flag)),
  );
  return [
    ...calls.map((call) => name + call + mandatory.join('')),
    ...flags.map((flag) => `${name} ${flag}`),
    ...command.commands.flatMap((child) => linesOf(child, chain)),
  ];
};

Command.prototype.parseAsync = function (this: Command): Promise<Command> {
  process.stdout.write(linesOf(this, []).join('\n'));
  return Promise.resolve(this);
};
