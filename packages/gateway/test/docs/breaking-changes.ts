import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';

/** Lists the changes of an OpenAPI document that break clients of the released one. */
export const openApiBreaks = (released: unknown, current: unknown): string[] => {
  const [before, after] = [openApiDocument.parse(released), openApiDocument.parse(current)];
  return Object.entries(before.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, old]) => {
      const now = after.paths[path]?.[method];
      const breaks = now ? operationBreaks(old, now, before, after) : ['removed'];
      return breaks.map((what) => `${method} ${path}: ${what}`);
    }),
  );
};

/** Lists the changes of an AsyncAPI document that break consumers or publishers of the released events. */
export const asyncApiBreaks = (released: unknown, current: unknown): string[] => {
  const [before, after] = [asyncApiDocument.parse(released), asyncApiDocument.parse(current)];
  const removed = Object.keys(before.channels).filter((name) => !(name in after.channels));
  const schemas = { before: before.components.schemas, after: after.components.schemas };
  const changed = Object.entries(schemas.before).flatMap(([type, old]) => {
    const now = schemas.after[type];
    if (!now) return [];
    const [oldVersion, newVersion] = [versionOf(old), versionOf(now)];
    if (newVersion < oldVersion) return [`${type}: older version`];
    const [oldData = {}, newData = {}] = [old.properties?.['data'], now.properties?.['data']];
    if (newVersion === oldVersion && !isDeepStrictEqual(oldData, withoutAdditions(oldData, newData)))
      return [`${type}: data changed without a new version`];
    const breaks = schemaBreaks(envelopeOf(old), envelopeOf(now), { direction: 'response', ...schemas });
    return breaks.map((what) => `${type}: ${what}`);
  });
  return [...removed.map((name) => `${name}: removed`), ...changed];
};

/** Removes new fields, which released consumers ignore. A new required field still shows in `required`. */
const withoutAdditions = (old: Schema, now: Schema): Schema => {
  if (old.additionalProperties === false) return now;
  const known = Object.entries(now.properties ?? {}).flatMap(([name, field]) => {
    const earlier = old.properties?.[name];
    return earlier ? [[name, withoutAdditions(earlier, field)] as const] : [];
  });
  return {
    ...now,
    ...(now.properties && { properties: Object.fromEntries(known) }),
    ...(now.anyOf && { anyOf: now.anyOf.map((option, index) => withoutAdditions(old.anyOf?.[index] ?? option, option)) }),
    ...(now.items && { items: withoutAdditions(old.items ?? {}, now.items) }),
  };
};

const versionOf = ({ properties }: Schema): number => Number(/\/v(\d+)$/.exec(String(properties?.['dataschema']?.const))?.[1]);

const envelopeOf = ({ properties: { data: _data, dataschema: _version, ...properties } = {}, ...schema }: Schema): Schema => ({
  ...schema,
  properties,
});

const operationBreaks = (old: Operation, now: Operation, before: OpenApi, after: OpenApi): string[] => {
  const schemas = { before: before.components.schemas, after: after.components.schemas };
  const [oldParameters, newParameters] = [parametersOf(old, before), parametersOf(now, after)];
  const find = (parameters: typeof oldParameters, { name, in: place }: (typeof oldParameters)[number]) =>
    parameters.find((one) => one.name === name && one.in === place);
  const removed = oldParameters.filter((parameter) => !find(newParameters, parameter));
  const changed = newParameters.flatMap((parameter) => {
    const earlier = find(oldParameters, parameter);
    if (parameter.required && !earlier?.required) return [`${parameter.name}: required now`];
    return earlier ? schemaBreaks(earlier.schema, parameter.schema, { direction: 'request', ...schemas }, parameter.name) : [];
  });
  return [
    ...(old.security.length === 0 && now.security.length > 0 ? ['needs a token now'] : []),
    ...removed.map(({ name }) => `${name}: removed`),
    ...changed,
    ...(now.requestBody?.required && !old.requestBody?.required ? ['body: required now'] : []),
    ...contentBreaks(old.requestBody?.content, now.requestBody?.content, { direction: 'request', ...schemas }),
    ...responseBreaks(old.responses, now.responses, { direction: 'response', ...schemas }),
  ];
};

const nameIn = ($ref: string): string => $ref.split('/').at(-1) ?? '';

const parametersOf = ({ parameters }: Operation, { components }: OpenApi) =>
  parameters.flatMap((one) => ('$ref' in one ? (components.parameters[nameIn(one.$ref)] ?? []) : one));

const contentBreaks = (old: Content = {}, now: Content = {}, comparison: Comparison): string[] =>
  Object.entries(old).flatMap(([type, media]) => {
    const current = now[type];
    return current ? schemaBreaks(media.schema ?? {}, current.schema ?? {}, comparison) : [`${type}: removed`];
  });

const responseBreaks = (old: Operation['responses'], now: Operation['responses'], comparison: Comparison): string[] =>
  Object.entries(old).flatMap(([status, { headers, content }]) => {
    const current = now[status];
    if (!current) return [`${status}: removed`];
    const removed = Object.keys(headers).filter((name) => !(name in current.headers));
    return [
      ...removed.map((name) => `${status} ${name}: removed`),
      ...contentBreaks(content, current.content, comparison).map((what) => `${status} ${what}`),
    ];
  });

interface Comparison {
  /** A request schema must still accept what it accepted. A response schema must still promise what it promised. */
  readonly direction: 'request' | 'response';
  readonly before: Schemas;
  readonly after: Schemas;
}

const schemaBreaks = (old: Schema, now: Schema, comparison: Comparison, path = ''): string[] => {
  const [before, after] = [resolve(old, comparison.before), resolve(now, comparison.after)];
  const isRequest = comparison.direction === 'request';
  const [from, to] = isRequest ? [before, after] : [after, before];
  const hasOptions = (before.anyOf ?? after.anyOf) !== undefined;
  const lostTypes = missing(typesOf(from), typesOf(to));
  const hasOtherType = typesOf(to).length > 0 && (lostTypes.length > 0 || typesOf(from).length === 0);
  const own = [...(hasOtherType && !hasOptions ? ['other type'] : []), ...(isRequest ? newLimits(before, after) : [])];
  return [
    ...own.map((what) => `${path || 'body'}: ${what}`),
    ...(hasOptions ? optionBreaks(from, to, comparison, path) : []),
    ...fieldBreaks(before, after, comparison, path),
    ...(before.allOf ?? []).flatMap((part, index) => schemaBreaks(part, after.allOf?.[index] ?? {}, comparison, path)),
    ...(before.items && after.items ? schemaBreaks(before.items, after.items, comparison, `${path}[]`) : []),
  ];
};

const resolve = (schema: Schema, schemas: Schemas): Schema =>
  schema.$ref === undefined ? schema : resolve(schemas[nameIn(schema.$ref)] ?? {}, schemas);

const typesOf = ({ type }: Schema): readonly string[] => [type ?? []].flat();
const valuesOf = (schema: Schema): readonly unknown[] => schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
const missing = <Item>(from: readonly Item[], to: readonly Item[]): readonly Item[] => from.filter((item) => !to.includes(item));

const minimums = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems'] as const;
const maximums = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems'] as const;

const newLimits = (before: Schema, after: Schema): readonly string[] => [
  ...minimums.filter((name) => (after[name] ?? -Infinity) > (before[name] ?? -Infinity)).map((name) => `higher ${name}`),
  ...maximums.filter((name) => (after[name] ?? Infinity) < (before[name] ?? Infinity)).map((name) => `lower ${name}`),
  ...(['pattern', 'format'] as const)
    .filter((name) => after[name] !== undefined && after[name] !== before[name])
    .map((name) => `other ${name}`),
  ...(valuesOf(after).length > 0 && (valuesOf(before).length === 0 || missing(valuesOf(before), valuesOf(after)).length > 0)
    ? ['fewer values']
    : []),
];

/** Each option of the one side must fit an option of the other. */
const optionBreaks = (from: Schema, to: Schema, comparison: Comparison, path: string): string[] => {
  const isRequest = comparison.direction === 'request';
  const optionsOf = (schema: Schema): readonly Schema[] => schema.anyOf ?? [schema];
  const fits = (one: Schema) => (other: Schema) => {
    const [before, after] = isRequest ? [one, other] : [other, one];
    return schemaBreaks(before, after, comparison, path).length === 0;
  };
  return optionsOf(from).every((option) => optionsOf(to).some(fits(option))) ? [] : [`${path || 'body'}: other alternatives`];
};

const fieldBreaks = (before: Schema, after: Schema, comparison: Comparison, parent: string): string[] => {
  const isRequest = comparison.direction === 'request';
  const isRequired = (name: string, { required = [] }: Schema): boolean => required.includes(name);
  const names = new Set([...Object.keys(before.properties ?? {}), ...Object.keys(after.properties ?? {})]);
  return [...names].flatMap((name) => {
    const path = parent ? `${parent}.${name}` : name;
    const [old, now] = [before.properties?.[name], after.properties?.[name]];
    if (!now) return isRequest && after.additionalProperties !== false ? [] : [`${path}: removed`];
    if (isRequest && isRequired(name, after) && !isRequired(name, before)) return [`${path}: required now`];
    if (!old) return [];
    if (!isRequest && isRequired(name, before) && !isRequired(name, after)) return [`${path}: optional now`];
    return schemaBreaks(old, now, comparison, path);
  });
};

/** The parts of a JSON Schema that are compared. */
const schema = z.object({
  $ref: z.string().optional(),
  type: z.union([z.string(), z.array(z.string())]).optional(),
  enum: z.array(z.unknown()).optional(),
  const: z.unknown().optional(),
  format: z.string().optional(),
  pattern: z.string().optional(),
  minimum: z.number().optional(),
  exclusiveMinimum: z.number().optional(),
  minLength: z.number().optional(),
  minItems: z.number().optional(),
  maximum: z.number().optional(),
  exclusiveMaximum: z.number().optional(),
  maxLength: z.number().optional(),
  maxItems: z.number().optional(),
  required: z.array(z.string()).optional(),
  get properties() {
    return z.record(z.string(), schema).optional();
  },
  get additionalProperties() {
    return z.union([z.boolean(), schema]).optional();
  },
  get items() {
    return schema.optional();
  },
  get anyOf() {
    return z.array(schema).optional();
  },
  get allOf() {
    return z.array(schema).optional();
  },
});

type Schema = z.infer<typeof schema>;
type Schemas = Readonly<Record<string, Schema>>;

const content = z.record(z.string(), z.object({ schema: schema.optional() }));
const reference = z.object({ $ref: z.string() });
const parameter = z.object({
  name: z.string(),
  in: z.string(),
  required: z.boolean().default(false),
  schema: schema.default({}),
});
const response = z.object({ headers: z.record(z.string(), z.object({})).default({}), content: content.default({}) });

const operation = z.object({
  security: z.array(z.object({})),
  parameters: z.array(z.union([reference, parameter])).default([]),
  requestBody: z.object({ required: z.boolean().default(false), content }).optional(),
  // Errors may change.
  responses: z
    .record(z.string(), response)
    .transform((all) => Object.fromEntries(Object.entries(all).filter(([status]) => status.startsWith('2')))),
});

/** The parts of an OpenAPI document that are compared. */
export const openApiDocument = z.object({
  paths: z.record(z.string(), z.record(z.string(), operation)),
  components: z.object({
    schemas: z.record(z.string(), schema),
    parameters: z.record(z.string(), parameter).default({}),
  }),
});

/** The parts of an AsyncAPI document that are compared. */
export const asyncApiDocument = z.object({
  channels: z.record(z.string(), z.object({})),
  components: z.object({ schemas: z.record(z.string(), schema) }),
});

type Content = z.infer<typeof content>;
type Operation = z.infer<typeof operation>;
type OpenApi = z.infer<typeof openApiDocument>;
