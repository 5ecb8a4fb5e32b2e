// Names of earlier releases. tools/releases/c1d40ef/upgrading.md says what replaces those that were removed.

export {
  /** @deprecated Use `CausalEvent`. */
  type CausalEvent as Dated,
} from './causal-order.js';
export {
  /** @deprecated Use `IdGenerator`. */
  IdGenerator as Ids,
} from './ports.js';
export {
  /** @deprecated Use `parseCall`, which refuses such an input. */
  UndefinedUserWarning,
} from './warnings.js';
