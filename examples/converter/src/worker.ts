import { setTimeout as sleep } from 'node:timers/promises';
import { PermanentError } from '@ordermill/eventing';
import { eventing, pool, untilSignal } from './service.js';

/** Makes a paragraph of each line. It takes 100 ms per line on purpose, so that you can watch the queue. */
const toHtml = async (lines: readonly string[], signal: AbortSignal): Promise<string> => {
  if (lines.length === 0) throw new PermanentError('The document is empty');
  let html = '';
  for (const line of lines) {
    await sleep(100, undefined, { signal });
    html += `<p>${line.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</p>`;
  }
  return html;
};

eventing
  .consumer('convert', {
    transaction: false,
    timeoutMs: 3_600_000,
    concurrency: 1,
    group: { by: 'tenant', concurrency: 1 },
    priorityBy: 'priority',
    trackJobs: true,
  })
  .on('document.uploaded', async ({ subject: id }, { signal, transaction }) => {
    const { rows } = await pool.query<{ text: string }>('select text from document where id = $1', [id]);
    const lines = rows[0]?.text.match(/.+/g) ?? [];
    const html = await toHtml(lines, signal);
    await transaction((tx) => tx.query('update document set html = $2, problem = null where id = $1', [id, html]));
    return { paragraphs: lines.length };
  })
  .onDeadLetter(({ subject: id }, tx, { reason, error }) => {
    // Only the message of a PermanentError is written for users.
    const problem = reason === 'rejected' ? error : 'The conversion failed';
    return tx.query('update document set problem = $2 where id = $1 and html is null', [id, problem]);
  });

await eventing.start();
console.log('The worker has started');

await untilSignal();
await eventing.stop();
await pool.end();
