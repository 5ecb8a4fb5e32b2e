import { z } from 'zod';

/** RFC 9457 problem details, `application/problem+json`. */
export const problem = z.object({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  detail: z.string(),
  code: z.string(),
  errors: z.array(z.object({ path: z.string(), message: z.string() })).optional(),
});

export type Problem = z.infer<typeof problem>;

export interface ProblemMeaning {
  readonly status: number;
  readonly means: string;
  /** An example of `errors`, for codes that have them. */
  readonly fault?: { readonly path: string; readonly message: string };
}

/** All problems, by `code`. */
export const problems = {
  invalid_request: {
    status: 400,
    means: 'A field, parameter or header is invalid; `errors` names each.',
    fault: { path: 'amount', message: 'must be more than zero' },
  },
  invalid_json: { status: 400, means: 'The body is not JSON in UTF-8.', fault: { path: 'body', message: 'must be valid JSON' } },
  invalid_id: {
    status: 400,
    means: 'An id in the path is malformed.',
    fault: { path: 'id', message: 'must be a UUID' },
  },
  invalid_path: {
    status: 400,
    means: 'The path is not percent-encoded UTF-8, or it has segments `.` or `..`.',
    fault: { path: 'path', message: 'must be percent-encoded UTF-8' },
  },
  invalid_event: {
    status: 400,
    means: 'The service could not read this event.',
    fault: { path: 'body', message: 'no definition of "order.paid"' },
  },
  invalid_signature: { status: 400, means: 'The signature does not match the body, or is too old.' },
  thin_event: { status: 400, means: 'Stripe sent a thin event, but the webhook needs snapshot events.' },
  request_aborted: { status: 400, means: 'The request ended before its body.' },
  unauthenticated: { status: 401, means: 'There is no token, or it is not valid.' },
  card_declined: { status: 402, means: 'The card was declined. The order can still be paid.' },
  insufficient_funds: { status: 402, means: 'The card has insufficient funds. The order can still be paid.' },
  expired_card: { status: 402, means: 'The card has expired. The order can still be paid.' },
  incorrect_number: { status: 402, means: 'The card number is wrong. The order can still be paid.' },
  incorrect_cvc: { status: 402, means: 'The security code is wrong. The order can still be paid.' },
  lost_card: { status: 402, means: 'The card was declined: it is reported lost. The order can still be paid.' },
  stolen_card: { status: 402, means: 'The card was declined: it is reported stolen. The order can still be paid.' },
  processing_error: { status: 402, means: 'The card could not be charged. The order can still be paid.' },
  amount_too_small: { status: 402, means: 'The amount is below the minimum that the payment gateway charges.' },
  checkout_refused: { status: 402, means: 'The payment gateway refused to open a payment page. `detail` has its reason.' },
  card_entry_hosted: { status: 403, means: 'Cards are entered only on the page of the payment gateway.' },
  csrf: { status: 403, means: 'Requests with a session cookie that change data must come from a page of this site.' },
  forbidden: { status: 403, means: 'The caller lacks the required role.' },
  read_only: { status: 403, means: 'The operations console is in read-only mode.' },
  source_reserved: { status: 403, means: 'Only Ordermill’s own services publish events of this type or source.' },
  not_found: { status: 404, means: 'There is nothing at this path.' },
  order_not_found: { status: 404, means: 'The order does not exist, or belongs to another user.' },
  parcel_not_found: { status: 404, means: 'The order has no parcel with this number.' },
  return_not_found: { status: 404, means: 'The order has no return with this number.' },
  payment_not_found: { status: 404, means: 'The payment does not exist, or belongs to another user.' },
  dispute_not_found: { status: 404, means: 'The payment has no dispute with this id.' },
  refund_not_found: { status: 404, means: 'The payment has no refund with this id.' },
  voucher_not_found: { status: 404, means: 'The voucher does not exist, or belongs to another user.' },
  refused_event_not_found: { status: 404, means: 'The service has no refused event with this id.' },
  dead_letter_not_found: { status: 404, means: 'There is no dead letter with this id.' },
  projection_not_found: { status: 404, means: 'There is no projection with this name.' },
  consumer_not_found: { status: 404, means: 'There is no consumer with this name.' },
  schedule_not_found: { status: 404, means: 'The consumer has no schedule with this name.' },
  saga_not_found: { status: 404, means: 'There is no saga with this name and subject.' },
  job_not_found: { status: 404, means: 'The consumer has no waiting or running job with this id. It may have ended.' },
  timer_not_found: { status: 404, means: 'There is no timer with this key. It may have fired.' },
  replay_not_found: { status: 404, means: 'There is no replay with this id.' },
  crash_test_not_found: { status: 404, means: 'No crash test was started.' },
  redrive_not_found: { status: 404, means: 'There is no redrive job with this id since the process started.' },
  order_not_cancellable: {
    status: 409,
    means: 'The order has been delivered, or it has been sent and only an admin can cancel it.',
  },
  order_not_sendable: { status: 409, means: 'Only a confirmed or partly sent order that is not on hold can be sent.' },
  order_not_changeable: { status: 409, means: 'The order has been sent or cancelled. To cancel items, it must also be paid.' },
  order_erased: { status: 409, means: 'The personal data of the order was erased, so it takes no new personal data.' },
  order_not_deliverable: { status: 409, means: 'Only a sent order can be delivered.' },
  order_not_returnable: { status: 409, means: 'Nothing of the order has been sent, or the order is cancelled.' },
  partly_sent: { status: 409, means: 'Only a part of the order has left. Send, deliver or cancel it by parcels and items.' },
  fulfilment_not_manual: { status: 409, means: 'Timers send the orders of this shop. Parcels need `FULFILMENT=manual`.' },
  return_closed: { status: 409, means: 'The return has been received or cancelled.' },
  already_paid: { status: 409, means: 'The order is paid already.' },
  payment_not_manual: { status: 409, means: 'The order is paid automatically, not by card.' },
  payment_not_payable: { status: 409, means: 'The payment is closed, or 20 cards or payment pages were tried.' },
  payment_in_progress: { status: 409, means: 'Another attempt to pay the order is in progress.' },
  payment_not_captured: { status: 409, means: 'The payment was not captured, so there is nothing to refund or to release.' },
  payment_disputed: { status: 409, means: 'The payment has an open dispute.' },
  dispute_ended: { status: 409, means: 'The dispute has ended with another outcome.' },
  reference_used: { status: 409, means: 'The order has other money with this reference.' },
  payment_not_withdrawable: { status: 409, means: 'No admin has recorded money for the order, or a payment provider took it.' },
  payment_has_refund: { status: 409, means: 'The payment has a refund, so it can no longer be withdrawn.' },
  refund_owed: {
    status: 409,
    means:
      'The refund belongs to a cancellation, a full refund or a surplus payment, or the chargeback that stopped it was repaid.',
  },
  refund_manual: { status: 409, means: 'The payment gateway never had this money. Return it yourself, and record it as paid.' },
  refund_not_stopped: { status: 409, means: 'The refund is in progress, or has succeeded.' },
  voucher_not_revocable: { status: 409, means: 'The voucher is in use, has expired, or was earned by an order.' },
  redrive_window_passed: { status: 409, means: 'The dead letter is too old to redrive without `force`.' },
  dead_letters_limited: {
    status: 409,
    means: 'The dead-letter queue has a delivery limit. More reads would delete its messages.',
  },
  dead_letters_busy: { status: 409, means: 'Another operator is reading these dead letters. Try again in a moment.' },
  consumer_not_running: { status: 409, means: 'No instance of this release runs the consumer. Start one, then try again.' },
  schedule_dormant: { status: 409, means: 'No running instance declares the schedule.' },
  saga_not_running: { status: 409, means: 'The saga has not started, or has ended.' },
  job_not_tracked: { status: 409, means: 'Only the jobs of a consumer with `trackJobs` can be cancelled.' },
  timer_protected: {
    status: 409,
    means: 'An order, a payment or a saga depends on the timer. `detail` says what to do instead.',
  },
  rebuild_cancelling: { status: 409, means: 'A rebuild of the projection is being cancelled.' },
  rebuild_not_running: { status: 409, means: 'No rebuild of the projection is running.' },
  erasure_blocked: { status: 409, means: 'Services may still write data of the user. `detail` says what to do first.' },
  event_id_taken: { status: 409, means: 'Another event of the same source has this id.' },
  version_mismatch: { status: 412, means: 'The order has changed: its version is not in If-Match.' },
  body_too_large: { status: 413, means: 'The body is larger than 1 MiB.' },
  unsupported_media_type: { status: 415, means: 'Content-Type is not application/json.' },
  unsupported_encoding: { status: 415, means: 'Content-Encoding is not gzip, deflate or br.' },
  unknown_host: { status: 421, means: 'This host name is not accepted. In development use localhost, or set PUBLIC_URL.' },
  total_mismatch: {
    status: 422,
    means: 'The amount is not the sum of the items.',
    fault: { path: 'amount', message: 'the items add up to 3 JPY, not 4' },
  },
  no_items: { status: 422, means: 'The order has only an amount, or it has no goods for a parcel.' },
  quantity_exceeded: {
    status: 422,
    means: 'A line has fewer pieces available for this step.',
    fault: { path: 'lines.0.quantity', message: 'line 0 has only 3 pieces left to cancel' },
  },
  refund_not_allowed: {
    status: 422,
    means: 'The order cost nothing, or these items are the whole order, which is refunded in full. Leave out `refund`.',
  },
  refund_exceeds_captured: { status: 422, means: 'The refund exceeds the captured amount.' },
  idempotency_key_reused: { status: 422, means: 'The Idempotency-Key was used for another request.' },
  rate_limited: { status: 429, means: 'Too many requests per minute from this user or address.' },
  too_many_streams: { status: 429, means: 'The user has 20 streams open.' },
  internal_error: { status: 500, means: 'The request could not be completed. Its id is in X-Request-Id.' },
  service_unavailable: { status: 503, means: 'The service cannot be reached. Try again in a moment.' },
  store_unavailable: { status: 503, means: 'The database cannot be reached. Try again in a moment.' },
  identity_provider_unavailable: {
    status: 503,
    means: 'The identity provider cannot be reached. Try again in a moment.',
  },
  broker_unavailable: { status: 503, means: 'RabbitMQ cannot be reached. Try again in a moment.' },
  gateway_unavailable: {
    status: 503,
    means: 'The payment gateway did not answer. Check the status of the payment in a moment.',
  },
  concurrent_update: { status: 503, means: 'Another request is changing the same data. Try again in a moment.' },
  starting: { status: 503, means: 'The service is starting. Try again in a moment.' },
  gateway_timeout: { status: 504, means: 'The service did not answer in time.' },
} as const satisfies Readonly<Record<string, ProblemMeaning>>;

export type ProblemCode = keyof typeof problems;
