import { writeFileSync } from 'node:fs';
import { readOptions, usage } from './options.js';
import { isFlawless, progressOn, reportOf } from './report.js';

/** Returns the exit code. */
const main = async (signal: AbortSignal): Promise<number> => {
  let options: ReturnType<typeof readOptions>;
  try {
    options = readOptions(process.argv.slice(2));
  } catch (error) {
    process.stderr.write(`ordermill: ${error instanceof Error ? error.message : String(error)}\n\n${usage}\n`);
    return 1;
  }
  const { help, json, command, library, broker, release, ...plan } = options;
  if (help) {
    process.stdout.write(`${usage}\n`);
    return 0;
  }
  const finish = (report: string, outcome: object, hasPassed: boolean): number => {
    process.stdout.write(`\n${report}\n`);
    if (json !== undefined) writeFileSync(json, `${JSON.stringify({ command, ...outcome }, undefined, 2)}\n`);
    return hasPassed ? 0 : 1;
  };
  const run = { ...plan, progress: progressOn(process.stdout), signal };
  try {
    // Each kind of run takes seconds to load, so only the chosen one is imported.
    if (library) {
      const { libraryReportOf } = await import('./library/report.js');
      const { runLibraryChaos } = await import('./library/run.js');
      const outcome = await runLibraryChaos({ ...run, broker, release });
      return finish(libraryReportOf(outcome, command), outcome, outcome.violations.length === 0);
    }
    const { runChaos } = await import('./run.js');
    const outcome = await runChaos(run);
    return finish(reportOf(outcome, command), outcome, isFlawless(outcome));
  } catch (error) {
    if (signal.aborted) return 130;
    throw error;
  }
};

const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stopping.abort());
process.exit(await main(stopping.signal));
