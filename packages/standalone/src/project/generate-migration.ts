import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ExplainedError, runProcess } from '@ordermill/service-kit/internal';
import type { SchemaChanges } from './schema-changes.js';
import type { ProjectOptions } from './settings.js';

/**
 * Writes a migration for the changes to an added service's entities, below `src/SERVICE` in the working directory. The arguments of the
 * process are the service and a name for the migration. Never resolves: the process exits.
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
    await writeFile(file, buildClass(`${name}${time}`, changes));
    process.stdout.write(`Wrote ${file}. Read it, and add ${name}${time} to the migrations of ${service.name}.\n`);
  });

/** Finds the folder `migrations` anywhere below the service's folder, or creates both. */
export const provideMigrationsFolder = async (serviceFolder: string): Promise<string> => {
  await mkdir(serviceFolder, { recursive: true });
  const paths = await readdir(serviceFolder, { recursive: true });
  const folder = join(serviceFolder, paths.find((path) => basename(path) === 'migrations') ?? 'migrations');
  await mkdir(folder, { recursive: true });
  return folder;
};

const buildClass = (name: string, { up, down }: SchemaChanges): string =>
  `import type { MigrationInterface, QueryRunner } from 'typeorm';

export class ${name} implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
${buildCalls(up)}
  }

  async down(runner: QueryRunner): Promise<void> {
${buildCalls(down)}
  }
}
`;

const buildCalls = (statements: readonly string[]): string =>
  statements.map((statement) => `    await runner.query(${JSON.stringify(statement)});`).join('\n');
