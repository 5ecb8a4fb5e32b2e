import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { type Manifest, modulesOf, readJson } from './checkout.js';

/** The commands, flags and settings of a built checkout, one fact a line. A compatible version has all of these lines. */
export const usageOf = async (checkout: string): Promise<readonly string[]> => {
  const { scripts = {} } = readJson(checkout, 'package.json') as Manifest;
  const printCommands = new URL('print-commands.js', import.meta.url).href;
  const commands = [
    ...Object.keys(scripts).map((name) => `npm run ${name}`),
    ...outputOf('--import', printCommands, join(checkout, 'packages/cli/dist/src/main.js')).split('\n'),
    ...helpOf('@ordermill/eventing', join(checkout, 'packages/eventing/dist/src/cli.js')),
    ...helpOf('@ordermill/console', join(checkout, 'packages/console/dist/src/main.js')),
    ...helpOf('@ordermill/operations', join(checkout, 'packages/operations/dist/src/main.js')),
  ];
  const settings = await Promise.all(modulesOf(checkout).map((module) => settingsIn(checkout, module)));
  const lines = [...commands.map((line) => `command ${line}`), ...settings.flat().map((line) => `setting ${line}`)];
  return [...new Set(lines)].toSorted();
};

const outputOf = (...args: readonly string[]): string => execFileSync(process.execPath, args, { encoding: 'utf8' });

/** The commands and flags that begin an indented line of a program's help. */
const helpOf = (name: string, program: string): readonly string[] =>
  existsSync(program)
    ? [...outputOf(program, '--help').matchAll(/^ {2}(?:-\w, )?([a-z-]+)/gm)].map(([, word]) => `npx ${name} ${word}`)
    : [];

// `NAME: schema…` and `env['NAME']`.
const variable = /\b([A-Z]+(?:_[A-Z\d]+)+): (?:z\b|\w+[(.])|\benv\['([A-Z][A-Z\d_]+)'\]/g;

/** The variables that a module reads. Exported settings also give their defaults and choices. */
const settingsIn = async (checkout: string, module: string): Promise<readonly string[]> => {
  const file = join(checkout, module);
  const names = [...readFileSync(file, 'utf8').matchAll(variable)].map(([, declared, read = '']) => declared ?? read);
  if (!/(?:settings|\.module)\.js$/.test(module)) return names;
  const exported = (await import(pathToFileURL(file).href)) as Readonly<Record<string, unknown>>;
  const fields = Object.values(exported).flatMap(fieldsOf);
  return [...names, ...fields.flatMap(([name, schema]) => [name, ...factsOf(schema).map((fact) => `${name} ${fact}`)])];
};

const fieldsOf = (schema: unknown): readonly (readonly [string, z.ZodType])[] => {
  if (schema instanceof z.ZodPipe) return [...fieldsOf(schema.in), ...fieldsOf(schema.out)];
  if (schema instanceof Object && 'settings' in schema) return fieldsOf(schema.settings);
  return schema instanceof z.ZodObject ? Object.entries<z.ZodType>(schema.shape) : [];
};

const factsOf = (schema: z.ZodType): readonly string[] => {
  const { success, data } = schema.safeParse(undefined);
  const choices = (['input', 'output'] as const).flatMap(
    (io) => z.toJSONSchema(schema, { io, unrepresentable: 'any' }).enum ?? [],
  );
  const isFixed = data === schema.safeParse(undefined).data;
  const hasDefault = isFixed && data !== '' && ['string', 'number', 'boolean'].includes(typeof data);
  return [
    ...(success ? ['is optional'] : []),
    ...(hasDefault ? [`defaults to ${String(data)}`] : []),
    ...choices.map((choice) => `accepts ${choice}`),
  ];
};
