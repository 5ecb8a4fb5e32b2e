// @ts-check
import { parseArgs } from 'node:util';
import { fail } from './checkout.mjs';

/**
 * Parses the command's arguments. It ends the process after it has printed `usage`, for `--help` or a wrong argument.
 * @type {<Config extends import('node:util').ParseArgsConfig>(usage: string, config: Config) => ReturnType<typeof parseArgs<Config>>}
 */
export const readArguments = (usage, config) => {
  if (process.argv.includes('--help') || process.argv.includes('-h')) {
    console.log(usage);
    process.exit(0);
  }
  try {
    return parseArgs(config);
  } catch (error) {
    return fail(`${/** @type {Error} */ (error).message}\n\n${usage}`);
  }
};
