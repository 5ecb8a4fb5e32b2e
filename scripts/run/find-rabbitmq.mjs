// Prints the path of rabbitmq-server, which it may have to download. A download blocks its process, which then could not react to Ctrl-C.
import { importProduct } from '../build/product.mjs';
import { fail } from '../shared/checkout.mjs';

const { findProgram } = await importProduct('testbed', 'programs/provide');
try {
  // A failed download has printed its reason, and the command that installs RabbitMQ.
  process.stdout.write(findProgram('rabbitmq-server') ?? '');
} catch (error) {
  fail(error.message);
}
