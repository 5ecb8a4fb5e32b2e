// Checks of what a team passes to `extendService` and `defineTypeOrmService`.
import type { Migration } from '@ordermill/eventing/event-sourcing';
import { ExplainedError } from '@ordermill/http-kit';

/** Throws for a promise, because whatever the function does after its first `await` would silently come too late. */
export const checkNotAsync = (place: string, result: unknown): void => {
  if (result instanceof Promise)
    throw new ExplainedError(`${place} is a promise. Remove "async" from the function, and load what it needs beforehand`);
};

/** Throws unless `value` has only the known keys, because a misspelt optional key would silently have no effect. */
export const checkKeys = (place: string, value: object, known: readonly string[]): void => {
  checkNotAsync(place, value);
  const unknownKey = Object.keys(value).find((key) => !known.includes(key));
  if (unknownKey !== undefined)
    throw new ExplainedError(`${place} has the unknown key "${unknownKey}". The keys are ${known.join(', ')}`);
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
