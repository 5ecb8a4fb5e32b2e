// @ts-check
// Loaded with `node --require`. The clock advances in steps of 10 ms, so that consecutive actions share a timestamp as on a very fast machine.
const STEP_MS = 10;
const exactNow = Date.now;
const coarseNow = () => Math.floor(exactNow() / STEP_MS) * STEP_MS;

Date.now = coarseNow;
// `new Date()` does not call `Date.now`.
globalThis.Date = new Proxy(Date, {
  construct: (original, args, subclass) => Reflect.construct(original, args.length === 0 ? [coarseNow()] : args, subclass),
});
