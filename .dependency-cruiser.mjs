const anyWorkspace = '^(?:packages|tools)/';
const own = `${anyWorkspace}$1/`;
const sharedPackages = '^packages/(?:kernel|contracts)/src/(?:index|internal)\\.ts$';
const npm = (...names) => `(?:^|/)node_modules/(?:${names.join('|')})/`;

const layers = [
  {
    name: 'domain-is-pure',
    comment: 'The domain may import only its own files, kernel and contracts. Pass the time and new ids as arguments.',
    from: { path: '^packages/([^/]+-core)/src/domain/' },
    to: { pathNot: ['^packages/$1/src/domain/', sharedPackages] },
  },
  {
    name: 'application-uses-ports',
    comment:
      'A use case may import only its domain, its ports, kernel and contracts. Put everything else into an adapter behind a port.',
    from: { path: '^packages/([^/]+-core)/src/application/' },
    to: { pathNot: ['^packages/$1/src/(?:application|domain)/', sharedPackages] },
  },
  {
    name: 'driven-adapters-do-not-import-driving-ones',
    comment:
      'An adapter that implements a port must not depend on routes or handlers. Move the shared code to the domain or to a port.',
    from: { path: '^packages/([^/]+-core)/src/adapters/', pathNot: '/adapters/(?:http|messaging)/' },
    to: { path: '^packages/$1/src/adapters/(?:http|messaging)/' },
  },
  {
    name: 'driving-adapters-do-not-import-postgres',
    comment: 'Routes and handlers reach the database through a use case or a port. Bind the adapter in the module.',
    from: { path: '^packages/([^/]+-core)/src/adapters/(?:http|messaging)/' },
    to: { path: ['^packages/$1/src/adapters/postgres/', npm('pg', '@types/pg', 'typeorm')] },
  },
  {
    name: 'adapters-do-not-import-modules',
    comment: 'The module imports the adapters, not the other way round.',
    from: { path: '^packages/([^/]+-core)/src/adapters/' },
    to: { path: '^packages/$1/src/[^/]+\\.module\\.ts$' },
  },
  {
    name: 'only-service-kit-uses-inversify',
    comment: 'Only service-kit uses Inversify. Services list their classes in *.module.ts.',
    from: { path: `${anyWorkspace}[^/]+/src/`, pathNot: '^packages/service-kit/' },
    to: { path: npm('inversify', 'reflect-metadata') },
  },
];

const packages = [
  {
    name: 'kernel-imports-nothing',
    comment: 'The domain of every service imports kernel, so kernel must have no dependencies.',
    from: { path: '^packages/kernel/src/' },
    to: { pathNot: '^packages/kernel/src/' },
  },
  {
    name: 'contracts-import-only-zod',
    comment: 'Contracts contain schemas. They may import only zod.',
    from: { path: '^packages/contracts/src/' },
    to: { pathNot: ['^packages/contracts/src/', npm('zod')] },
  },
  {
    name: 'eventing-imports-no-service',
    comment: 'Eventing works with any service. It may import only kernel.',
    from: { path: '^packages/eventing/src/' },
    to: { path: anyWorkspace, pathNot: '^packages/(?:eventing|kernel)/' },
  },
  {
    name: 'console-imports-no-service',
    comment: 'The console works with any service that uses eventing. Put what knows the shop into operations.',
    from: { path: '^packages/console/src/' },
    to: { path: anyWorkspace, pathNot: '^packages/(?:console|http-kit|eventing|contracts|kernel)/' },
  },
  {
    name: 'http-kit-imports-no-service',
    comment: 'The services and the console share http-kit, so it may import none of them.',
    from: { path: '^packages/http-kit/src/' },
    to: { path: anyWorkspace, pathNot: '^packages/(?:http-kit|eventing|contracts|kernel)/' },
  },
  // The other packages of the library may import no contracts at all, so these two rules also cover every indirect import.
  {
    name: 'library-imports-no-contracts-of-the-shop',
    comment: 'Import from @ordermill/contracts/library. The main entry also loads the events and routes of the shop.',
    from: { path: '^packages/(?:console|http-kit)/src/' },
    to: { path: '^packages/contracts/', pathNot: '^packages/contracts/src/library/' },
  },
  {
    name: 'contracts-of-the-library-import-no-shop',
    comment: 'The console and http-kit load this folder, so it may import nothing else of contracts.',
    from: { path: '^packages/contracts/src/library/' },
    to: { path: '^packages/contracts/', pathNot: '^packages/contracts/src/library/' },
  },
  {
    name: 'console-loads-no-typeorm',
    comment:
      'The console is installed without TypeORM, which this entry loads. Import only types from it, and values from the internal entry.',
    from: { path: '^packages/(?:console|http-kit)/src/' },
    to: { path: '^packages/eventing/src/event-sourcing/index\\.ts$', dependencyTypesNot: ['type-only'] },
  },
  {
    name: 'service-kit-imports-no-service',
    comment: 'Service-kit runs any service, so it may import none.',
    from: { path: '^packages/service-kit/src/' },
    to: { path: anyWorkspace, pathNot: '^packages/(?:service-kit|http-kit|eventing|contracts|kernel)/' },
  },
  {
    name: 'cores-do-not-import-cores',
    comment: 'Services communicate only through events and HTTP. Both are defined in contracts.',
    from: { path: '^packages/([^/]+-core)/' },
    to: { path: '^packages/[^/]+-core/', pathNot: own },
  },
  {
    name: 'programs-are-not-imported',
    comment: 'These packages are programs. Move shared code to a library.',
    from: { path: `${anyWorkspace}([^/]+)/` },
    to: { path: ['^packages/(?:[^/]+-service|standalone|cli)/', '^tools/chaos/'], pathNot: own },
  },
  {
    name: 'chaos-uses-processes',
    comment: 'Chaos kills services, so it must run them as processes and use HTTP, AMQP and SQL.',
    from: { path: '^tools/chaos/src/' },
    to: { path: '^packages/(?:[^/]+-service|gateway|service-kit|http-kit)/' },
  },
  {
    name: 'only-standalone-imports-gateway',
    comment: 'Only the standalone runs the gateway in its own process. Others use it over HTTP.',
    from: { path: anyWorkspace, pathNot: '^packages/(?:gateway|standalone)/' },
    to: { path: '^packages/gateway/' },
  },
  {
    name: 'service-programs-only-start',
    comment: 'A service program only starts its core with service-kit. Put other code into one of these packages.',
    from: { path: '^packages/([^/]+)-service/src/' },
    to: { pathNot: ['^packages/$1-service/', '^packages/$1-core/src/index\\.ts$', '^packages/service-kit/src/index\\.ts$'] },
  },
  {
    name: 'portal-uses-http',
    comment: 'The portal uses the services over HTTP. It may import only contracts and kernel.',
    from: { path: '^packages/portal/src/' },
    to: { path: anyWorkspace, pathNot: ['^packages/portal/src/', sharedPackages] },
  },
  {
    name: 'portal-imports-only-types-of-contracts',
    comment: 'Import only types from contracts. Schemas would add zod to the files that browsers load.',
    from: { path: '^packages/portal/src/' },
    to: { path: '^packages/contracts/', dependencyTypesNot: ['type-only'] },
  },
  {
    name: 'portal-is-not-imported',
    comment: 'Other packages serve the built files of the portal. They do not import its sources.',
    from: { path: anyWorkspace, pathNot: '^packages/portal/' },
    to: { path: '^packages/portal/' },
  },
  {
    name: 'packages-use-exports',
    comment: 'Import only the exports of a package. Its other files may change at any time.',
    from: { path: `${anyWorkspace}([^/]+)/` },
    to: {
      path: anyWorkspace,
      pathNot: [
        own,
        `${anyWorkspace}[^/]+/src/(?:testing/|event-sourcing/|eventing/)?index\\.ts$`,
        '^packages/eventing/src/event-sourcing/internal\\.ts$',
        '^packages/contracts/src/library/index\\.ts$',
        '^packages/console/src/cli/index\\.ts$',
        '^packages/[^/]+/src/internal\\.ts$',
        '^packages/[^/]+-core/src/adapters/postgres/operations\\.ts$',
        '^packages/eventing/src/clients/(?:pg|typeorm|knex|kysely|drizzle|prisma)\\.ts$',
      ],
    },
  },
];

/** The folders of the library, from the lowest layer up. A folder may import only itself and the layers below it. */
const eventingLayers = [
  ['core'],
  ['engine'],
  ['postgres', 'clients'],
  ['outbox'],
  ['queue'],
  ['transports'],
  ['consumers'],
  ['runtime'],
  ['features/cron', 'features/jobs', 'features/sagas', 'features/replays', 'event-sourcing'],
];

const eventingFolders = eventingLayers.flatMap((folders, index) =>
  folders.map((folder) => ({
    name: 'eventing-imports-lower-layers',
    comment:
      'Move the shared code to a lower layer, or let the higher layer register itself. docs/architecture.md lists the layers.',
    // The entries of the package are above all layers.
    from: { path: `^packages/eventing/src/${folder}/`, pathNot: '/event-sourcing/(?:index|internal)\\.ts$' },
    to: {
      path: '^packages/eventing/src/',
      pathNot: `^packages/eventing/src/(?:${[folder, ...eventingLayers.slice(0, index).flat()].join('|')})/`,
    },
  })),
);

const eventing = [
  ...eventingFolders,
  {
    name: 'internals-are-for-the-kits-and-the-console',
    comment:
      'The internal entry of eventing is for service-kit, http-kit, console, operations and cli, which work on its tables and queues. Other packages use the public entries.',
    from: { path: anyWorkspace, pathNot: '^packages/(?:eventing|service-kit|http-kit|console|operations|cli)/' },
    to: { path: '^packages/eventing/src/event-sourcing/internal\\.ts$' },
  },
  {
    name: 'webhook-uses-public-eventing',
    comment: 'The webhook service may use only what `createEventing` offers to any service.',
    from: { path: '^packages/webhook/src/' },
    to: { path: '^packages/eventing/src/event-sourcing/' },
  },
  {
    name: 'nest-uses-public-eventing',
    comment: 'The NestJS module may use only the main entry of eventing, because users choose the version of each.',
    from: { path: '^packages/nest/src/' },
    to: { path: anyWorkspace, pathNot: ['^packages/nest/', '^packages/eventing/src/index\\.ts$'] },
  },
  {
    name: 'eventing-depends-only-on-amqplib-and-croner',
    comment:
      'Only the database adapters and the entry for event-sourced services may import database clients, including their types. Only tracing.ts and its loader import OpenTelemetry, which is optional.',
    from: {
      path: '^packages/eventing/src/',
      pathNot: '^packages/eventing/src/(?:event-sourcing/|clients/|(?:commands|core/tracing|core/opentelemetry)\\.c?ts$)',
    },
    to: {
      path: ['(?:^|/)node_modules/', '^packages/eventing/'],
      pathNot: [npm('amqplib', '@types/amqplib', 'croner'), '^packages/eventing/src/(?!event-sourcing/)'],
    },
  },
];

const hygiene = [
  {
    name: 'no-cycles',
    comment: 'Merge files that import each other, or move the shared part to a third file.',
    from: { path: anyWorkspace },
    to: { circular: true },
  },
  {
    name: 'no-orphans',
    comment: 'Delete files that are not used.',
    from: { orphan: true, path: `${anyWorkspace}[^/]+/src/`, pathNot: '/(?:index|main)\\.ts$' },
    to: {},
  },
  {
    name: 'production-does-not-import-tests',
    comment: 'Production code may not import specs or test tools.',
    from: { path: `${anyWorkspace}([^/]+)/src/`, pathNot: [`${anyWorkspace}[^/]+/src/testing/`, '^tools/(?:chaos|bench)/'] },
    to: { path: [`${anyWorkspace}[^/]+/test/`, `${anyWorkspace}[^/]+/src/testing/`, '^tools/(?!$1/)testbed/'] },
  },
  {
    name: 'production-does-not-import-dev-dependencies',
    comment:
      'Move the package to `dependencies`. Dev dependencies are missing where this package is installed. Exceptions: the portal is installed as built files, and the benchmarks are not published.',
    from: { path: `${anyWorkspace}[^/]+/src/`, pathNot: ['^packages/portal/', '^tools/bench/'] },
    to: { dependencyTypes: ['npm-dev'], dependencyTypesNot: ['npm', 'npm-peer', 'type-only'] },
  },
  {
    name: 'no-undeclared-dependency',
    comment: 'Add the package to the package.json of this package. It is installed now only because another workspace needs it.',
    from: { path: `${anyWorkspace}[^/]+/src/` },
    // An optional peer also counts as npm-no-pkg, because of peerDependenciesMeta.
    to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'], dependencyTypesNot: ['npm-peer'] },
  },
  {
    name: 'no-unresolvable',
    comment: 'Fix the import: no other rule can check it.',
    from: { path: anyWorkspace },
    to: { couldNotResolve: true },
  },
];

export default {
  forbidden: [...layers, ...packages, ...eventing, ...hygiene].map((rule) => ({ ...rule, severity: 'error' })),
  options: {
    doNotFollow: { path: ['node_modules', '/dist/'] },
    exclude: { path: `${anyWorkspace}[^/]+/dist/` },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.boundaries.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
  },
};
