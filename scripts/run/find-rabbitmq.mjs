// @ts-check
// Prints the path of rabbitmq-server, which it may have to download. A download blocks its process, which then could not react to Ctrl-C.
import { fail } from '../shared/checkout.mjs';
import { findProgram } from './built.mjs';

try {
  // A failed download has printed its reason, and the command that installs RabbitMQ.
  process.stdout.write(findProgram('rabbitmq-server') ?? '');
} catch (error) {
  fail(/** @type {Error} */ (error).message);
}
