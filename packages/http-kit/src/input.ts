import { parseInput as parseWithSchema } from '@ordermill/kernel';
import type { z } from 'zod';

/** Parses input of a request, such as a body or a query. Throws `invalid_request` with every invalid field, at most 20. */
export const parseInput: <Schema extends z.ZodType>(schema: Schema, value: unknown) => z.output<Schema> = parseWithSchema;

/** Parses the body of a request as `parseInput` does. */
export const parseRequestBody = <Schema extends z.ZodType>(schema: Schema, ctx: { readonly request: object }): z.output<Schema> =>
  parseInput(schema, 'body' in ctx.request ? ctx.request.body : undefined);
