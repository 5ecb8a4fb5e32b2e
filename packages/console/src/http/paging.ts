import { invalidField } from '@ordermill/kernel';

/** The next page of a list begins after this time and key. */
export interface Cursor {
  readonly time: Date;
  readonly key: string;
}

/** Cuts a page from sorted items. Read one item more than `limit`, because that item shows that there is a next page. */
export const pageOf = <Item>(
  items: readonly Item[],
  limit: number,
  cursorOf: (item: Item) => Cursor,
): { readonly data: readonly Item[]; readonly nextCursor: string | null } => {
  const data = items.slice(0, limit);
  const last = data.at(-1);
  if (last === undefined || items.length <= limit) return { data, nextCursor: null };
  const { time, key } = cursorOf(last);
  return { data, nextCursor: Buffer.from(`${time.getTime()}_${key}`).toString('base64url') };
};

/** Throws `invalid_request` unless `pageOf` wrote the cursor and its key matches `keyPattern`. */
export const parseCursor = (cursor: string | undefined, keyPattern = /^[^\0]+$/): Cursor | undefined => {
  if (cursor === undefined) return undefined;
  const [, time, name = ''] = /^(\d{1,15})_(.+)$/s.exec(Buffer.from(cursor, 'base64url').toString()) ?? [];
  if (time === undefined || !keyPattern.test(name)) throw invalidCursor();
  return { time: new Date(Number(time)), key: name };
};

export const invalidCursor = (): Error => invalidField('cursor', 'must be the nextCursor of a page of this list');
