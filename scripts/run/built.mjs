// @ts-check
// What the scripts in this folder take from the product. Import this file only after the product has been built.
import { importProduct } from '../build/product.mjs';

/** @type {(name: string, module: string) => Promise<never>} */
const load = (name, module) => /** @type {Promise<never>} */ (importProduct(name, module));

/** @type {typeof import('../../tools/testbed/dist/src/free-ports.js')} */
export const { freePortRange, isTaken } = await load('testbed', 'free-ports');
/** @type {typeof import('../../tools/testbed/dist/src/guard.js')} */
export const { guardChild } = await load('testbed', 'guard');
/** @type {typeof import('../../tools/testbed/dist/src/plan.js')} */
export const { planProcesses, readinessUrl } = await load('testbed', 'plan');
/** @type {typeof import('../../tools/testbed/dist/src/programs/provide.js')} */
export const { findProgram } = await load('testbed', 'programs/provide');
/** @type {typeof import('../../tools/testbed/dist/src/rabbitmq/shop-broker.js')} */
export const { startShopBroker } = await load('testbed', 'rabbitmq/shop-broker');
/** @type {typeof import('../../packages/standalone/dist/src/embedded-postgres.js')} */
export const { startEmbeddedPostgres } = await load('standalone', 'embedded-postgres');
/** @type {typeof import('../../packages/standalone/dist/src/embedded-postgres/data-directory.js')} */
export const { lockDirectory } = await load('standalone', 'embedded-postgres/data-directory');
/** @type {typeof import('../../packages/standalone/dist/src/embedded-postgres/processes.js')} */
export const { startTimeOf } = await load('standalone', 'embedded-postgres/processes');
