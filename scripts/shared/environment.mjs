// @ts-check
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, printParseErrorCode } from 'jsonc-parser';
import { fail, isCheckout, root } from './checkout.mjs';

const file = join(root, '.env-cmdrc');

/** @type {(text: string, offset: number) => string} */
const placeOf = (text, offset) => `${file}, line ${text.slice(0, offset).split(/\r\n?|\n/).length}`;

/** @returns {string} */
const readText = () => {
  const bytes = readFileSync(file);
  if (!isUtf8(bytes)) fail(`${file} is not UTF-8. Save the file as UTF-8`);
  return new TextDecoder().decode(bytes);
};

/** @type {(value: unknown) => boolean} */
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/** @returns {Record<string, Record<string, string>>} */
const readGroups = () => {
  const text = readText();
  /** @type {import('jsonc-parser').ParseError[]} */
  const errors = [];
  const parsed = parse(text, errors, { disallowComments: true });
  const [first] = errors;
  if (first) {
    const before = text.slice(0, first.offset).trimEnd();
    if (before.endsWith(',') && text[first.offset] === '}')
      fail(`${placeOf(text, before.length)}: remove the comma after the last entry`);
    const reason = printParseErrorCode(first.error)
      .replaceAll(/\B(?=[A-Z])/g, ' ')
      .toLowerCase();
    fail(`${placeOf(text, first.offset)}: not valid JSON (${reason})`);
  }
  const example = 'such as { "defaults": { "PORT": "8000" } }';
  if (!isObject(parsed)) fail(`${file} must hold groups of settings, ${example}`);
  for (const [name, group] of Object.entries(parsed)) {
    if (!isObject(group)) return fail(`${file}: ${name} must be inside a group, ${example}`);
    for (const [variable, value] of Object.entries(group))
      if (typeof value === 'object') fail(`${file}: ${variable} in "${name}" must be a string in double quotes`);
  }
  return parsed;
};

/** The scripts of the packages pass this module to env-cmd. */
const groups = readGroups();
export default groups;

/**
 * The variables in these groups of .env-cmdrc. Later groups override earlier ones, and the environment overrides all groups.
 * @type {(...names: string[]) => NodeJS.ProcessEnv}
 */
export const environment = (...names) => Object.assign({}, ...names.map((name) => groups[name]), process.env);

/** Many programs read a file .env, so people expect it. */
export const noteUnreadDotEnv = () => {
  const dotEnv = join(isCheckout ? root : process.cwd(), '.env');
  const advice = isCheckout ? 'Set environment variables, or edit .env-cmdrc' : 'Set environment variables instead';
  if (existsSync(dotEnv)) console.error(`ordermill: ${dotEnv} is not read. ${advice}`);
};
