import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { installedExample } from '../support.js';

// One transaction makes all requests, so no timer can fire between two of them.
const usage = `
await createTables();
await pool.query("insert into download values ('zip'); insert into photo select n, ' x ' from generate_series(1, 2500) n");
await eventing.start();
await database.transaction(async (tx) => {
  for (const title of ['Draft', 'Final']) {
    await albumEdited(tx, 'rome', title);
    await requestInvoice(tx, 'ada', 'May');
    await requestSync(tx, 'ada');
  }
  await eventing.publish(tx, { type: 'download.requested', subject: 'zip', data: { photos: ['a', 'b'] } });
  await importAlbum(tx, 'rome', ['c', 'd']);
  await eventing.publish(tx, { type: 'cleanup.continued', subject: 'captions', data: { after: 0 } });
  for (const customer of ['ada', 'bob']) await setDigest(tx, customer, (new Date().getUTCHours() + 12) % 24, 'UTC');
  await stopDigest(tx, 'bob');
});
for (let day = 0; day < 2; day += 1) {
  await eventing.advance(86_400_000);
  await eventing.idle();
}
const { rows } = await pool.query("select percent, (select count(*) from photo where caption = 'x') as trimmed from download");
console.log(rows[0].percent + ' percent, ' + rows[0].trimmed + ' trimmed');
await eventing.stop();
await pool.end();
`;

describe('job recipes', function () {
  this.timeout(900_000); // installing from npm may take long on the first run

  it('run each job as often as the guide says', async () => {
    const cwd = await installedExample('converter');
    await writeFile(join(cwd, 'run-recipes.mjs'), (await readFile(join(cwd, 'recipes.mjs'), 'utf8')) + usage);
    const env = { ...process.env, DATABASE_URL: await createEmptyDatabase() };
    const { stdout } = await promisify(execFile)(process.execPath, ['run-recipes.mjs'], { cwd, env, timeout: 300_000 });
    expect(stdout.trim().split('\n')).to.have.members([
      'Indexing Final',
      'Invoicing ada for May',
      'Syncing ada',
      'Packing a',
      'Packing b',
      'Resizing c',
      'Resizing d',
      'Imported rome',
      'Digest for ada',
      'Digest for ada',
      '100 percent, 2500 trimmed',
    ]);
  });
});
