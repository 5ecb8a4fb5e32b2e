// The metadata of an item as rows of a form, in which a key can be missing or repeated while the admin types.

type Metadata = Readonly<Record<string, string>>;

export interface MetadataRow {
  readonly id: number;
  readonly key: string;
  readonly value: string;
  /** The key in the order from which the row was copied. */
  readonly copiedKey?: string;
}

export const copyMetadata = (metadata: Metadata | null | undefined): readonly MetadataRow[] =>
  Object.entries(metadata ?? {}).map(([key, value], id) => ({ id, key, value, copiedKey: key }));

/** Programs look keys up, so a typed key loses stray spaces, and a copied key stays exactly as it was. */
export const readKey = ({ key, copiedKey }: MetadataRow): string => (key === copiedKey ? key : key.trim());

/** The error to show at the key of a row. An empty row is ignored, and the server checks the limits. */
export const checkKey = (row: MetadataRow, rows: readonly MetadataRow[]): string | undefined => {
  const key = readKey(row);
  if (key === '') return row.value.trim() === '' ? undefined : 'Fill this in';
  return rows.find((other) => readKey(other) === key) === row ? undefined : 'This item already has this key';
};

export const buildMetadata = (rows: readonly MetadataRow[]): Metadata | undefined => {
  const entries = rows.map((row) => [readKey(row), row.value] as const).filter(([key]) => key !== '');
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
};
