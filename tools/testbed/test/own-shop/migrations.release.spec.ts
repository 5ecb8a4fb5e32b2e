import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { shell } from '../support/newcomer.js';
import { installedOwnShop } from './new-project.js';

describe('A project of your own', function () {
  this.timeout(900_000);

  it('generates a migration that compiles and that leaves nothing to generate', async () => {
    const cwd = await installedOwnShop();
    const copy = join(cwd, '../generated');
    await shell(`mkdir '${copy}'; cp -R src package.json tsconfig.json '${copy}'; ln -s "$PWD/node_modules" '${copy}'`, cwd);
    const edit = async (file: string, change: (text: string) => string) =>
      writeFile(join(copy, file), change(await readFile(join(copy, file), 'utf8')));
    await edit('src/invoices/entities.ts', (text) =>
      text.replace("  @Column('jsonb')", "  @Column('text', { default: 'a `b`' })\n  note!: string;\n\n$&"),
    );
    const output = await shell('npm run db:generate -- invoices AddNote', copy);
    expect(output).to.contain('added it to the migrations in src/invoices/index.ts');
    expect(await shell('npm run db:generate -- invoices', copy)).to.contain('The migrations of invoices match its entities.');
  });
});
