import { type Command, InvalidArgumentError } from 'commander';

/** The options `--service` and `--limit` of a command that prints a list. */
export interface ServiceListOptions {
  readonly service?: string;
  readonly limit: number;
}

// Commands are often copied from documents and chats, which add spaces and replace hyphens with dashes.

/** Reads a name or an id. */
export const code = (value: string): string => value.trim().replaceAll(/[\p{Pd}\u2212]/gu, '-');

/** Reads a subject or a user id. Their dashes and letter case have a meaning. */
export const trimmed = (value: string): string => value.trim();

/** Corrects the spelling of commands and options, so that `Dead–Letters —Limit=5` becomes `dead-letters --limit=5`. Values stay as they are. */
export const cleanArguments = (program: Command, args: readonly string[]): string[] => {
  let command = program;
  let valuesAhead = 0;
  return args.map((arg) => {
    if (valuesAhead > 0) {
      valuesAhead -= 1;
      return arg;
    }
    if (arg === '--') valuesAhead = Infinity;
    const [written = ''] = arg.split('=', 1);
    const attachedValue = arg.slice(written.length);
    const name = code(written).toLowerCase().replace(/^-+/, '--');
    const option = [...program.options, ...command.options].find(({ long }) => long === name);
    // In Commander, `required` means that the option takes a value.
    if (option?.required && attachedValue === '') valuesAhead = 1;
    const subcommand = command.commands.find((each) => each.name() === name);
    command = subcommand ?? command;
    const isKnown = option !== undefined || subcommand !== undefined || name === '--help';
    return isKnown ? name + attachedValue : arg;
  });
};

/** Lets all options with choices take them in any letter case, with spaces or dashes for underscores. */
export const relaxChoices = (command: Command): void => {
  for (const option of command.options) {
    const { argChoices, parseArg } = option;
    if (argChoices && parseArg)
      option.argParser((value, previous) =>
        parseArg(argChoices.find((choice) => lettersOf(choice) === lettersOf(value)) ?? value, previous),
      );
  }
  command.commands.forEach(relaxChoices);
};

const lettersOf = (value: string): string =>
  code(value)
    .replaceAll(/[\s_-]/g, '')
    .toLowerCase();

/** Reads `0,5`, `2.0`, `10 000` and `1,000,000`. Returns NaN for other text. Throws for `1,000`, which has two meanings. */
export const numberIn = (value: string): number => {
  const text = value.trim();
  if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(text))
    throw new InvalidArgumentError(
      `It can mean ${Number(text.replace(',', '.'))} or ${text.replace(/\D/, '')}. Write one of these.`,
    );
  if (/^[1-9]\d{0,2}([\s.,'’_])\d{3}(?:\1\d{3})*$/.test(text)) return Number(text.replaceAll(/\D/g, ''));
  return /^\d{1,15}(?:[.,]\d{1,6})?$/.test(text) ? Number(text.replace(',', '.')) : NaN;
};

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Undefined for other text than a length of time. */
const millisecondsIn = (text: string): number | undefined => {
  if (/^\d+ ?M$/.test(text)) throw new InvalidArgumentError('M can mean minutes or months. Write m for minutes, or d for days.');
  const [, amount, unit = ''] =
    /^(\d{1,6}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$/.exec(text.toLowerCase()) ?? [];
  return amount === undefined ? undefined : Number(amount) * (unitMs[unit.charAt(0)] ?? 0);
};

/** Reads a length of time such as `90m`, as milliseconds. */
export const duration = (value: string): number => {
  const ms = millisecondsIn(value.trim().replaceAll(/\s+/g, ' '));
  if (!ms || ms > 14 * 86_400_000) throw new InvalidArgumentError('It must be a time such as 30s, 90m, 12h or 3d, at most 14d.');
  return ms;
};

/** As `duration`, but of any length. */
export const age = (value: string): number => {
  const ms = millisecondsIn(value.trim().replaceAll(/\s+/g, ' '));
  if (ms === undefined) throw new InvalidArgumentError('It must be a time such as 30s, 90m, 12h or 30d.');
  return ms;
};

/** Reads a time, or an age such as `90m`, as ISO 8601. */
export const time = (value: string): string => {
  const text = code(value).replaceAll(/\s+/g, ' ');
  const ms = millisecondsIn(text);
  if (ms !== undefined) return new Date(Date.now() - ms).toISOString();
  const day = /^\d{4}-\d{2}-\d{2}/.exec(text)?.[0];
  if (day === undefined || Number.isNaN(Date.parse(text)))
    throw new InvalidArgumentError('It must be a time such as 2026-11-21T08:00:00Z, or an age such as 90m, 12h or 3d.');
  // Date reads 30 February as a day in March.
  if (new Date(day).getUTCDate() !== Number(day.slice(-2))) throw new InvalidArgumentError(`There is no day ${day}.`);
  return new Date(text).toISOString();
};
