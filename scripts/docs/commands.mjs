// @ts-check
import { createProgram } from '../../packages/cli/dist/src/program.js';
import { code, codeBlock, withBlocks } from './markdown.mjs';
import { readConstant } from './source.mjs';

/** @typedef {ReturnType<typeof createProgram>} Command */

/** @type {(page: string) => string} */
export const updateCommands = (page) => {
  const { stdin, stdout, stderr } = process;
  const interrupted = new AbortController().signal;
  const program = createProgram({ env: {}, stdin, stdout, stderr, interrupted, pause: () => Promise.resolve() });
  return withBlocks(page, {
    ordermill: [parametersOf(program), ...program.commands.flatMap((command) => sectionsOf(command, []))].join('\n\n'),
    eventing: codeBlock('text', String(readConstant('eventing/src/cli.ts', 'help'))),
  });
};

/** The descriptions of the other groups of commands only repeat those of their subcommands. */
const describedGroups = new Set(['events', 'projections', 'topology']);

/** @type {(command: Command, parents: string[]) => string[]} */
const sectionsOf = (command, parents) => {
  const names = [...parents, command.name()];
  const args = command.registeredArguments.map((argument) => {
    const name = argument.name() + (argument.variadic ? '...' : '');
    return argument.required ? `<${name}>` : `[${name}]`;
  });
  return [
    `${'#'.repeat(2 + names.length)} ${code([...names, ...args].join(' '))}`,
    command.commands.length === 0 || describedGroups.has(command.name()) ? command.description() : '',
    parametersOf(command),
    ...command.commands.flatMap((child) => sectionsOf(child, names)),
  ];
};

/** From this number on, parameters that an earlier command of the group has are named instead of described again. */
const manyShared = 5;

/** @type {(command: Command) => string} */
const parametersOf = (command) => {
  const first = command.parent?.commands[0] ?? command;
  const described = new Set(first === command ? [] : rowsOf(first).map(String));
  const rows = rowsOf(command);
  const shared = rows.filter((row) => described.has(String(row)));
  if (shared.length < manyShared) return listOf(rows);
  const names = shared.map(([flags = '']) => flags.replace(/ <.*>/, '')).join(', ');
  return `As ${code(first.name())}, it takes ${names}.\n\n${listOf(rows.filter((row) => !shared.includes(row)))}`;
};

/** Many commands have parameters with these meanings, so the page's introduction explains them once. */
const commonOption = /^(only this service|do not ask( for confirmation)?|maximum number of \w+( letters)? \(default: 50\))$/;
const listedArgument = /^\w+ from the list$/;

/** @type {(rows: string[][]) => string} */
const listOf = (rows) => {
  const lines = [];
  const common = [];
  for (const [parameter = '', meaning = ''] of rows) {
    if (commonOption.test(meaning)) common.push(parameter.replace(/ <.*>/, ''));
    else if (!listedArgument.test(meaning)) lines.push(`- ${parameter}: ${meaning}`);
  }
  if (common.length > 0) lines.push(`- ${common.join(', ')}`);
  return lines.join('\n');
};

/** @type {(command: Command) => string[][]} */
const rowsOf = (command) => {
  const help = command.createHelp();
  return [
    ...help.visibleArguments(command).map((argument) => [code(argument.name()), help.argumentDescription(argument)]),
    ...command.options
      .filter(({ hidden }) => !hidden)
      .map((option) => [code(option.flags), help.optionDescription(option) + (option.mandatory ? ' (required)' : '')]),
  ];
};
