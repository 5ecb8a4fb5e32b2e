import { formatLogLine, isReadByDeveloper } from '@ordermill/service-kit/internal';

/** Processes that start together on a busy machine can log the same warning many seconds apart. */
const sharedWarningMs = 60_000;

export const print = (line: string): void => void process.stdout.write(`ordermill ${line}\n`);

/** The text to show for a line that a process has written, or undefined for a warning that has just been shown. */
type LineFormat = (writer: { readonly name: string; readonly isReplica: boolean }, output: string) => string | undefined;

export const createLineFormat = (isForDeveloper = isReadByDeveloper()): LineFormat => {
  const shown = new Set<string>();
  return ({ name, isReplica }, output) => {
    // A JSON entry stays readable for programs, and names its service itself, though not its replica.
    if (!isForDeveloper) return output.startsWith('{') && !isReplica ? output : `${name} | ${output}`;
    const { line, problem } = formatLogLine(output, name);
    if (problem === undefined) return line;
    if (shown.has(problem)) return undefined;
    shown.add(problem);
    setTimeout(() => shown.delete(problem), sharedWarningMs).unref();
    return line;
  };
};
