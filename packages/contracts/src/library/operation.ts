import type { z } from 'zod';
import type { ProblemCode } from './problems.js';

/** The roles of API keys. A caller without a role is a customer. */
export const keyRoles = ['storefront', 'warehouse', 'admin'] as const;

export type Role = (typeof keyRoles)[number];

type Texts = Readonly<Record<string, string>>;

/** A request that clients can send as it is, once the ids in it exist. The contract tests send each of them. */
export interface RequestExample<Body = unknown> {
  readonly summary: string;
  readonly params?: Texts;
  readonly query?: Readonly<Record<string, string | number | boolean>>;
  readonly headers?: Texts;
  readonly body?: Body;
  /** The role that this example needs when the operation itself is open to users. */
  readonly role?: 'admin';
  /** The expected status, or the code of the expected problem. */
  readonly leadsTo: number | ProblemCode;
}

export interface OperationResponse {
  readonly description: string;
  readonly body?: z.ZodType;
  /** Instead of a body: the data of each server-sent event. */
  readonly events?: z.ZodType;
  readonly contentType?: string;
  /** The content type of a binary file that the request can ask for instead. */
  readonly binaryType?: string;
  readonly headers?: readonly ('ETag' | 'Location' | 'Set-Cookie' | 'Content-Disposition')[];
}

/** One method of one route: its path, access and input. Services mount it, and the OpenAPI document is generated from it. */
export interface Operation<
  Params extends z.ZodObject = z.ZodObject,
  Query extends z.ZodObject = z.ZodObject,
  Body extends z.ZodType = z.ZodType,
> {
  readonly method: 'get' | 'post' | 'put' | 'patch' | 'delete';
  /** As in OpenAPI: `/api/orders/{id}`. */
  readonly path: `/${string}`;
  /** The heading under which `/docs` lists it. */
  readonly tag: string;
  readonly summary: string;
  readonly description?: string;
  readonly access: 'anyone' | 'user' | 'admin';
  /** With the access `admin`: other roles that have access too. */
  readonly alsoFor?: readonly string[];
  /** The setting without which the route does not exist. */
  readonly onlyWith?: 'AUTH_MODE=static' | 'AUTH_MODE=oidc' | 'PAYMENT_GATEWAY=stripe' | 'PAYMENT_GATEWAY=simulated';
  readonly params?: Params;
  readonly query?: Query;
  readonly headers?: z.ZodObject;
  readonly body?: Body;
  readonly bodyOptional?: true;
  /** By status; the first one below 300 is the default. */
  readonly responses: Readonly<Record<number, OperationResponse>>;
  /** Problems beyond those that all operations share. */
  readonly problems?: readonly ProblemCode[];
  /** Those of `problems` that come with `Retry-After`, although their status usually does not. */
  readonly temporaryProblems?: readonly ProblemCode[];
  readonly examples: Readonly<Record<string, RequestExample<z.input<Body>>>>;
}

type Nothing = z.ZodObject<Readonly<Record<string, never>>>;

/** Keeps the types of path parameters, query and body, so that a handler receives them as they were parsed. */
export const defineOperation = <
  Params extends z.ZodObject = Nothing,
  Query extends z.ZodObject = Nothing,
  Body extends z.ZodType = Nothing,
>(
  operation: Omit<Operation<Params, Query, Body>, 'examples'> & Partial<Pick<Operation<Params, Query, Body>, 'examples'>>,
): Operation<Params, Query, Body> => ({ examples: {}, ...operation });

/** Ids that the examples use. */
export const exampleIds = {
  /** A manual order that is not paid yet. */
  openOrder: '01a1fcaa-8b52-7417-a60b-52b7150fb667',
  /** Paid, and neither sent nor cancelled. */
  confirmedOrder: '01a1fcab-1f0e-7c52-9d3a-6a1d8d2f4b10',
  deliveredOrder: '01a1fcab-7b61-7e0c-8f43-0c6e5b1f9a77',
  /** Confirmed, with several pieces of goods in its first line. */
  orderWithItems: '01a1fcab-3c52-7d19-a7e4-2b9c5f0e8d31',
  /** Two pieces of its first line have left in parcel 1, and one of them is in the open return 1. */
  partlySentOrder: '01a1fcab-5e07-7a84-b1c6-9f3d7a2e4c58',
  /** Its refund `stoppedRefund` has failed. */
  orderWithStoppedRefund: '01a1fcab-8a70-7f1d-9054-1d7f6c2a0b88',
  stoppedRefund: '01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e',
  unknownOrder: '00000000-0000-7000-8000-000000000000',
  /** Not even an event of another producer has it as its subject. */
  unknownSubject: '00000000-0000-7000-8000-00000000dead',
  voucherCode: '7GKQ-M2XW-94TB',
  grantedVoucherCode: '5HNP-R8CD-3VYE',
  unknownVoucherCode: '2222-2222-2222',
  replay: '01a1fcac-2d4e-7a31-9b5c-7d8e9f0a1b2c',
  deadLetter: 'payment.7d9f2c14-3b6a-4e0f-9a55-1c2d3e4f5a6b',
  unknownDeadLetter: 'payment.00000000-0000-4000-8000-000000000000',
} as const;
