import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import { ExplainedError, runProcess } from '@ordermill/service-kit/internal';
import type { SchemaChanges } from './schema-changes.js';
import type { ProjectOptions } from './settings.js';

/**
 * Writes a migration for the changes to an added service's entities, below `src/SERVICE` in the working directory, and adds it to
 * the service's `migrations`. The arguments of the process are the service and a name for the migration. Never resolves: the process exits.
 */
export const generateMigration = ({ services }: ProjectOptions): Promise<never> =>
  runProcess(async (stopping) => {
    const [serviceName, name = 'Change'] = process.argv.slice(2);
    const added = services.filter((service) => 'kind' in service);
    if (added.length === 0)
      throw new ExplainedError('This shop has no service with entities of its own. Add one with defineTypeOrmService first.');
    const service = added.find((candidate) => candidate.name === serviceName);
    if (!service || !/^[A-Z][A-Za-z]*$/.test(name))
      throw new ExplainedError(
        `Pass one of ${added.map((each) => each.name).join(', ')}, and then a name of only letters, such as AddWeight.`,
      );

    const { findChangesInProject } = await import('./schema-changes.js');
    const changes = await findChangesInProject(service, services);
    stopping.throwIfAborted();
    if (changes.up.length === 0) {
      process.stdout.write(`The migrations of ${service.name} match its entities.\n`);
      return;
    }

    const time = Date.now();
    const folder = await provideMigrationsFolder(join('src', service.name));
    const file = join(folder, `${time}${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}.ts`);
    const migrations = planMigrations(name, time, changes);
    await writeFile(
      file,
      `import type { MigrationInterface, QueryRunner } from 'typeorm';\n${migrations.map(buildClass).join('')}`,
    );
    const names = migrations.map((migration) => migration.name).join(', ');
    const definition = await registerMigrations(join('src', service.name), file, names);
    process.stdout.write(
      definition === undefined
        ? `Wrote ${file}. Read it, and add ${names} to the migrations of ${service.name}.\n`
        : `Wrote ${file}, and added it to the migrations in ${definition}. Read it before you start the shop.\n`,
    );
  });

/** Finds the folder `migrations` anywhere below the service's folder, or creates both. */
export const provideMigrationsFolder = async (serviceFolder: string): Promise<string> => {
  await mkdir(serviceFolder, { recursive: true });
  const paths = await readdir(serviceFolder, { recursive: true });
  const folder = join(serviceFolder, paths.find((path) => basename(path) === 'migrations') ?? 'migrations');
  await mkdir(folder, { recursive: true });
  return folder;
};

/** PostgreSQL builds an index concurrently only outside a transaction, so such indexes get a second migration, which can be repeated. */
export const planMigrations = (name: string, time: number, { up, down }: SchemaChanges): readonly PlannedMigration[] => {
  const isConcurrent = (statement: string): boolean => /^\w+ (UNIQUE )?INDEX CONCURRENTLY /.test(statement);
  const isOrdinary = (statement: string): boolean => !isConcurrent(statement);
  // A build that failed leaves an invalid index behind.
  const drops = down.filter(isConcurrent).map((statement) => statement.replace('CONCURRENTLY', '$& IF EXISTS'));
  return [
    { name: `${name}${time}`, transaction: true, up: up.filter(isOrdinary), down: down.filter(isOrdinary) },
    { name: `${name}Indexes${time + 1}`, transaction: false, up: [...drops, ...up.filter(isConcurrent)], down: drops },
  ].filter((migration) => migration.up.length > 0);
};

interface PlannedMigration extends SchemaChanges {
  readonly name: string;
  readonly transaction: boolean;
}

const buildClass = ({ name, transaction, up, down }: PlannedMigration): string => `
export class ${name} implements MigrationInterface {
${transaction ? '' : '  readonly transaction = false;\n\n'}  async up(runner: QueryRunner): Promise<void> {
${buildCalls(up)}
  }

  async down(runner: QueryRunner): Promise<void> {
${buildCalls(down)}
  }
}
`;

const buildCalls = (statements: readonly string[]): string =>
  statements.map((statement) => `    await runner.query(${JSON.stringify(statement)});`).join('\n');

const migrationsList = /(?<=^[^/*\n]*\bmigrations: \[)[\w\s,]*(?=\])/gm;
const imports = /^import [^'"]*['"].+\r?\n/gm;

/**
 * Imports the classes of `file` where the service is defined, and appends them to its list `migrations: […]`. Resolves with the path of
 * the changed file. Changes nothing unless the service's folder has exactly one such list, with only names in it.
 */
export const registerMigrations = async (serviceFolder: string, file: string, names: string): Promise<string | undefined> => {
  const paths = (await readdir(serviceFolder, { recursive: true })).filter((path) => /(?<!\.spec|\.test)\.ts$/.test(path));
  const lists = [];
  for (const path of paths.map((each) => join(serviceFolder, each))) {
    const text = await readFile(path, 'utf8');
    for (const [list] of text.matchAll(migrationsList)) lists.push({ path, text, list });
  }
  const [found, ...others] = lists;
  if (!found || others.length > 0 || found.text.split('defineTypeOrmService(').length > 2) return undefined;

  const { path, text, list } = found;
  const specifier = relative(dirname(path), file)
    .replaceAll(sep, '/')
    .replace(/^(?!\.)/, './')
    .replace(/\.ts$/, '.js');
  const lastImport = text.match(imports)?.at(-1) ?? '';
  // A list with one name per line keeps that form.
  const separator = /\r?\n */.exec(list)?.[0] ?? ' ';
  const longerList = list.trim() === '' ? names : list.replace(/(?=,?\s*$)/, `,${separator}${names}`);
  await writeFile(
    path,
    text.replace(migrationsList, longerList).replace(lastImport, `$&import { ${names} } from '${specifier}';\n`),
  );
  return path;
};
