import type { z } from 'zod';

export type Environment = Readonly<Record<string, string | undefined>>;

/** An error whose message is written for users. A program prints it without a stack and exits with 1. */
export class ExplainedError extends Error {
  override readonly name: string = 'ExplainedError';
}

/** Environment variables with invalid values, one line each. */
export class ConfigurationError extends ExplainedError {
  override readonly name = 'ConfigurationError';

  constructor(readonly problems: readonly string[]) {
    super(['The configuration is not valid:', ...problems].join('\n  '));
  }
}

/** Reads settings from a schema over variable names. An empty variable counts as unset. Throws a ConfigurationError that lists every invalid variable. */
export const readEnvironment = <Settings>(env: Environment, schema: z.ZodType<Settings>): Settings => {
  const parsed = parse(env, schema);
  if (!parsed.success) throw new ConfigurationError(describe(env, parsed.error.issues));
  return parsed.data;
};

/** Checks several schemas, so that one error lists every invalid variable. */
export const checkEnvironment = (env: Environment, schemas: readonly z.ZodType[]): void => {
  const issues = schemas.flatMap((schema) => parse(env, schema).error?.issues ?? []);
  if (issues.length > 0) throw new ConfigurationError(describe(env, issues));
};

/** Where a schema lists the values of a variable, takes them in any letter case and with any dash. */
const parse = <Settings>(env: Environment, schema: z.ZodType<Settings>): z.ZodSafeParseResult<Settings> => {
  const values = cleanEnvironment(env);
  const parsed = schema.safeParse(values);
  const corrections = (parsed.error?.issues ?? []).flatMap((issue) => {
    const name = String(issue.path[0]);
    const choices = issue.code === 'invalid_value' ? issue.values.map(String) : [];
    const meant = choices.filter((choice) => spellingOf(choice) === spellingOf(values[name] ?? ''));
    return meant.length === 1 ? [[name, meant[0]] as const] : [];
  });
  return corrections.length === 0 ? parsed : schema.safeParse({ ...values, ...Object.fromEntries(corrections) });
};

const spellingOf = (choice: string): string => choice.toLowerCase().replaceAll(/[\p{Dash}\s_]+/gu, '-');

/** Stored data depends on every character of these. */
const exactVariables: ReadonlySet<string> = new Set(['DATA_DIR', 'IDEMPOTENCY_SECRET']);

/** Removes empty variables, and the spaces, line ends and byte-order marks that files and clipboards leave around names and values. */
export const cleanEnvironment = (env: Environment): Environment => {
  const entries = Object.entries(env).map(([name, value = '']) => [name.trim(), cleanValue(name.trim(), value)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== ''));
};

const cleanValue = (name: string, value: string): string => {
  if (exactVariables.has(name)) return value;
  // `Production` must not allow the shortcuts of development.
  return name === 'NODE_ENV' ? value.trim().toLowerCase() : value.trim();
};

const describe = (env: Environment, issues: readonly z.core.$ZodIssue[]): string[] => {
  const lines = issues.map(({ path, message }) => {
    const name = String(path[0]);
    return `${name}: ${message}; ${given(name, env[name])}`;
  });
  return [...new Set(lines)];
};

const given = (name: string, value: string | undefined): string => {
  if (!value) return 'it is not set';
  // A URL may contain a password, which cannot be located if the URL is malformed.
  if (/TOKEN|SECRET|PASSWORD|KEY|URL|ISSUER/.test(name)) return 'the value given is not shown';
  return `"${value}" was given`;
};
