import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { mainOf } from '@ordermill/testbed';

interface CommandLine {
  readonly run: (args: readonly string[], terminal: object) => Promise<number>;
}

/** Runs the command line in this process, because the tests call it hundreds of times. `output` has both streams. */
export const runCommand = async (url: string, token: string, args: readonly string[]) => {
  const { run } = (await import(new URL('program.js', pathToFileURL(mainOf('cli'))).href)) as CommandLine;
  const written = { stdout: '', stderr: '', output: '' };
  const collect = (stream: 'stdout' | 'stderr') => ({
    write: (text: string): void => {
      written[stream] += text;
      written.output += text;
    },
  });
  const code = await run(args, {
    env: { ORDERMILL_URL: url, ORDERMILL_TOKEN: token },
    stdin: Readable.from([]),
    stdout: collect('stdout'),
    stderr: collect('stderr'),
    interrupted: new AbortController().signal,
    pause: sleep,
  });
  return { code, ...written };
};
