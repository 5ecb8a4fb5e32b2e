// Names of the first release. tools/releases/c1d40ef/upgrading.md says what replaces those that were removed.

export {
  /** @deprecated Use `CausalEvent`. */
  type CausalEvent as Dated,
} from './causal-order.js';
export {
  /** @deprecated Use `IdGenerator`. */
  IdGenerator as Ids,
} from './ports.js';
