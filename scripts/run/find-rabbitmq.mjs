// @ts-check
// Prints the path of rabbitmq-server, and downloads it if necessary. The download is synchronous, so rabbitmq.mjs runs this file as a child
// process and can still react to Ctrl-C.
import { fail } from '../shared/checkout.mjs';
import { findProgram } from './built.mjs';

try {
  // A failed download has printed its reason, and the command that installs RabbitMQ.
  process.stdout.write(findProgram('rabbitmq-server') ?? '');
} catch (error) {
  fail(/** @type {Error} */ (error).message);
}
