import { STATUS_CODES } from 'node:http';
import { type Problem, type ProblemCode, problems } from '@ordermill/contracts';
import type { ProblemMeaning } from '@ordermill/contracts/internal';
import type { DescribedOperation, DescribedResponse } from '@ordermill/service-kit/internal';
import { componentOf, type JsonSchema } from './schemas.js';

interface ResponseOptions {
  readonly operation: DescribedOperation;
  readonly sampleOf: (schema: JsonSchema) => unknown;
}

/** Every response of an operation, by status: its results, and its possible errors. */
export const responsesOf = (options: ResponseOptions): Record<string, object> => {
  const { operation } = options;
  const codes = problemsOf(operation);
  const errors = [...new Set(codes.map((code) => problems[code].status))].map((status) => {
    const ofStatus = codes.filter((code) => problems[code].status === status);
    return [status, errorResponse(status, ofStatus, operation)] as const;
  });
  const results = Object.entries(operation.responses).map(
    ([status, response]) => [Number(status), resultResponse(Number(status), response, options)] as const,
  );
  return Object.fromEntries([...errors, ...results]);
};

const resultResponse = (status: number, response: DescribedResponse, { operation, sampleOf }: ResponseOptions) => {
  const { description, contentType = 'application/json', binaryType } = response;
  const described = { description, headers: headersOf(status, operation, response.headers) };
  if (response.events) return { ...described, content: { [contentType]: eventStream(response.events, sampleOf) } };
  if (!response.body) return described;
  const schema = response.body;
  const leading = Object.entries(operation.examples).filter(([, { leadsTo }]) => leadsTo === status);
  const value = sampleOf(schema);
  const examples = Object.fromEntries(leading.map(([name, { summary }]) => [name, { summary, value }]));
  const file = binaryType && { [binaryType]: { schema: { type: 'string', contentMediaType: binaryType } } };
  return { ...described, content: { [contentType]: { schema, examples }, ...file } };
};

/** OpenAPI 3.1 can describe a stream only as a text with embedded JSON. */
const eventStream = (schema: JsonSchema, sampleOf: ResponseOptions['sampleOf']) => {
  const sample = sampleOf(schema);
  const type = typeof sample === 'object' && sample !== null && 'type' in sample ? String(sample.type) : 'message';
  return {
    schema: { type: 'string', contentMediaType: 'text/event-stream', contentSchema: schema },
    examples: { event: { summary: 'One event', value: `id: 42:42:\nevent: ${type}\ndata: ${JSON.stringify(sample)}\n\n` } },
  };
};

const errorResponse = (status: number, codes: readonly ProblemCode[], operation: DescribedOperation) => {
  const examples = codes.flatMap((code) => {
    const leading = Object.entries(operation.examples).filter(([, { leadsTo }]) => leadsTo === code);
    const names = leading.length > 0 ? leading.map(([name]) => name) : [code];
    return names.map((name) => [name, { summary: problems[code].means, value: problemOf(code) }] as const);
  });
  const properties = { status: { const: status }, code: { enum: codes } };
  const isTemporary = codes.every((code) => operation.temporaryProblems?.includes(code));
  return {
    description: codes.map((code) => `\`${code}\`: ${problems[code].means}`).join('\n\n'),
    headers: headersOf(status, operation, isTemporary ? ['Retry-After'] : errorHeaders[status]),
    content: {
      'application/problem+json': {
        schema: { allOf: [{ $ref: componentOf('Problem') }, { properties }] },
        examples: Object.fromEntries(examples),
      },
    },
  };
};

const problemOf = (code: ProblemCode): Problem => {
  const { status, means, fault }: ProblemMeaning = problems[code];
  return {
    type: `https://ordermill.dev/problems/${code}`,
    title: STATUS_CODES[status] ?? 'Error',
    status,
    detail: means,
    code,
    ...(fault ? { errors: [fault] } : {}),
  };
};

/** Whether the operation counts towards the rate limits. Only the gateway's probes and metrics do not. */
const isLimited = ({ path }: DescribedOperation): boolean => !['/health/live', '/health/ready', '/metrics'].includes(path);

/** Whether a browser can call the operation only from a page of this site. */
const isSameOriginOnly = ({ method, access, path }: DescribedOperation): boolean =>
  method !== 'get' && (access !== 'anyone' || path.startsWith('/auth/'));

const apiProblems: readonly ProblemCode[] = [
  'service_unavailable',
  'store_unavailable',
  'identity_provider_unavailable',
  'starting',
  'gateway_timeout',
  'unauthenticated',
];
const bodyProblems: readonly ProblemCode[] = [
  'invalid_request',
  'invalid_json',
  'request_aborted',
  'body_too_large',
  'unsupported_media_type',
  'unsupported_encoding',
];
const keyProblems: readonly ProblemCode[] = ['invalid_request', 'idempotency_key_reused', 'concurrent_update'];

const problemsOf = (operation: DescribedOperation): ProblemCode[] => {
  const { access, method, params, query, headers, body, problems: own = [] } = operation;
  const possible: readonly (readonly [boolean, readonly ProblemCode[]])[] = [
    [true, ['invalid_path', 'internal_error']],
    [isLimited(operation), ['rate_limited', 'unknown_host']],
    [isSameOriginOnly(operation), ['csrf']],
    [access !== 'anyone', apiProblems],
    [access === 'admin', ['forbidden']],
    [params !== undefined, ['invalid_id']],
    [query !== undefined || headers !== undefined, ['invalid_request']],
    [body !== undefined || method === 'post', bodyProblems],
    [operation.isRepeatable, keyProblems],
    [true, own.filter((code) => Object.hasOwn(problems, code))], // an added service can name others
  ];
  return [...new Set(possible.flatMap(([applies, codes]) => (applies ? codes : [])))];
};

const text = (description: string, example: string) => ({ description, schema: { type: 'string', examples: [example] } });
const always = { required: true } as const;

/** The headers of responses, as components. */
export const responseHeaders = {
  'X-Request-Id': {
    ...text('The id of the request. A client can choose it. Every log line about the request has it.', '5f2c9a1e'),
    ...always,
  },
  ETag: { ...text('Changes with the order. For If-Match and If-None-Match.', '"1"'), ...always },
  Location: {
    ...text('The address of the new resource, or the page to open next.', '/api/orders/01a1fcaa-8b52-7417-a60b-52b7150fb667'),
    ...always,
  },
  'Content-Disposition': text('Makes a browser save the file.', 'attachment; filename="orders.csv"'),
  'Set-Cookie': text(
    'The session cookie. Scripts and other sites cannot read it.',
    'ordermill=mWn8…; Path=/; HttpOnly; SameSite=Lax; Max-Age=43200',
  ),
  'RateLimit-Policy': text(
    'The limits of this user and this address: `q` requests in `w` seconds (draft-ietf-httpapi-ratelimit-headers-10).',
    '"address";q=6000;w=60, "user";q=6000;w=60',
  ),
  RateLimit: text(
    'The requests that are left (`r`), and the seconds until the limit starts again (`t`).',
    '"address";r=5999;t=60, "user";r=5999;t=60',
  ),
  'Idempotent-Replayed': {
    description: '`true` when this is the stored response to an earlier request with the same Idempotency-Key.',
    schema: { type: 'string', enum: ['true'] },
  },
  'Retry-After': {
    description: 'Seconds to wait before you try again.',
    schema: { type: 'integer', examples: [1] },
    ...always,
  },
  'WWW-Authenticate': { ...text('How to authenticate.', 'Bearer'), ...always },
} as const;

type HeaderName = keyof typeof responseHeaders;

const errorHeaders: Readonly<Record<number, readonly HeaderName[]>> = {
  401: ['WWW-Authenticate'],
  429: ['Retry-After'],
  503: ['Retry-After'],
};

// The errors that are stored under an Idempotency-Key, as results are.
const replayedErrors: ReadonlySet<number> = new Set([402, 409, 422]);

const headersOf = (status: number, operation: DescribedOperation, own: readonly HeaderName[] = []) => {
  const isReplayed = operation.isRepeatable && (status < 300 || replayedErrors.has(status));
  const names: readonly HeaderName[] = [
    ...own,
    ...(isReplayed ? (['Idempotent-Replayed'] as const) : []),
    ...(isLimited(operation) ? (['RateLimit-Policy', 'RateLimit'] as const) : []),
    'X-Request-Id',
  ];
  return Object.fromEntries(names.map((name) => [name, { $ref: `#/components/headers/${name}` }]));
};

/** Moves error responses that several operations share into components, and leaves references in their places. */
export const shareResponses = <Documented extends { readonly responses: Readonly<Record<string, object>> }>(
  operations: readonly Documented[],
) => {
  const uses = new Map<string, number>();
  for (const response of operations.flatMap(({ responses }) => Object.values(responses))) {
    const json = JSON.stringify(response);
    uses.set(json, (uses.get(json) ?? 0) + 1);
  }
  const shared: Record<string, object> = {};
  const referenceTo = (response: object): object => {
    const json = JSON.stringify(response);
    const codes = [...json.matchAll(/"code":"([a-z_]+)"/g)].map(([, code]) => code).join('-');
    if (codes === '' || uses.get(json) === 1) return response;
    const name = json.includes('Idempotent-Replayed') ? `${codes}-replayable` : codes;
    shared[name] ??= response;
    // Responses with the same codes can have different examples.
    return JSON.stringify(shared[name]) === json ? { $ref: `#/components/responses/${name}` } : response;
  };
  const shortened = operations.map((operation) => ({
    ...operation,
    responses: Object.fromEntries(
      Object.entries(operation.responses).map(([status, response]) => [status, referenceTo(response)]),
    ),
  }));
  return { operations: shortened, responses: shared };
};
