import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { EntitySchema } from 'typeorm';
import { projectionOf } from '../../src/event-sourcing/index.js';
import { toRecords, upsertRows } from '../../src/event-sourcing/views.js';

const notes = new EntitySchema<{ id: string; text?: string | null; count?: number | null; tags?: object | null }>({
  name: 'note',
  tableName: 'notes',
  columns: {
    id: { type: 'text', primary: true },
    text: { type: 'text', nullable: true },
    count: { type: 'integer', nullable: true },
    tags: { type: 'jsonb', nullable: true },
  },
});

describe('A row of a view', () => {
  it('loses the values that its entity no longer has, and keeps empty ones', async () => {
    const projection = projectionOf({ category: 'note', initial: 0, evolve: () => 0, view: notes, toRow: () => undefined });
    const { database } = await openTestDatabase({ catalog: {}, projections: [projection], migrations: [] });
    const view = database.dataSource.getMetadata(notes);
    const write = (...rows: object[]) =>
      database.query({ text: upsertRows(view, '$1::jsonb'), values: [JSON.stringify(toRecords(view, rows))] });
    try {
      await database.query({
        text: `create table notes (id text primary key, text text default 'x', count integer, tags jsonb)`,
      });
      await write({ id: 'b', text: 'old', count: 1, tags: ['old'] });
      await write({ id: 'a', text: '', count: 0, tags: [] }, { id: 'b', text: null, tags: null }, { id: 'c' });
      expect(await database.query({ text: 'select id, text, count, tags::text from notes order by id' })).to.deep.equal([
        { id: 'a', text: '', count: 0, tags: '[]' },
        { id: 'b', text: null, count: null, tags: null },
        { id: 'c', text: null, count: null, tags: null },
      ]);
    } finally {
      await database.close();
    }
  });
});
