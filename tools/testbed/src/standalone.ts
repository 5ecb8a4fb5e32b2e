/** Imports a file of `@ordermill/standalone`. That happens late and without its types, because the tests of the standalone use this package. */
export const loadFromStandalone = <Exports>(module: string): Promise<Exports> =>
  import(new URL(`../../../../packages/standalone/dist/src/${module}.js`, import.meta.url).href) as Promise<Exports>;
