import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'chai';
import { archiveOf, entriesOf } from '../../src/releases/checkout.js';
import { compareExports } from '../../src/releases/exports.js';
import { type Manual, namesShownIn, programsIn } from '../../src/releases/manual.js';
import { lastRelease, readRecord, repository, unpack, unpackRelease } from '../../src/releases/records.js';
import { compile, type CompileError, scope } from '../support/example-code.js';

const manual = JSON.parse(readRecord(lastRelease, 'manual.json')) as Manual;

/** The entries that users import. The others serve the packages that are released together, or their tests. */
const forUsers =
  /^@ordermill\/(?!gateway|http-kit|webhook|eventing\/testing)[^/]+(?:\/(?!internal|event-sourcing|operations|library|cli)\w+)?$/;

/** Changes to names that occur in the manual. */
const allowed = [
  // The manual uses these words, but not for these exports.
  '@ordermill/contracts service',
  '@ordermill/contracts text',
  '@ordermill/contracts unavailable',
  '@ordermill/eventing Consumer',
  '@ordermill/eventing Message',
  // Only named as what runs by default.
  '@ordermill/order-core PostgresTimeline',
  '@ordermill/order-core GuardedOrderPolicy.checkOrder: removed',
  '@ordermill/order-core GuardedOrderPolicy.checkAddress: removed',
  // The change log has the step for a team's own repository.
  '@ordermill/order-core OrderRepository.read: required now',
  '@ordermill/payment-core PaymentRepository.inOwnTransaction: required now',
  '@ordermill/voucher-core VoucherRepository.read: required now',
];

/** A program gives `wire` to `extendService`. Only the service itself calls that of a module, with the settings that it has read. */
const callsWire = /^\S+ \w+Module\.wire\(settings\)/;

/** A program only receives `wiring` and `get`, which now offer and accept more. The next test compiles the programs that use them. */
const widened = [
  '.wire(wiring).container: required now',
  '.wire(wiring).use(tokens): was TokensOf<Parameters>, is NoInfer<Listed<Parameters>>',
  '.wire(wiring).provide(tokens): was TokensOf<Parameters>, is NoInfer<Listed<Parameters>>',
  '.wire(wiring).provide(port): was Token<Instance>, is Identifier<Instance>',
  '.wire(wiring).value(token): was Token<Instance>, is Identifier<Instance>',
  '.adapters(get)(token): was Token<Instance>, is Identifier<Instance>',
];
const affectsPrograms = (change: string): boolean => !callsWire.test(change) && !widened.some((end) => change.endsWith(end));

/** Examples keep their folders. A code block is often a fragment, so it gets the usual variables, and may have errors with any version. */
const programs = new Map([
  ['released/package.json', '{ "type": "module" }'],
  ...Object.entries(manual).flatMap(([path, text]): [string, string][] =>
    path.endsWith('.md')
      ? programsIn(text).map((code, index) => [`released/${path}.${index}.ts`, `${code}\n${scope}`])
      : [[`released/${path}`, text]],
  ),
]);

const placeOf = ({ file, position, code }: CompileError): string => `${file} ${position} ${code}`;

describe('This version', () => {
  it('can be loaded from the record that its release would write', () => {
    execFileSync(process.execPath, [join(unpack(archiveOf(repository)), 'packages/standalone/dist/src/index.js')]);
  });

  it(`exports the names that the manual of ${lastRelease} shows, with compatible types`, () => {
    const shown = namesShownIn(manual);
    expect([...shown]).to.include.members(['createEventing', 'extendService', 'new PermanentError']);
    const released = new Map([...entriesOf(unpackRelease(lastRelease))].filter(([entry]) => forUsers.test(entry)));
    const { removed, changed } = compareExports(released, entriesOf(repository), (name) => shown.has(name));
    expect([...removed, ...changed.filter(affectsPrograms)]).to.have.members(allowed);
  });

  it(`compiles the examples and the guides' code of ${lastRelease}`, () => {
    // This one must fail, or the types were not really checked.
    const wrong = ['released/wrong.ts', `await eventing.resume(7);\n${scope}`] as const;
    const known = new Set(compile(unpackRelease(lastRelease), programs).map(placeOf));
    const added = compile(repository, new Map([...programs, wrong])).filter((error) => !known.has(placeOf(error)));
    expect(added.map(({ file, message }) => `${file}: ${message}`)).to.deep.equal([
      "released/wrong.ts: Argument of type 'number' is not assignable to parameter of type 'string'.",
    ]);
  });
});
