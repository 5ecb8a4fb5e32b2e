export { causalOrder } from './causal-order.js';
export { DomainError, type ErrorKind, type FieldError, invalidField, isError } from './domain-error.js';
export { parseCall, parseInput, requireCustomer } from './input.js';
export {
  addMoney,
  compareMoney,
  currencyDecimals,
  decimalsOf,
  defaultRefundOf,
  formatMoney,
  type Money,
  multiplyMoney,
  parseMoney,
  subtractMoney,
} from './money.js';
export { Clock, IdGenerator, SystemClock } from './ports.js';
export { Warnings } from './warnings.js';
