// @ts-check
import { fail } from '../shared/checkout.mjs';
import { manifestOf, productPackages, scope } from '../shared/workspaces.mjs';
import { notice, withJson } from './files.mjs';

/** @typedef {Record<string, string>} Dependencies */

/** @type {(services: readonly string[]) => import('./files.mjs').DerivedFiles} */
export const workspaceFiles = (services) => {
  const cores = services.map((name) => `${name}-core`);
  const versions = Object.fromEntries(cores.map((name) => [scope + name, manifestOf(name).version]));
  return {
    'tsconfig.json': withReferences(services.map((name) => `packages/${name}-service`)),
    'packages/standalone/tsconfig.json': withReferences(cores.map((name) => `../${name}`)),
    'packages/standalone/package.json': withJson(['dependencies'], (/** @type {Dependencies} */ present) =>
      sorted({ ...present, ...versions }),
    ),
    'packages/standalone/src/modules.ts': () => modulesOf(services),
    'packages/standalone/src/project/load-core.ts': () => loaderOf(services),
    // Last, because it reads the manifest of the standalone.
    'package.json': withJson(['dependencies'], productDependencies),
  };
};

/** @type {(paths: string[]) => (text: string) => string} */
const withReferences = (paths) =>
  withJson(['references'], (/** @type {{ path: string }[]} */ present) =>
    [...new Set([...present.map(({ path }) => path), ...paths])].map((path) => ({ path })),
  );

/** @type {(dependencies: Dependencies) => Dependencies} */
const sorted = (dependencies) => Object.fromEntries(Object.entries(dependencies).sort(([a], [b]) => (a < b ? -1 : 1)));

/** @type {(service: string) => string} */
const moduleOf = (service) => `${service.replaceAll(/-(.)/g, (_, letter) => letter.toUpperCase())}Module`;

/** @type {(services: readonly string[]) => string} */
const modulesOf = (services) => `// ${notice}
import type { ServiceName } from '@ordermill/contracts';
import type { ServiceModule } from '@ordermill/service-kit';
${services.map((name) => `import { ${moduleOf(name)} } from '${scope}${name}-core';`).join('\n')}

export const modules: Readonly<Record<ServiceName, ServiceModule>> = {
${services.map((name) => `'${name}': ${moduleOf(name)},`).join('\n')}
};
`;

/** @type {(services: readonly string[]) => string} */
const loaderOf = (services) => `// ${notice}
import type { ServiceName } from '@ordermill/contracts';
import type { ServiceModule } from '@ordermill/service-kit';

/** Imports one core without the others. */
export const loadCore = async (name: ServiceName): Promise<ServiceModule> => {
switch (name) {
${services.map((name) => `case '${name}': return (await import('${scope}${name}-core')).${moduleOf(name)};`).join('\n')}
}
};
`;

/** The scripts inside the package `ordermill` import these. */
const neededByScripts = new Set(['jsonc-parser']);

/** @type {(present: Dependencies) => Dependencies} */
const productDependencies = (present) => {
  const all = Object.fromEntries(Object.entries(present).filter(([name]) => neededByScripts.has(name)));
  for (const carried of productPackages())
    for (const [name, range] of Object.entries(manifestOf(carried).dependencies ?? {})) {
      if (name.startsWith(scope) || name.startsWith('@types/')) continue;
      all[name] ??= range;
      if (all[name] !== range) fail(`${carried} needs ${name} ${range}, and another package ${all[name]}. Use one range`);
    }
  return sorted(all);
};
