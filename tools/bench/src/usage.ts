import { readdirSync, readFileSync } from 'node:fs';

const ticksPerSecond = 100;

/** Seconds of CPU that a process and everything that it has started have used. Linux only. */
export const cpuSeconds = (pid: number): number =>
  // User and system time, of the process and of its children that have ended.
  sum(treeOf(pid).map(({ fields }) => sum(fields.slice(11, 15).map(Number)) / ticksPerSecond));

/** Memory of a process and everything that it has started, in MB. Shared pages count once. */
export const memoryMb = (pid: number): number =>
  sum(treeOf(pid).map(({ id }) => Number(/^Pss: +(\d+)/m.exec(readProc(id, 'smaps_rollup'))?.[1] ?? 0) / 1024));

/** The most memory that this process has had, in MB. `process.resourceUsage()` would include the peak of its parent. */
export const peakMemoryMb = (): number => Number(/^VmHWM:\s+(\d+)/m.exec(readProc(process.pid, 'status'))?.[1] ?? 0) / 1024;

const treeOf = (pid: number) => {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((id) => {
      const stat = readProc(Number(id), 'stat');
      return { id: Number(id), fields: stat.slice(stat.lastIndexOf(')') + 2).split(' ') };
    });
  const parents = new Map(processes.map(({ id, fields }) => [id, Number(fields[1])]));
  const belongs = (id: number): boolean => id === pid || (id > 1 && belongs(parents.get(id) ?? 0));
  return processes.filter(({ id }) => belongs(id));
};

/** Empty when the process has ended. */
const readProc = (pid: number, file: string): string => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
};

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
