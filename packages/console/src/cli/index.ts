// For the command `ordermill`, which adds the commands of the shop.
export { ApiFailure, connect, type ConnectionOptions, follow, type Session } from './client.js';
export { addConsumerCommands } from './commands/consumers.js';
export { addDeadLetterCommands } from './commands/dead-letters.js';
export { addJourneyCommand } from './commands/journey.js';
export { addLostEventCommands } from './commands/lost-events.js';
export { addReplayCommands, forceWarning } from './commands/replays.js';
export { addRetryCommands } from './commands/retries.js';
export { addSagaCommands } from './commands/sagas.js';
export { addScheduleCommands } from './commands/schedules.js';
export { addStatusCommand } from './commands/status.js';
export { addTimerCommands } from './commands/timers.js';
export { addConsoleFlags, consoleDescription, type ConsoleFlags, readConsoleFlags } from './console-flags.js';
export { code, trimmed } from './input.js';
export { configureProgram, processTerminal, runProgram, versionIn } from './program.js';
export {
  CommandFailure,
  confirm,
  count,
  firstLine,
  numberOf,
  numberText,
  printList,
  printResult,
  tableOf,
  type Terminal,
  timeText,
  warn,
  wholeNumber,
} from './terminal.js';
