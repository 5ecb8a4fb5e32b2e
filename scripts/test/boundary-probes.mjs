import { posix } from 'node:path';

// Each probe is a file that breaks one rule of .dependency-cruiser.mjs by importing `imports`. `extraFiles` are other files that it needs.
// `directory` is relative to packages/.
const probe = (rule, directory, imports, extraFiles = {}) => ({ rule, directory, imports, extraFiles });

const importing = (specifier) => `import '${specifier}';\n`;

export const probes = [
  probe('domain-is-pure', 'voucher-core/src/domain', ['typeorm']),
  probe('domain-is-pure', 'voucher-core/src/domain', ['node:crypto']),
  probe('domain-is-pure', 'voucher-core/src/domain', ['@ordermill/eventing/event-sourcing']),
  probe('domain-is-pure', 'voucher-core/src/domain', ['../application/ports/repositories.js']),
  probe('domain-is-pure', 'voucher-core/src/domain', ['../adapters/http/routes.js']),
  probe('application-uses-ports', 'voucher-core/src/application', ['pg']),
  probe('application-uses-ports', 'payment-core/src/application', ['koa']),
  probe('application-uses-ports', 'voucher-core/src/application', ['node:fs']),
  probe('application-uses-ports', 'voucher-core/src/application', ['@ordermill/service-kit']),
  probe('application-uses-ports', 'voucher-core/src/application', ['../adapters/http/routes.js']),
  probe('driven-adapters-do-not-import-driving-ones', 'voucher-core/src/adapters/postgres', ['../http/routes.js']),
  probe('driven-adapters-do-not-import-driving-ones', 'voucher-core/src/adapters/policy', ['../messaging/timers.js']),
  probe('driving-adapters-do-not-import-postgres', 'voucher-core/src/adapters/messaging', ['../postgres/repositories.js']),
  probe('adapters-do-not-import-modules', 'order-core/src/adapters', ['../order.module.js']),
  probe('only-service-kit-uses-inversify', 'wired/src', ['inversify'], {
    'packages/wired/package.json': '{ "name": "@ordermill/wired", "dependencies": { "inversify": "*" } }\n',
  }),
  probe('kernel-imports-nothing', 'kernel/src', ['node:crypto']),
  probe('kernel-imports-nothing', 'kernel/src', ['@ordermill/contracts']),
  probe('contracts-import-only-zod', 'contracts/src', ['node:crypto']),
  probe('contracts-import-only-zod', 'contracts/src', ['@ordermill/kernel']),
  probe('eventing-imports-no-service', 'eventing/src', ['@ordermill/contracts']),
  probe('eventing-imports-no-service', 'eventing/src', ['@ordermill/operations']),
  probe('eventing-depends-only-on-amqplib-and-croner', 'eventing/src', ['typeorm']),
  probe('eventing-depends-only-on-amqplib-and-croner', 'eventing/src', ['./event-sourcing/database.js']),
  probe('eventing-imports-lower-layers', 'eventing/src/engine', ['../postgres/sql.js']),
  probe('eventing-imports-lower-layers', 'eventing/src/runtime', ['../features/cron/schedules.js']),
  probe('eventing-imports-lower-layers', 'eventing/src/features/sagas', ['../cron/schedules.js']),
  probe('eventing-imports-lower-layers', 'eventing/src/outbox', ['../transports/postgres/bus.js']),
  probe('eventing-imports-lower-layers', 'eventing/src/queue', ['../eventing.js']),
  probe('internals-are-for-the-kits-and-the-console', 'order-core/src/adapters', ['@ordermill/eventing/internal']),
  probe('console-imports-no-service', 'console/src', ['@ordermill/order-core']),
  probe('console-imports-no-service', 'console/src', ['@ordermill/service-kit']),
  probe('library-imports-no-contracts-of-the-shop', 'console/src', ['@ordermill/contracts']),
  probe('library-imports-no-contracts-of-the-shop', 'http-kit/src', ['@ordermill/contracts']),
  probe('contracts-of-the-library-import-no-shop', 'contracts/src/library', ['../events/order.js']),
  probe('contracts-of-the-library-import-no-shop', 'contracts/src/library/console', ['../../api/orders.js']),
  probe('console-loads-no-typeorm', 'console/src', ['@ordermill/eventing/event-sourcing']),
  probe('http-kit-imports-no-service', 'http-kit/src', ['@ordermill/service-kit']),
  probe('service-kit-imports-no-service', 'service-kit/src', ['@ordermill/order-core']),
  probe('service-kit-imports-no-service', 'service-kit/src', ['@ordermill/operations']),
  probe('cores-do-not-import-cores', 'order-core/src/adapters', ['@ordermill/payment-core']),
  probe('programs-are-not-imported', 'gateway/src', ['@ordermill/standalone']),
  probe('programs-are-not-imported', 'gateway/src', ['@ordermill/probe-service'], {
    'packages/probe-service/src/index.ts': 'export {};\n',
  }),
  probe('chaos-uses-processes', '../tools/chaos/src', ['@ordermill/service-kit']),
  probe('only-standalone-imports-gateway', 'order-core/src/adapters', ['@ordermill/gateway']),
  probe('service-programs-only-start', 'order-service/src', ['node:fs']),
  probe('service-programs-only-start', 'order-service/src', ['@ordermill/contracts']),
  probe('portal-uses-http', 'portal/src', ['@ordermill/service-kit']),
  probe('portal-imports-only-types-of-contracts', 'portal/src', ['@ordermill/contracts']),
  probe('portal-is-not-imported', 'gateway/src', ['@ordermill/portal'], {
    'packages/portal/src/index.ts': 'export {};\n',
  }),
  probe('packages-use-exports', 'order-core/src/adapters', ['../../../kernel/src/money.js']),
  probe('packages-use-exports', '../tools/bench/src', ['../../../packages/kernel/src/money.js']),
  probe('packages-use-exports', 'order-core/test', ['../../../tools/testbed/src/wait.js']),
  probe('no-cycles', 'order-core/src/adapters', ['./probe-cycle.js'], {
    'packages/order-core/src/adapters/probe-cycle.ts': (self) => importing(`./${self}.js`),
  }),
  probe('no-orphans', 'eventing/src', []),
  probe('production-does-not-import-tests', 'order-core/src/adapters', ['@ordermill/testbed/eventing']),
  probe('production-does-not-import-tests', 'order-core/src', ['../test/probe.js'], {
    'packages/order-core/test/probe.ts': 'export {};\n',
  }),
  probe('production-does-not-import-dev-dependencies', 'probe/src', ['sinon'], {
    'packages/probe/package.json': '{ "name": "@ordermill/probe", "devDependencies": { "sinon": "*" } }\n',
  }),
  probe('no-undeclared-dependency', 'gateway/src', ['amqplib']),
  probe('nest-uses-public-eventing', 'nest/src', ['@ordermill/eventing/event-sourcing']),
  probe('nest-uses-public-eventing', 'nest/src', ['@ordermill/contracts']),
  probe('webhook-uses-public-eventing', 'webhook/src', ['@ordermill/eventing/event-sourcing']),
  probe('no-unresolvable', 'gateway/src', ['./nowhere.js']),
  probe('no-unresolvable', '../tools/testbed/src', ['./nowhere.js']),
  probe('no-unresolvable', 'gateway/src', ['@ordermill/kernel/dist/src/money.js']),
];

/** Files that break no rule. They prove that the rules allow these imports. */
export const allowed = [
  probe(undefined, 'voucher-core/src/domain', ['@ordermill/kernel', '@ordermill/contracts', './voucher.js']),
  probe(undefined, 'voucher-core/src/application', [
    '@ordermill/kernel',
    '@ordermill/contracts',
    './ports/repositories.js',
    '../domain/voucher.js',
  ]),
  probe(undefined, 'voucher-core/src/adapters', [
    'typeorm',
    'node:crypto',
    '@ordermill/eventing/event-sourcing',
    '../application/ports/repositories.js',
  ]),
  probe(undefined, 'order-service/src', ['@ordermill/order-core', '@ordermill/service-kit']),
  probe(undefined, 'contracts/src', ['zod']),
  probe(undefined, 'console/src', ['@ordermill/http-kit', '@ordermill/eventing/internal', '@ordermill/kernel', 'amqplib', 'pg']),
  probe(undefined, 'http-kit/src', ['@ordermill/contracts/library']),
  probe(undefined, 'portal/src', ['react', '@ordermill/kernel', './app.js']),
  probe(undefined, '../tools/chaos/src', ['@ordermill/testbed', '@ordermill/testbed/eventing', 'node:fs']),
  probe(undefined, 'standalone/src', ['@ordermill/gateway', '@ordermill/order-core', 'node:fs']),
];

/** The files of a probe as pairs of path and text. The first is the probe itself. */
export const filesOf = ({ directory, imports, extraFiles }, index) => {
  const name = `probe-${index}`;
  const extra = Object.entries(extraFiles).map(([path, text]) => [path, typeof text === 'function' ? text(name) : text]);
  return [
    [posix.join('packages', directory, `${name}.ts`), imports.length > 0 ? imports.map(importing).join('') : 'export {};\n'],
    ...extra,
  ];
};
