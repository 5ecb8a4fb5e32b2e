import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';

const CLEAN_UP_AT_END_OF_INPUT = `
cat >/dev/null
for file in "$1"/*.pid "$1"/*/*.pid "$1"/*/*/postmaster.pid; do
  [ ! -e "$file" ] || kill -s "$2" "$(head -n 1 "$file")"
done
[ "$3" = keep ] || rm -rf "$1" || { sleep 1; rm -rf "$1"; }`;

/**
 * Cleans up when this process ends, also after kill -9, which is how debuggers stop a test. It sends the signal to the processes in the
 * *.pid files below the directory, and deletes the directory unless `keep` is set.
 */
export const guard = (
  directory: string,
  { signal, keep }: { readonly signal: 'KILL' | 'QUIT'; readonly keep: boolean },
): void => {
  startWatcher(CLEAN_UP_AT_END_OF_INPUT, [directory, signal, keep ? 'keep' : 'remove']);
};

// Reads lines such as "started 123" and "ended 123". SIGCONT is for processes that a test has frozen.
const END_THE_REST_AT_END_OF_INPUT = `
for target in $(awk '{ state[$2] = $1 } END { for (target in state) if (state[target] == "started") print target }'); do
  kill -s TERM -- "$target"
  kill -s CONT -- "$target"
done`;

let childWatcher: Socket | undefined;

/**
 * Ends a child that still runs when this process ends, also after kill -9. It gets SIGTERM, so that it can stop servers of its own. With
 * `isGroup`, the child's whole process group gets the signal.
 */
export const guardChild = (child: ChildProcess, { isGroup = false } = {}): void => {
  if (child.pid === undefined) return;
  const target = isGroup ? -child.pid : child.pid;
  childWatcher ??= startWatcher(END_THE_REST_AT_END_OF_INPUT, []);
  childWatcher.write(`started ${target}\n`);
  // A group can outlive its leader, and then keeps the leader's output open.
  child.once(isGroup ? 'close' : 'exit', () => childWatcher?.write(`ended ${target}\n`));
};

/** Returns the input of the script, which ends when this process does. */
const startWatcher = (script: string, args: readonly string[]): Socket => {
  const watcher = spawn('sh', ['-c', script, 'guard', ...args], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true, // so that Ctrl-C does not end the watcher
  });
  watcher.unref();
  return (watcher.stdin as Socket).unref();
};
