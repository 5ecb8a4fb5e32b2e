import { anything, onlyFields } from '../../core/checks.js';
import { addExtensions, type NewExtensions } from '../../core/extensions.js';
import { checkText, InvalidValue } from '../../core/validation.js';
import { literalOf, type Parameter } from '../../postgres/sql.js';
import type { Target } from './erase-tables.js';

/** Which events to erase. If you give both fields, an event must match both. */
export interface EraseFilter {
  readonly subject?: string | undefined;
  /** An event matches if it has all of these extensions with these values, such as `{ tenant: 'acme' }`. Values are compared as text, so `7` matches `'7'`. */
  readonly extensions?: NewExtensions | undefined;
}

export interface Filter {
  readonly service: string;
  readonly subject: string | undefined;
  /** For each extension, the JSON objects of which an event must contain one. */
  readonly extensions: readonly (readonly string[])[] | undefined;
}

export const parseFilter = (service: string, given: EraseFilter): Filter => {
  onlyFields({ subject: checkText, extensions: anything })('', given);
  const extensions = addExtensions('extensions', given.extensions);
  // A variable that is undefined by mistake must not widen the filter.
  const missing = Object.keys(given.extensions ?? {}).find((name) => extensions?.[name] === undefined);
  if (missing) throw new InvalidValue(`extensions.${missing}: must have a value`);
  if (given.subject === undefined && !extensions)
    throw new InvalidValue('subject: pass a subject or extensions to say what to erase');
  return { service, subject: given.subject, extensions: extensions && Object.entries(extensions).map(spellingsOf) };
};

/**
 * The JSON forms of an extension: as text, and also as a number or boolean if it reads as one. A caller may take an id from a URL as text, although
 * the event has it as a number.
 */
const spellingsOf = ([name, value]: readonly [string, unknown]): readonly string[] => {
  const text = String(value);
  const others = /^(?:true|false|0|-?[1-9]\d{0,9})$/.test(text) ? [JSON.parse(text) as unknown] : [];
  return [text, ...others].map((spelling) => JSON.stringify({ [name]: spelling }));
};

/** SQL: the row has every extension of the filter, in one of its spellings. */
export const hasAll = ({ extensions = [] }: Filter, parameter: Parameter, has: Target['hasExtensions']): string =>
  [
    'true',
    ...extensions.map((spellings) => `(${spellings.map((json) => has?.(`${parameter(json)}::text::jsonb`)).join(' or ')})`),
  ].join(' and ');

/** SQL: the row belongs to the filter's service. The column `owner` holds the service's name, followed by a dot or a space if there is more. */
export const isOwn = (owner: string, { service }: Filter): string => `substring(${owner} from '^[^. ]*') = ${literalOf(service)}`;

export const hasSubject = ({ subject }: Filter, parameter: Parameter): string =>
  subject === undefined ? 'true' : `subject = ${parameter(subject)}::text`;

export const isMatch = ({ scope = 'true', owner, hasExtensions }: Target, filter: Filter, parameter: Parameter): string =>
  `${scope} and ${isOwn(owner, filter)} and ${hasSubject(filter, parameter)} and ${hasAll(filter, parameter, hasExtensions)}`;
