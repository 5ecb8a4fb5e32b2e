// Checks of what a team passes to `extendService` and `defineTypeOrmService`.
import { inspect, types } from 'node:util';
import type { Migration } from '@ordermill/eventing/event-sourcing';
import { ExplainedError } from '@ordermill/http-kit';

/** Throws for a promise, because whatever the function does after its first `await` would silently come too late. */
export const checkNotAsync = (place: string, result: unknown): void => {
  if (types.isPromise(result))
    throw new ExplainedError(`${place} is a promise. Remove "async" from the function, and load what it needs beforehand`);
};

/** Throws unless `value` has only the known keys, because a misspelt optional key would silently have no effect. */
export const checkKeys = (place: string, value: object, known: readonly string[]): void => {
  checkNotAsync(place, value);
  const unknownKey = Object.keys(value).find((key) => !known.includes(key));
  if (unknownKey !== undefined)
    throw new ExplainedError(`${place} has the unknown key "${unknownKey}". The keys are ${known.join(', ')}`);
};

/** A delivery may take this long. Much later, RabbitMQ would take back the events that wait behind it. */
const maxTimeoutMs = 480_000;

/** Throws unless `ms` can be the deadline of a call in one of the shop's services. A timer would fire at once for NaN or Infinity. */
export const checkTimeout = (place: string, ms: unknown): void => {
  if (typeof ms !== 'number' || !(ms >= 1 && ms <= maxTimeoutMs))
    throw new ExplainedError(`${place} must be a number of milliseconds from 1 to ${maxTimeoutMs}, but is ${inspect(ms)}`);
};

/** TypeORM orders migrations by the timestamp at the end of their names, and records them by name. */
export const checkMigrations = (place: string, migrations: readonly Migration[]): void => {
  const names = migrations.map((Class) => new Class().name ?? Class.name);
  for (const [index, name] of names.entries()) {
    if (!/\d{13}$/.test(name))
      throw new ExplainedError(`${place}: the name of the migration ${name} must end in a timestamp, as in ${name}1770000000000`);
    if (names.indexOf(name) !== index) throw new ExplainedError(`${place}: two migrations are named ${name}. Rename one`);
  }
};
