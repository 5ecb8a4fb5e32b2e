import * as consumers from '../library/console/consumers.js';
import * as controls from '../library/console/controls.js';
import * as letters from '../library/console/dead-letters.js';
import * as jobs from '../library/console/jobs.js';
import * as journeys from '../library/console/journeys.js';
import { lostEventOperations } from '../library/console/lost-events.js';
import { retryOperations } from '../library/console/retries.js';
import * as replays from '../library/console/replays.js';
import * as sagas from '../library/console/sagas.js';
import { statusOperations } from '../library/console/status.js';
import * as system from '../library/console/system.js';
import { historyEntry } from '../library/history.js';
import type { Operation } from '../library/operation.js';
import { problem } from '../library/problems.js';
import * as backOffice from './back-office.js';
import * as checkout from './checkout.js';
import * as events from './events.js';
import { healthOperations, liveResponse, readyResponse } from './health.js';
import { addressInput } from './order-details.js';
import * as progress from './order-progress.js';
import * as orders from './orders.js';
import { parcelOperations } from './parcels.js';
import * as reports from './payment-reports.js';
import * as payments from './payments.js';
import { orderPolicyOperations, paymentPolicyOperations } from './policies.js';
import * as session from './session.js';
import * as users from './users.js';
import * as vouchers from './vouchers.js';

/** All operations of the API, by id. */
export const operations: Readonly<Record<string, Operation>> = {
  ...orders.orderOperations,
  ...reports.paymentReportOperations,
  ...backOffice.backOfficeOperations,
  ...parcelOperations,
  ...orderPolicyOperations,
  ...payments.paymentOperations,
  ...payments.stoppedRefundOperations,
  ...payments.surplusOperations,
  ...paymentPolicyOperations,
  ...checkout.checkoutOperations,
  ...checkout.simulatedPageOperations,
  ...payments.stripeOperations,
  ...vouchers.voucherOperations,
  ...vouchers.voucherReportOperations,
  ...events.eventOperations,
  ...letters.deadLetterOperations,
  ...system.systemOperations,
  ...consumers.consumerOperations,
  ...jobs.jobOperations,
  ...controls.controlOperations,
  ...retryOperations,
  ...lostEventOperations,
  ...replays.consumerReplayOperations,
  ...sagas.sagaOperations,
  ...system.crashTestOperations,
  ...system.problemOperations,
  ...statusOperations,
  ...journeys.journeyOperations,
  ...users.userOperations,
  ...session.sessionOperations,
  ...healthOperations,
};

/** Schemas that have a name in the OpenAPI document. */
export const schemas = {
  requests: {
    PlaceOrder: orders.placeOrderBody,
    Address: addressInput,
    Pay: payments.payBody,
    StripeEvent: payments.stripeEvent,
    GrantVoucher: vouchers.grantVoucherBody,
    RequestRefund: payments.refundBody,
    RedriveDeadLetter: letters.redriveOneBody,
    RedriveDeadLetters: letters.redriveManyBody,
    StartRedrive: letters.redriveJobBody,
    DiscardDeadLetters: letters.discardManyBody,
    AppendEvent: events.eventBody,
    StartReplay: events.replayBody,
    StartConsumerReplay: replays.consumerReplayBody,
    SignIn: session.signInBody,
  },
  responses: {
    Order: orders.orderResponse,
    OrderPage: orders.orderPage,
    OrderHistory: orders.orderHistory,
    HistoryEntry: historyEntry,
    OrderStatus: orders.orderStatusResponse,
    Parcel: progress.parcelResponse,
    Cancellation: progress.cancellationResponse,
    Return: progress.returnResponse,
    OrderNote: backOffice.orderNote,
    OrderUpdate: orders.orderUpdate,
    Payment: payments.paymentResponse,
    PaymentAttempt: payments.paymentAttempt,
    PaymentPage: payments.paymentPage,
    Refund: payments.refund,
    Dispute: payments.dispute,
    PaymentTotal: reports.paymentTotal,
    LedgerEntry: reports.ledgerEntry,
    PaymentCase: reports.paymentCase,
    Checkout: checkout.checkoutResponse,
    Voucher: vouchers.voucherResponse,
    GrantedVoucher: vouchers.grantedVoucherResponse,
    VoucherPage: vouchers.voucherPage,
    CustomerVoucher: vouchers.customerVoucher,
    VoucherTotal: vouchers.voucherTotal,
    AppendedEvent: events.appendedEvent,
    ArchivedEvent: events.archivedEvent,
    EventPage: events.eventPage,
    Replay: events.replayResponse,
    ReplayPage: events.replayPage,
    ConsumerReplay: replays.consumerReplay,
    DeadLetterSummary: letters.deadLetterSummary,
    DeadLetter: letters.deadLetterResponse,
    DeadLetterPage: letters.deadLetterPage,
    DeadLetterGroup: letters.deadLetterGroup,
    RedriveJob: letters.redriveJob,
    Operation: system.auditEntry,
    Console: system.consoleResponse,
    Queue: system.queueResponse,
    Consumer: consumers.consumerResponse,
    HeldSubject: consumers.heldSubject,
    Job: jobs.jobResponse,
    RefusedEvent: consumers.refusedEvent,
    SystemProblem: system.systemProblem,
    Relay: system.relayResponse,
    Activity: system.activityResponse,
    ActivityBucket: system.activityBucket,
    Journey: journeys.journeyResponse,
    JourneyEvent: journeys.journeyEvent,
    Delivery: journeys.delivery,
    Schedule: controls.scheduleResponse,
    SagaSummary: sagas.sagaSummary,
    Saga: sagas.sagaResponse,
    FiredTimer: journeys.firedTimer,
    Timer: system.timerResponse,
    TimerTotals: system.timerTotals,
    Projection: system.projectionResponse,
    Rebuild: system.rebuildResponse,
    CrashTest: system.crashTest,
    UserExport: users.userExport,
    Session: session.sessionResponse,
    Liveness: liveResponse,
    Readiness: readyResponse,
    Problem: problem,
  },
} as const;
