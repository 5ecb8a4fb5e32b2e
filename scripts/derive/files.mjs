// @ts-check
import { isDeepStrictEqual } from 'node:util';
import { applyEdits, findNodeAtLocation, getNodeValue, modify, parseTree } from 'jsonc-parser';

/** @typedef {Record<string, (present: string) => string>} DerivedFiles The new text of each file, by its path. */

export const notice = '`npm run derive` writes this file from the services in packages/contracts.';

/**
 * Replaces one value of a JSON text, and keeps the layout of the rest.
 * @template Value
 * @param {string[]} path
 * @param {(present: Value) => Value} valueOf
 * @returns {(text: string) => string}
 */
export const withJson = (path, valueOf) => (text) => {
  const tree = parseTree(text);
  const node = tree && findNodeAtLocation(tree, path);
  if (!node) throw new Error(`${path.join('.')} is missing`);
  const present = structuredClone(getNodeValue(node));
  const value = valueOf(present);
  return isDeepStrictEqual(value, present) ? text : applyEdits(text, modify(text, path, value, { formattingOptions: {} }));
};
