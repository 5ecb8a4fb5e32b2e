// @ts-check

/**
 * @typedef {object} Needs
 * @property {boolean} [isHeavy] It runs many processes. Several such jobs would starve the CPU until the product's real deadlines expire.
 * @property {boolean} [usesBrowser]
 * @property {boolean} [usesContainers] It never runs beside a browser. Each container that starts or stops changes the machine's network
 *   addresses, and Chromium then aborts the requests that wait for a connection, even to localhost, with ERR_NETWORK_CHANGED.
 * @property {'separate' | 'shared'} [layout] The layout of databases for the shop's system tests. The step `layouts` runs them in the other
 *   layout, because both would take too long in CI. Those in which services could most easily mix up their rows are `shared`.
 */

/**
 * What the specs in a package's folder `test`, or in a folder below it, need from the runner. Most folders need nothing.
 * @type {Record<string, Needs>}
 */
export const needsOfFolders = {
  bench: { isHeavy: true },
  chaos: { isHeavy: true },
  'chaos/library': { isHeavy: true },
  'chaos/releases': { isHeavy: true },
  'payment-core/module': { usesBrowser: true },
  'portal/back-office': { usesBrowser: true, layout: 'shared' },
  'portal/browser': { usesBrowser: true, layout: 'separate' },
  'standalone/contract': { layout: 'separate' },
  'standalone/fuzz': { layout: 'separate' },
  'standalone/one-process': { layout: 'separate' },
  'standalone/services': { isHeavy: true, layout: 'shared' },
  'standalone/status': { isHeavy: true, layout: 'shared' },
  'standalone/webhooks': { layout: 'shared' },
  'testbed/containers': { isHeavy: true, usesContainers: true },
  'testbed/deployments': { isHeavy: true },
  'testbed/own-shop': { usesBrowser: true },
  'testbed/start': { isHeavy: true },
};
