// Writes a migration for the changes to a service's entities: npm run db:generate -- SERVICE NAME
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findSchemaChanges } from '@ordermill/standalone/testing';
import { services } from './services.js';

const [serviceName, name = 'Change'] = process.argv.slice(2);
const added = services.filter((service) => 'kind' in service);
const service = added.find((candidate) => candidate.name === serviceName);
if (!service || !/^[A-Z][A-Za-z]*$/.test(name)) {
  console.error(`Pass one of ${added.map((each) => each.name).join(', ')}, and then a name of only letters, such as AddWeight.`);
  process.exit(1);
}

const { up, down } = await findSchemaChanges(service);
if (up.length === 0) {
  console.log(`The migrations of ${service.name} match its entities.`);
  process.exit(0);
}

const time = Date.now();
const toCalls = (statements: readonly string[]): string =>
  statements.map((statement) => `    await runner.query(${JSON.stringify(statement)});`).join('\n');
const code = `import type { MigrationInterface, QueryRunner } from 'typeorm';

export class ${name}${time} implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
${toCalls(up)}
  }

  async down(runner: QueryRunner): Promise<void> {
${toCalls(down)}
  }
}
`;

const root = join('src', service.name);
const existing = (await readdir(root, { recursive: true })).find((path) => path.endsWith('migrations'));
const folder = join(root, existing ?? 'migrations');
const file = join(folder, `${time}${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}.ts`);
await mkdir(folder, { recursive: true });
await writeFile(file, code);
console.log(`Wrote ${file}. Read it, and add ${name}${time} to the migrations of ${service.name}.`);
