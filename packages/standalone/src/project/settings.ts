import type { Module } from '../own-services.js';

export interface ProjectOptions {
  /** Results of `extendService` and `defineTypeOrmService`. Each replaces the built-in service of its name, or is added. */
  readonly services: readonly Module[];
}

export const developmentTokens = 'thisisajwttoken=demo,thisisanadmintoken=admin:admin';

/** The variables that `useDefaults` has set, as opposed to those that the user has. */
export const appliedDefaults: Record<string, string> = {};

/** Sets the environment variables that are unset or empty. */
export const useDefaults = (defaults: Readonly<Record<string, string>>): void => {
  for (const [name, value] of Object.entries(defaults)) {
    const given = process.env[name] ?? '';
    if (given.trim() !== '') continue;
    process.env[name] = value;
    appliedDefaults[name] = value;
  }
};
