import { readFileSync } from 'node:fs';
import type { ServiceDescription } from '@ordermill/service-kit/internal';
import { z } from 'zod';

const manifest: unknown = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));

/** The version of this package, which both documents state. */
export const { version } = z.object({ version: z.string() }).parse(manifest);

export type JsonSchema = z.core.JSONSchema.BaseSchema;

interface Conversion {
  /** `input`: as clients send a value. `output`: as they receive it. */
  readonly io: 'input' | 'output';
  readonly target: 'draft-2020-12' | 'draft-07';
}

export const componentOf = (name: string): string => `#/components/schemas/${name}`;

export const schemasOf = (added: readonly ServiceDescription[]): Components =>
  Object.fromEntries(added.flatMap(({ schemas }) => Object.entries(schemas)));

/** Converts schemas to JSON Schema. Named ones become components, and all schemas refer to them. */
export const toJsonSchemas = (
  named: Readonly<Record<string, z.ZodType>>,
  others: readonly z.ZodType[],
  { io, target }: Conversion,
) => {
  const registry = z.registry<{ id: string }>();
  for (const [id, schema] of Object.entries(named)) registry.add(schema, { id });
  for (const [index, schema] of others.entries()) if (!registry.has(schema)) registry.add(schema, { id: `other.${index}` });
  const override = ({ jsonSchema }: { readonly jsonSchema: JsonSchema }): void => simplify(jsonSchema, io);
  const converted = z.toJSONSchema(registry, { io, target, uri: componentOf, override }).schemas;
  const convertedOf = (id: string): JsonSchema => {
    const { $schema: _dialect, $id: _id, ...schema } = converted[id] ?? {};
    return schema;
  };
  return {
    components: Object.fromEntries(Object.keys(named).map((id) => [id, convertedOf(id)])),
    /** Returns a reference to a named schema, or the whole of another one. */
    schemaOf: (schema: z.ZodType): JsonSchema => {
      const { id = '' } = registry.get(schema) ?? {};
      return id in named ? { $ref: componentOf(id) } : convertedOf(id);
    },
  };
};

const formatsWithoutPattern: ReadonlySet<unknown> = new Set(['date-time', 'date', 'uuid']);

/** Removes patterns that repeat the format, and the bounds of a double. Responses may get more fields in later releases. */
const simplify = (schema: JsonSchema, io: Conversion['io']): void => {
  if (formatsWithoutPattern.has(schema.format) || schema.type === 'integer') delete schema.pattern;
  if (schema.maximum === Number.MAX_SAFE_INTEGER) delete schema.maximum;
  if (schema.minimum === Number.MIN_SAFE_INTEGER) delete schema.minimum;
  if (io === 'output' && schema.additionalProperties === false) delete schema.additionalProperties;
};

type Components = Readonly<Record<string, JsonSchema>>;

/** Returns a value that fits the schema: its own examples where it has them, and null where null is allowed. */
export const sampleOf = (schema: JsonSchema, components: Components): unknown => {
  if (schema.$ref !== undefined) return sampleOf(components[schema.$ref.split('/').at(-1) ?? ''] ?? {}, components);
  if (schema.examples) return schema.examples[0];
  if (schema.default !== undefined) return schema.default;
  if (schema.const !== undefined) return schema.const;
  if (schema.enum) return schema.enum[0];
  const options = schema.anyOf ?? [];
  const [first] = options;
  if (first) return options.some(({ type }) => type === 'null') ? null : sampleOf(first, components);
  return sampleOfType(schema, components);
};

const sampleOfType = (schema: JsonSchema, components: Components): unknown => {
  const type = Array.isArray(schema.type) ? schema.type.at(-1) : schema.type;
  switch (type) {
    case 'object':
      return sampleObject(schema, components);
    case 'array':
      return isSchema(schema.items) ? [sampleOf(schema.items, components)] : [];
    case 'integer':
    case 'number':
      return schema.minimum ?? 1;
    case 'boolean':
      return false;
    case 'string':
      return schema.format === 'date-time' ? '2026-11-21T05:53:17.650Z' : 'any text';
    case 'null':
    case undefined:
      return null;
  }
};

const sampleObject = ({ properties, additionalProperties }: JsonSchema, components: Components): object => {
  if (!properties && isSchema(additionalProperties)) return { name: sampleOf(additionalProperties, components) };
  const fields = Object.entries(properties ?? {}).flatMap(([name, property]) =>
    isSchema(property) ? [[name, sampleOf(property, components)] as const] : [],
  );
  return Object.fromEntries(fields);
};

export const isSchema = (value: unknown): value is JsonSchema =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
