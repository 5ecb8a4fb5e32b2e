import { z } from 'zod';
import { textLike } from '../events/fields.js';
import { defineOperation } from '../library/operation.js';
import { shopResponse } from './shop.js';

const role = z.enum(['admin', 'warehouse']).nullable();

/** The current user and the way to sign in. */
export const sessionResponse = z.object({
  mode: z.enum(['static', 'oidc', 'none']).meta({
    description:
      '`static`: choose an account, in development. `oidc`: sign in at an OpenID provider. `none`: an operations console on this machine, without sign-in.',
  }),
  user: z.object({ id: textLike('demo'), name: textLike('demo'), role }).nullable(),
  accounts: z
    .array(z.object({ name: textLike('demo'), role }))
    .meta({ description: 'Accounts that need no password, in development.' }),
  shop: shopResponse.optional().meta({ description: 'Absent in an operations console without a shop.' }),
});

export type SessionResponse = z.infer<typeof sessionResponse>;

export const signInBody = z.strictObject({ name: z.string() });

/** The page that ends the session at the OpenID provider. */
export const signOutResponse = z.object({ redirect: textLike('https://id.example.org/session/end') });

const common = { tag: 'Session', access: 'anyone' } as const;

const headers = z.object({
  'Sec-Fetch-Site': z.literal('same-origin').optional().meta({
    description: 'Set by browsers. Without it, `Origin` must be this site.',
  }),
});
const fromHere = { 'Sec-Fetch-Site': 'same-origin' };
const cookie = { headers: ['Set-Cookie'] } as const;

export const sessionOperations = {
  getSession: defineOperation({
    ...common,
    method: 'get',
    path: '/auth/session',
    summary: 'Get the current user',
    responses: { 200: { description: 'The user, or null.', body: sessionResponse } },
    problems: ['store_unavailable'],
    examples: { now: { summary: 'Now', leadsTo: 200 } },
  }),

  signInAs: defineOperation({
    ...common,
    method: 'post',
    path: '/auth/sign-in',
    summary: 'Sign in with a development account',
    onlyWith: 'AUTH_MODE=static',
    headers,
    body: signInBody,
    responses: { 204: { description: 'The session cookie is set.', ...cookie } },
    problems: ['store_unavailable'],
    examples: {
      demo: { summary: 'The user demo', headers: fromHere, body: { name: 'demo' }, leadsTo: 204 },
      unknownAccount: { summary: 'An unknown account', headers: fromHere, body: { name: 'unknown' }, leadsTo: 'invalid_request' },
      foreign: { summary: 'From another site', body: { name: 'demo' }, leadsTo: 'csrf' },
    },
  }),

  beginSignIn: defineOperation({
    ...common,
    method: 'get',
    path: '/auth/sign-in',
    summary: 'Sign in at the OpenID provider',
    description: 'For browsers. Uses the authorization code flow with PKCE.',
    onlyWith: 'AUTH_MODE=oidc',
    query: z.object({
      returnTo: z.string().optional().meta({ description: 'The page of this site to open after the sign-in.' }),
    }),
    responses: { 302: { description: 'Redirects to the provider.', headers: ['Location', 'Set-Cookie'] } },
    problems: ['store_unavailable', 'identity_provider_unavailable'],
    examples: { orders: { summary: 'To the orders', query: { returnTo: '/orders' }, leadsTo: 302 } },
  }),

  endSignIn: defineOperation({
    ...common,
    method: 'get',
    path: '/auth/callback',
    summary: 'Complete the sign-in at the OpenID provider',
    description: 'Redirects to the requested page, or after a failure to `/sign-in` with the parameter `problem`.',
    onlyWith: 'AUTH_MODE=oidc',
    query: z.object({
      state: z.string().optional().meta({ description: 'Identifies the sign-in.' }),
      code: z.string().optional().meta({ description: 'The authorization code.' }),
    }),
    responses: { 302: { description: 'Redirects to the requested page, with a session.', headers: ['Location', 'Set-Cookie'] } },
    problems: ['store_unavailable', 'identity_provider_unavailable'],
    examples: { late: { summary: 'An unknown sign-in', query: { state: 'unknown', code: 'any' }, leadsTo: 302 } },
  }),

  signOut: defineOperation({
    ...common,
    method: 'post',
    path: '/auth/sign-out',
    summary: 'Sign out',
    headers,
    responses: {
      204: { description: 'The session has ended.', ...cookie },
      200: {
        description: 'The session has ended here. The body has the page that ends it at the provider.',
        body: signOutResponse,
        ...cookie,
      },
    },
    problems: ['store_unavailable'],
    examples: {
      here: { summary: 'From this site', headers: fromHere, leadsTo: 204 },
      foreign: { summary: 'From another site', leadsTo: 'csrf' },
    },
  }),
} as const;
