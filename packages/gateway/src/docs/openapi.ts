import { type Operation, operations, type RequestExample } from '@ordermill/contracts';
import { schemas } from '@ordermill/contracts/internal';
import { type DescribedOperation, describeOperation, type ServiceDescription } from '@ordermill/service-kit/internal';
import { responseHeaders, responsesOf, shareResponses } from './openapi-responses.js';
import { type JsonSchema, sampleOf, schemasOf, toJsonSchemas, version } from './schemas.js';

const tags = [
  { name: 'Orders', description: 'Place, follow and cancel orders.' },
  { name: 'Payments', description: 'Pay orders by card, and refund payments.' },
  { name: 'Vouchers', description: 'List your vouchers. Admins can also grant and revoke vouchers.' },
  {
    name: 'Events',
    description: 'Read the archive of all events, add events, and send events to a service again. For the role `admin`.',
  },
  { name: 'Operations', description: 'Monitor the system and handle failed messages. For the role `admin`.' },
  { name: 'Session', description: 'Sign in and out in a browser, with a session cookie instead of a token.' },
  { name: 'Health', description: 'Health checks and metrics. They need no token.' },
];

const description = `Place and pay orders, and use vouchers. You see only your own; orders, payments and vouchers of other users return 404.

**Requests.** Bodies are JSON in UTF-8, up to 1 MiB. Unknown fields return 400. Money is a decimal string such as \`"207.00"\`.

**Responses.** Every documented field is present. It is \`null\` when it has no value.

**Errors** are problem details (RFC 9457) with a \`code\`. Every path can return 404 \`not_found\`, 405 \`method_not_allowed\` with \`Allow\`, and
400 \`malformed_request\` if the request is not valid HTTP.

**Rate limits.** \`RateLimit\` shows how many requests are left. Beyond the limit you get 429 with \`Retry-After\`.

The system also publishes events: see [/docs/events](/docs/events).`;

const securitySchemes = {
  bearer: {
    type: 'http',
    scheme: 'bearer',
    description:
      'An API key, or a token of the OpenID provider. In development `thisisajwttoken`, or `thisisanadmintoken` for an admin.',
  },
  session: {
    type: 'apiKey',
    in: 'cookie',
    name: 'ordermill',
    description:
      'The cookie that `/auth/sign-in` sets; over HTTPS its name is `__Host-ordermill`. Requests that change data must come from a page of this site: browsers then send `Sec-Fetch-Site: same-origin` or the `Origin` of this site. If a request also has an Authorization header, the cookie is ignored.',
  },
};

const idempotencyKey = {
  name: 'Idempotency-Key',
  in: 'header',
  required: false,
  description:
    'Makes the request safe to repeat. For 24 hours the same key and body return the same response, and the work is done once. The statuses 402, 409 and 422 are stored too: use a new key for a new attempt.',
  schema: { type: 'string', minLength: 1, maxLength: 255 },
} as const;

/** The HTTP API as OpenAPI 3.1, generated from the schemas that validate its requests. */
export const openApi = (paymentGateway?: string, added: readonly ServiceDescription[] = []): object => {
  // A shop with a payment provider of its own has neither Stripe's webhook nor the simulated payment page.
  const isCustom = paymentGateway === 'custom';
  const entries = Object.entries(operations).filter(
    ([, { onlyWith }]) => !(isCustom && onlyWith?.startsWith('PAYMENT_GATEWAY=')),
  );
  const { StripeEvent: _omitted, ...requestsWithoutStripe } = schemas.requests;
  const all = entries.map(([, operation]) => operation);
  const inputs = all
    .flatMap(({ params, query, headers, body }) => [params, query, headers, body])
    .filter((one) => one !== undefined);
  const outputs = all.flatMap((operation) =>
    Object.values(operation.responses).flatMap(({ body, events }) => body ?? events ?? []),
  );
  const target = 'draft-2020-12';
  const input = toJsonSchemas(isCustom ? requestsWithoutStripe : schemas.requests, inputs, { io: 'input', target });
  const output = toJsonSchemas(schemas.responses, outputs, { io: 'output', target });

  const convert = (schema: NonNullable<Operation['body']>, io: 'input' | 'output'): JsonSchema =>
    (io === 'input' ? input : output).schemaOf(schema);
  const byId: Readonly<Record<string, DescribedOperation>> = Object.fromEntries([
    ...entries.map(([id, operation]) => [id, describeOperation(operation, convert, true)] as const),
    ...added.flatMap((service) => Object.entries(service.operations)),
  ]);
  const described = Object.entries(byId).map(([operationId, operation]) => ({
    operationId,
    tags: [operation.tag],
    summary: operation.summary,
    ...descriptionOf(operation),
    security: operation.access === 'anyone' ? [] : [{ bearer: [] }, { session: [] }],
    ...inputOf(operation),
    responses: responsesOf({ operation, sampleOf: (schema) => sampleOf(schema, output.components) }),
  }));
  const { operations: documented, responses } = shareResponses(described);
  const paths: Record<string, Record<string, object>> = {};
  for (const operation of documented) {
    const { method = 'get', path = '' } = byId[operation.operationId] ?? {};
    (paths[path] ??= {})[method] = operation;
  }
  const addedTags = new Set(
    Object.values(byId)
      .map(({ tag }) => tag)
      .filter((tag) => !tags.some(({ name }) => name === tag)),
  );

  return {
    openapi: '3.1.1',
    info: {
      title: 'Ordermill',
      version,
      summary: 'The HTTP API of Ordermill.',
      description,
      license: { name: 'MIT', identifier: 'MIT' },
    },
    servers: [{ url: '/', description: 'This gateway.' }],
    tags: [...tags, ...[...addedTags].map((name) => ({ name }))],
    paths,
    components: {
      schemas: { ...input.components, ...output.components, ...schemasOf(added) },
      parameters: { IdempotencyKey: idempotencyKey },
      responses,
      headers: responseHeaders,
      securitySchemes,
    },
  };
};

const descriptionOf = ({
  description: own,
  access,
  alsoFor = [],
  onlyWith,
}: DescribedOperation): { readonly description?: string } => {
  const lines = [
    ...(own ? [own] : []),
    ...(access === 'admin' ? [`Needs the role \`${[...alsoFor, 'admin'].join('` or `')}\`.`] : []),
    ...(onlyWith ? [`Only with \`${onlyWith}\`.`] : []),
  ];
  return lines.length > 0 ? { description: lines.join('\n\n') } : {};
};

type Examples = Operation['examples'];

/** The parameters and the body of an operation. */
const inputOf = (operation: DescribedOperation): object => {
  const { params, query, headers, body, examples } = operation;
  const parameters = Object.entries({ params, query, headers }).flatMap(([place, schema]) =>
    schema ? parametersIn(place as keyof typeof locations, schema, examples) : [],
  );
  const repeatable = operation.isRepeatable ? [{ $ref: '#/components/parameters/IdempotencyKey' }] : [];
  return {
    parameters: [...parameters, ...repeatable],
    ...(body && {
      requestBody: {
        required: !operation.bodyOptional,
        content: { 'application/json': { schema: body, ...examplesOf(examples, (example) => example.body) } },
      },
    }),
  };
};

const locations = { params: 'path', query: 'query', headers: 'header' } as const;

const parametersIn = (place: keyof typeof locations, { properties = {}, required = [] }: JsonSchema, examples: Examples) =>
  Object.entries(properties).map(([name, property]) => {
    const { description: own, ...schema } = typeof property === 'boolean' ? {} : property;
    return {
      name,
      in: locations[place],
      required: required.includes(name),
      ...(own === undefined ? {} : { description: own }),
      schema,
      ...examplesOf(examples, (example) => example[place]?.[name]),
    };
  });

const examplesOf = (examples: Examples, valueIn: (example: RequestExample) => unknown) => {
  const found = Object.entries(examples).flatMap(([name, example]) => {
    const value = valueIn(example);
    return value === undefined ? [] : [[name, { summary: example.summary, value }] as const];
  });
  return found.length > 0 ? { examples: Object.fromEntries(found) } : {};
};
