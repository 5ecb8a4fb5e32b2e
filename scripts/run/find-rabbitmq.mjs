// @ts-check
// Prints the path of rabbitmq-server, and downloads it if necessary. The download is synchronous, so start.mjs runs this file as a child
// process and can still react to Ctrl-C.
import { importProduct } from '../build/product.mjs';
import { fail } from '../shared/checkout.mjs';

try {
  const provide = await importProduct('testbed', 'programs/provide');
  const { findProgram } = /** @type {typeof import('../../tools/testbed/dist/src/programs/provide.js')} */ (provide);
  // A failed download has printed its reason.
  process.stdout.write(findProgram('rabbitmq-server') ?? '');
} catch (error) {
  fail(/** @type {Error} */ (error).message);
}
