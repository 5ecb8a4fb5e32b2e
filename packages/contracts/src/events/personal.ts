// Each text field of an event or a stored response says whether it is personal, and erasure is derived from these marks.
import { z } from 'zod';

export interface PersonalOptions {
  /** What an erasure writes instead. The default is `erased` for a text. An object always becomes null. */
  readonly erasedAs?: string | null;
  /**
   * Erasure finds a field by its name, in any data about the customer's orders, also in that of added services. Set this if the name has another
   * meaning elsewhere, as `reason` has. The field is then erased only in the events and responses that have this schema.
   */
  readonly onlyHere?: boolean;
  /** With `onlyHere`: the field is not personal if another field has this value. */
  readonly unless?: { readonly field: string; readonly is: string };
}

export type Mark = { readonly kind: 'not-personal' | 'user-id' } | ({ readonly kind: 'personal' } & PersonalOptions);

// A registry of its own keeps the marks out of the OpenAPI and AsyncAPI documents.
const marks = z.registry<Mark>();

/** Marks a copy, because other fields may share the schema. */
const withMark = <Schema extends z.ZodType>(schema: Schema, mark: Mark): Schema => {
  const copy = schema.clone();
  marks.add(copy, mark);
  return copy;
};

/** Marks a text, or a nullable object with all that it contains, as data that an erasure removes. */
export const personal = <Schema extends z.ZodType>(schema: Schema, options: PersonalOptions = {}): Schema =>
  withMark(schema, { kind: 'personal', ...options });

/** Marks a text that an erasure keeps, such as an id, a code or an amount. */
export const notPersonal = <Schema extends z.ZodType>(schema: Schema): Schema => withMark(schema, { kind: 'not-personal' });

/** Marks a text that gets the pseudonym if it is the id of the erased user. */
export const identifiesUser = <Schema extends z.ZodType>(schema: Schema): Schema => withMark(schema, { kind: 'user-id' });

/** A field that has a mark or needs one. */
export interface MarkedField {
  /** The names of the fields that lead to it. `[]` stands for the entries of a list. */
  readonly path: readonly string[];
  readonly holds: 'text' | 'object' | 'other';
  readonly mark: Mark | undefined;
  /** True inside a personal object, which is erased as a whole. */
  readonly isCovered: boolean;
}

/** Every kind of schema that is not listed here needs a mark, so that a new kind cannot hide a text. */
const typesWithoutText: ReadonlySet<string> = new Set(['number', 'boolean', 'enum', 'literal', 'null']);

export const listMarkedFields = (schema: z.ZodType): readonly MarkedField[] => visit(schema, [], undefined, false);

const visit = (
  schema: z.core.$ZodType,
  path: readonly string[],
  outer: Mark | undefined,
  isCovered: boolean,
): readonly MarkedField[] => {
  const mark = outer ?? marks.get(schema);
  const def = (schema as z.ZodType).def as z.core.$ZodTypes['_zod']['def'];
  if ('innerType' in def) return visit(def.innerType, path, mark, isCovered);
  if (def.type === 'pipe') return visit(def.in instanceof z.ZodTransform ? def.out : def.in, path, mark, isCovered);
  if (def.type === 'array' && !mark) return visit(def.element, [...path, '[]'], undefined, isCovered);
  if (def.type === 'object') {
    const isPersonal = mark?.kind === 'personal';
    const fields = Object.entries(def.shape);
    if (def.catchall && !(def.catchall instanceof z.ZodNever)) fields.push(['*', def.catchall]);
    const inner = fields.flatMap(([name, field]) => visit(field, [...path, name], undefined, isCovered || isPersonal));
    return isPersonal ? [{ path, holds: 'object', mark, isCovered }, ...inner] : inner;
  }
  const isTimeOrUuid = def.type === 'string' && 'format' in def && (def.format === 'datetime' || def.format === 'uuid');
  if (!mark && (isTimeOrUuid || typesWithoutText.has(def.type))) return [];
  if (def.type === 'record') return [{ path, holds: 'object', mark, isCovered }];
  return [{ path, holds: def.type === 'string' ? 'text' : 'other', mark, isCovered }];
};
