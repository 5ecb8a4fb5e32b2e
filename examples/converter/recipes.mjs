// The recipes that docs/guides/library/run-a-job-queue.md explains, for a photo service. To try one, set DATABASE_URL, import this file,
// and call `createTables()` and `eventing.start()`.
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
export const database = fromPg(pool);
export const eventing = createEventing({ service: 'photos', database, broker: 'postgres' });

export const createTables = () =>
  pool.query(`
    create table download (id text primary key, percent integer not null default 0);
    create table album (id text primary key, pending text[] not null);
    create table photo (id integer primary key, caption text);
  `);

// Debounce: each call replaces the timer, so the handler runs a minute after the last change.
export const albumEdited = (tx, id, title) =>
  eventing.schedule(tx, {
    consumer: 'search',
    key: `index:${id}`,
    inMs: 60_000,
    type: 'album.edited',
    subject: id,
    data: { title },
  });

eventing.consumer('search').on('album.edited', (event) => console.log(`Indexing ${event.data.title}`));

// Unique jobs: a consumer handles each event id only once.
export const requestInvoice = (tx, customer, month) =>
  eventing.publish(tx, { type: 'invoice.due', subject: customer, eventId: `invoice:${customer}:${month}`, data: { month } });

eventing.consumer('invoices').on('invoice.due', (event) => console.log(`Invoicing ${event.subject} for ${event.data.month}`));

// One waiting job per key (throttle): a waiting timer keeps its time and data.
export const requestSync = (tx, customer) =>
  eventing.schedule(tx, {
    consumer: 'sync',
    key: `sync:${customer}`,
    ifExists: 'keep',
    inMs: 60_000,
    type: 'sync.due',
    subject: customer,
    data: {},
  });

eventing.consumer('sync').on('sync.due', (event) => console.log(`Syncing ${event.subject}`));

// Progress: writes through the pool are visible while the job is still running.
eventing.consumer('downloads', { transaction: false }).on('download.requested', async ({ subject, data }, { signal }) => {
  for (const [index, photo] of data.photos.entries()) {
    signal.throwIfAborted();
    console.log(`Packing ${photo}`);
    const percent = Math.round((100 * (index + 1)) / data.photos.length);
    await pool.query('update download set percent = $2 where id = $1', [subject, percent]);
  }
});

// Fan-out and join: the lock on the album's row lets exactly one handler remove the last part.
export const importAlbum = async (tx, album, photos) => {
  await tx.query('insert into album values ($1, $2)', [album, photos]);
  await eventing.publish(
    tx,
    photos.map((photo) => ({ type: 'photo.added', subject: photo, data: { album } })),
  );
};

const finishPart = async ({ subject: photo, data: { album } }, tx) => {
  const { rows } = await tx.query(
    'update album set pending = array_remove(pending, $2) where id = $1 and $2 = any(pending) returning pending',
    [album, photo],
  );
  if (rows[0]?.pending.length === 0) await eventing.publish(tx, { type: 'album.imported', subject: album, data: {} });
};

eventing
  .consumer('thumbnails')
  .on('photo.added', async (event, tx) => {
    console.log(`Resizing ${event.subject}`);
    await finishPart(event, tx);
  })
  .onDeadLetter(finishPart);

eventing.on('album.imported', (event) => console.log(`Imported ${event.subject}`));

// Long jobs that survive deploys: each step commits together with the event for the next step.
eventing.consumer('cleanup').on('cleanup.continued', async ({ type, subject, data }, tx) => {
  const { rows } = await tx.query('select id from photo where id > $1 order by id limit 1000', [data.after]);
  if (rows.length === 0) return;
  const ids = rows.map(({ id }) => id);
  await tx.query('update photo set caption = trim(caption) where id = any($1)', [ids]);
  await eventing.publish(tx, { type, subject, data: { after: ids.at(-1) } });
});

// Schedules that customers create: the timer repeats until it is replaced or cancelled.
export const setDigest = (tx, customer, hour, timeZone) =>
  eventing.schedule(tx, {
    consumer: 'digests',
    key: `digest:${customer}`,
    cron: { pattern: `0 ${Number(hour)} * * *`, timeZone },
    type: 'digest.due',
    subject: customer,
    data: {},
  });

export const stopDigest = (tx, customer) => eventing.cancel(tx, `digest:${customer}`);

eventing.consumer('digests').on('digest.due', (event) => console.log(`Digest for ${event.subject}`));
