// Names of the first release. tools/releases/c1d40ef/upgrading.md says what replaces those that were removed.
import type { z } from 'zod';
import { eventOperations } from './api/events.js';
import { voucherOperations } from './api/vouchers.js';
import { deadLetterOperations } from './library/console/dead-letters.js';
import { rebuildResponse, systemOperations } from './library/console/system.js';

export {
  /** @deprecated Use `discardManyResponse`. */
  discardManyResponse as discardResponse,
  /** @deprecated Use `DiscardManyResponse`. */
  type DiscardManyResponse as DiscardResponse,
  /** @deprecated Use `maxLettersAtOnce`. */
  maxLettersAtOnce as mostLettersAtOnce,
  /** @deprecated Use `redriveManyResponse`. */
  redriveManyResponse as redriveResponse,
  /** @deprecated Use `RedriveManyResponse`. */
  type RedriveManyResponse as RedriveResponse,
} from './library/console/dead-letters.js';
export {
  /** @deprecated Use `OperationResponse`. */
  type OperationResponse as OperationAnswer,
} from './library/operation.js';
export {
  /** @deprecated Use `auditEntry`. */
  auditEntry as operationResponse,
  /** @deprecated Use `auditPage`. */
  auditPage as operationPage,
  /** @deprecated Use `systemQuery`. */
  systemQuery as opsQuery,
} from './library/console/system.js';
export {
  /** @deprecated Use `DomainEvent`. */
  type DomainEvent as Happened,
} from './events/catalog.js';

const present = <Schema>(schema: Schema | undefined): Schema => {
  if (schema === undefined) throw new TypeError('an operation lacks a schema that a deprecated name stands for');
  return schema;
};

/** @deprecated Use `systemOperations.listActivity.query`. */
export const activityQuery = present(systemOperations.listActivity.query);
/** @deprecated Use `systemOperations.listAudit.query`. */
export const opsListQuery = present(systemOperations.listAudit.query);
/** @deprecated Use `systemOperations.rebuildProjection.body`. */
export const rebuildBody = present(systemOperations.rebuildProjection.body);
/** @deprecated Use `systemOperations.rebuildProjection.params`. */
export const projectionNameParam = present(systemOperations.rebuildProjection.params).shape.name;
/** @deprecated Use `deadLetterOperations.getDeadLetter.params`. */
export const deadLetterIdParam = present(deadLetterOperations.getDeadLetter.params).shape.id;
/** @deprecated Use `eventOperations.getReplay.params`. */
export const replayIdParam = present(eventOperations.getReplay.params).shape.id;
/** @deprecated Use `voucherOperations.getVoucher.params`. */
export const voucherCodeParam = present(voucherOperations.getVoucher.params).shape.code;
/** @deprecated Use `systemOperations.listActivity.query`. */
export type ActivityQuery = z.infer<NonNullable<typeof systemOperations.listActivity.query>>;
/** @deprecated Use `rebuildResponse`. */
export const rebuildStatus = rebuildResponse.shape.status;

type Redriven = z.ZodObject<{ id: z.ZodString; status: z.ZodLiteral<'redriven'> }>;
/** @deprecated Use `deadLetterOperations.redriveDeadLetter.responses`. */
export const redriveOneResponse = present(deadLetterOperations.redriveDeadLetter.responses[200]?.body) as Redriven;
/** @deprecated Use `deadLetterOperations.redriveDeadLetter.responses`. */
export type RedriveOneResponse = z.infer<Redriven>;

/** @deprecated Use `deriveErasureRules`. This is the list of 0.4.0, and it lacks later fields. */
export const personalFields = {
  /** With the texts that replace them. */
  texts: {
    'description|name|email|phone|company|note|returnUrl|trackingNumber|trackingUrl': 'erased',
    brand: 'unknown',
    lastFour: '',
  },
  /** Objects without further objects in them. They become null. */
  objects: 'customer|shippingAddress|metadata|shipment',
  /** In other events, `reference` matches a payment with the bank or the payment gateway. */
  referenceByType: { 'order.created': 'null', 'payment.refund-paid-elsewhere': '"erased"' },
  /** In other events, `reason` is a code and not a person's words. */
  reasonByType: { 'order.return-opened': '"erased"' },
} as const;
