// @ts-check
import { table, withBlocks } from './markdown.mjs';
import { readConstant } from './source.mjs';

/** @typedef {[what: string, constant: string, unit: string, beyond: string]} Limit `constant` is `PACKAGE/FILE NAME`. */

/** @type {Record<string, Limit[]>} */
const limits = {
  events: [
    ['`data` of a published event or timer', 'eventing/core/validation maxBytes', 'MiB', '`InvalidValue`'],
    [
      'Nesting of an event; its `data` has one level less',
      'eventing/core/validation maxNesting',
      'levels',
      '`InvalidValue`, or a dead letter',
    ],
    ['Body of a received message', 'eventing/core/codec maximumBytes', 'MiB', 'A dead letter'],
    ['Received `type`', 'eventing/core/attributes maxBytes.type', 'bytes', 'A dead letter'],
    ['Received `id`, `source` and `subject`', 'eventing/core/attributes maxBytes.attribute', 'bytes', 'A dead letter'],
    [
      "The sender's headers in a retry or dead letter",
      'eventing/transports/rabbitmq/messages maxBytes.sender',
      'KiB',
      'Left out',
    ],
    ['Message of an error in a dead letter', 'eventing/core/thrown maxMessageLength', 'characters', 'Shortened'],
    ['Stack in a dead letter', 'eventing/core/thrown maxStackBytes', 'KiB', 'Shortened'],
    ['Error in the headers of a dead letter', 'eventing/transports/rabbitmq/messages maxBytes.error', 'KiB', 'Shortened'],
    ['Stack in the headers of a dead letter', 'eventing/transports/rabbitmq/messages maxBytes.stack', 'KiB', 'Shortened'],
    ['Result of a tracked job, as JSON', 'eventing/features/jobs/tracker maxResultBytes', 'KiB', 'Stored as null, and reported'],
  ],
  requests: [
    ['Items of an order', 'contracts/api/order-details mostItems', '', 'Status 400'],
    ['`Idempotency-Key`', 'http-kit/idempotency longestKey', 'characters', 'Status 400'],
    ['`returnUrl` of a checkout', 'contracts/api/checkout longestUrl', 'characters', 'Status 400'],
    ['Cards, and payment pages, for one order', 'payment-core/domain/collecting/attempts maxAttempts', 'each', 'Status 409'],
    ['Events in the history of an order', 'contracts/library/history longestHistory', '', 'Not shown'],
    ['Open streams of a user, in one instance', 'order-core/adapters/http/live/live-updates maxStreams', '', 'Status 429'],
    ['Dead letters in one request', 'contracts/library/console/dead-letters maxLettersAtOnce', '', 'Status 400'],
  ],
};

/** @type {Record<string, number>} */
const bytesIn = { KiB: 1024, MiB: 1024 * 1024 };

/** @type {(page: string) => string} */
export const updateLimits = (page) =>
  withBlocks(
    page,
    Object.fromEntries(
      Object.entries(limits).map(([name, rows]) => [name, table(['what', 'at most', 'beyond it'], rows.map(rowOf))]),
    ),
  );

/** @type {(limit: Limit) => string[]} */
const rowOf = ([what, constant, unit, beyond]) => {
  const [file = '', name = ''] = constant.split(' ');
  const value = Number(readConstant(`${file.replace('/', '/src/')}.ts`, name)) / (bytesIn[unit] ?? 1);
  return [what, `${value.toLocaleString('en-US')} ${unit}`, beyond];
};
