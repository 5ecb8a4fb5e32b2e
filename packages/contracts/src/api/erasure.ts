import type { z } from 'zod';
import { approvalEventsOf } from '../events/approval.js';
import { catalog } from '../events/catalog.js';
import { listMarkedFields, type PersonalOptions } from '../events/personal.js';
import { orderNote } from './back-office.js';
import { checkoutBody, checkoutResponse } from './checkout.js';
import { orderResponse } from './orders.js';
import { paymentResponse, refund, refundBody } from './payments.js';

/** Replaces the value of each field with this name in some JSON. */
export interface ErasureRule {
  readonly name: string;
  readonly holds: 'text' | 'object';
  readonly erasedAs: string | null;
  readonly unless?: PersonalOptions['unless'];
}

export interface ErasureRules {
  /** For all data about the orders of the user. */
  readonly everywhere: readonly ErasureRule[];
  /** Further rules by the type of an event, in which `%` stands for any service, or by a key of `erasedResponses`. They run first. */
  readonly byType: Readonly<Record<string, readonly ErasureRule[]>>;
  /** The names of the fields in which the pseudonym replaces the user's id. */
  readonly userIds: readonly string[];
}

/** The responses with personal data that services store for an Idempotency-Key. Each core finds its own among the stored responses. */
export const erasedResponses: Readonly<Record<string, z.ZodType>> = {
  'order response': orderResponse,
  'note response': orderNote,
  'payment response': paymentResponse,
  'refund response': refund,
  'checkout response': checkoutResponse,
};

/** Derives the rules from the marks in the shop's events and responses, and in the `internalEvents` of its services, given by type. */
export const deriveErasureRules = (internalEvents: Readonly<Record<string, z.ZodType>> = {}): ErasureRules => {
  const published = [...Object.values(catalog), approvalEventsOf('%').rejected];
  const schemas: Readonly<Record<string, z.ZodType>> = {
    ...Object.fromEntries(published.map(({ type, data }) => [type, data])),
    ...erasedResponses,
    // Only internal events store the personal fields of these requests, and the archive must know their names without those events.
    'checkout request': checkoutBody,
    'refund request': refundBody,
    ...internalEvents,
  };
  const everywhere = new Map<string, ErasureRule>();
  const byType: Record<string, ErasureRule[]> = {};
  const userIds = new Set<string>();
  for (const [type, schema] of Object.entries(schemas))
    for (const { path, holds, mark, isCovered } of listMarkedFields(schema)) {
      if (mark === undefined || mark.kind === 'not-personal') continue;
      const name = path.at(-1) ?? '';
      if (holds === 'other' || !/^\w+$/.test(name))
        throw new TypeError(`${path.join('.')} of ${type} cannot be erased. Mark only a named field that is a text or an object`);
      if (mark.kind !== 'personal') {
        if (!isCovered) userIds.add(name);
        continue;
      }
      const { erasedAs = 'erased', onlyHere, unless } = mark;
      const rule = { name, holds, erasedAs: holds === 'object' ? null : erasedAs };
      if (!onlyHere) everywhere.set(`${name} ${holds}`, rule);
      else if (!isCovered) (byType[type] ??= []).push({ ...rule, unless });
    }
  return { everywhere: [...everywhere.values()], byType, userIds: [...userIds] };
};
