// A service describes the operations and events that a team has added, and the gateway adds them to the API documents. The gateway does not
// forward this path.
import Router from '@koa/router';
import { catalog, type Operation } from '@ordermill/contracts';
import type { EventSchemas } from '@ordermill/eventing';
import { messageOf } from '@ordermill/eventing/internal';
import { type AppMiddleware, listOperations, type PrincipalState } from '@ordermill/http-kit';
import type { z } from 'zod';
import type { Routers } from '../service/routers.js';

export const descriptionPath = '/description';

type JsonSchema = z.core.JSONSchema.BaseSchema;

type SchemaFields = 'params' | 'query' | 'headers' | 'body';

/** An operation whose schemas are JSON. */
export type DescribedOperation = Omit<Operation, SchemaFields | 'responses'> & {
  readonly [Field in SchemaFields]?: JsonSchema | undefined;
} & {
  readonly responses: Readonly<Record<number, DescribedResponse>>;
  /** Whether the response is stored for an `Idempotency-Key`. */
  readonly isRepeatable: boolean;
};

export type DescribedResponse = Omit<Operation['responses'][number], 'body' | 'events'> & {
  readonly [Field in 'body' | 'events']?: JsonSchema | undefined;
};

export interface DescribedEvent {
  readonly type: string;
  readonly description: string;
  readonly version: number;
  /** Absent if the service handles this event of another program. */
  readonly source?: string | undefined;
  readonly data: JsonSchema;
}

export interface ServiceDescription {
  readonly operations: Readonly<Record<string, DescribedOperation>>;
  readonly events: readonly DescribedEvent[];
  /** The schemas that others refer to, by their name among the components of a document. */
  readonly schemas: Readonly<Record<string, JsonSchema>>;
}

/** `input`: as clients send a value. `output`: as they receive it. */
type Convert = (schema: z.ZodType, io: 'input' | 'output') => JsonSchema;

export const describeOperation = (operation: Operation, convert: Convert, storesResponses: boolean): DescribedOperation => {
  const { method, access, params, query, headers, body } = operation;
  const responses = Object.entries(operation.responses).map(([status, { body: result, events, ...response }]) => [
    status,
    { ...response, body: result && convert(result, 'output'), events: events && convert(events, 'output') },
  ]);
  return {
    ...operation,
    params: params && convert(params, 'input'),
    query: query && convert(query, 'input'),
    headers: headers && convert(headers, 'input'),
    body: body && convert(body, 'input'),
    responses: Object.fromEntries(responses) as DescribedOperation['responses'],
    isRepeatable: storesResponses && method === 'post' && access !== 'anyone',
  };
};

type StandardSchema = { readonly '~standard': object };
type DeclaredEvent = Partial<Pick<DescribedEvent, 'version' | 'description'>> & { readonly data: StandardSchema };

interface Described {
  readonly service: string;
  readonly routers: readonly Routers[];
  readonly storesResponses: boolean;
  readonly events?: EventSchemas | undefined;
  readonly handles?: (type: string) => boolean;
}

export const descriptionRoutes = (described: Described): AppMiddleware =>
  new Router<PrincipalState>({ sensitive: true })
    .get(descriptionPath, (ctx) => {
      ctx.body = describeService(described);
    })
    .routes();

const describeService = ({ service, routers, storesResponses, events = {}, handles }: Described): ServiceDescription => {
  const schemas: Record<string, JsonSchema> = {};
  const convert = (schema: StandardSchema, io: 'input' | 'output', target = 'draft-2020-12'): JsonSchema => {
    const { $schema: _dialect, ...converted } = toJsonSchema(schema, io, target);
    // Some OpenAPI tools know only the older keyword.
    const text = JSON.stringify(converted).replaceAll(/(?<="|"#\/)\$defs\b/g, 'definitions');
    if (!text.includes('"$ref":"#')) return converted;
    // A recursive or named schema refers to its own root, which must have a place in the whole document.
    const name = `${service}.${Object.keys(schemas).length + 1}`;
    const root = (schemas[name] = JSON.parse(text.replaceAll('"$ref":"#', `"$ref":"#/components/schemas/${name}`)) as JsonSchema);
    // A named schema is only a $ref. This returns its definition, so that the documents can list its fields.
    const definitions = root['definitions'] as Record<string, JsonSchema> | undefined;
    return definitions?.[root.$ref?.split('/').at(-1) ?? ''] ?? root;
  };
  const operations = routers
    .flatMap(({ router, openRouter }) => [...listOperations(router), ...listOperations(openRouter)])
    .map(([name, operation], index, all) => {
      const isRepeated = all.findIndex(([other]) => other === name) < index;
      return [`${service}.${name}${isRepeated ? index : ''}`, describeOperation(operation, convert, storesResponses)] as const;
    });
  const ownEvents = Object.entries(events).filter(([type]) => !Object.hasOwn(catalog, type));
  return {
    operations: Object.fromEntries(operations),
    events: ownEvents.map(([type, value]) => {
      const { data, version = 1, description = '' } = ('~standard' in value ? { data: value } : value) as DeclaredEvent;
      const source = type.startsWith(`${service}.`) || !handles?.(type) ? `/${service}` : undefined;
      return { type, description, version, source, data: convert(data, 'input', 'draft-07') };
    }),
    schemas,
  };
};

/** By Standard JSON Schema, which zod and other libraries implement. A schema that cannot be converted allows anything, and says why. */
const toJsonSchema = (schema: StandardSchema, io: 'input' | 'output', target: string): JsonSchema => {
  try {
    const { jsonSchema } = schema['~standard'] as Partial<z.ZodType['~standard']>;
    return jsonSchema?.[io]({ target, libraryOptions: { unrepresentable: 'any' } }) ?? {};
  } catch (error) {
    return { description: `This schema cannot be shown: ${messageOf(error)}` };
  }
};
