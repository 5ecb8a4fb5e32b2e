/** An amount is a decimal string, which may be negative. A spreadsheet gets it as a number, and everything else as text. */
export type Cell = string | { readonly amount: string } | null | undefined;

/** The content of an export. */
export interface Table<Row> {
  /** The name of the file without its ending, and of its sheet. */
  readonly name: string;
  /** By heading. */
  readonly columns: Readonly<Record<string, (row: Row) => Cell>>;
  /** At least one page, which may be empty. */
  readonly pages: AsyncGenerator<readonly Row[]>;
}

/** Excel takes 32,767 characters in a cell. It moves the rest of a CSV cell into further rows, and refuses such an xlsx file. */
const longestCell = 32_000;

const shortened = (text: string): string =>
  text.length > longestCell ? `${text.slice(0, longestCell).replace(/\p{Surrogate}$/u, '')}…` : text;

/** A formula can begin a cell. It can also follow a semicolon, a tab or a line end, at which a spreadsheet with other settings splits. */
const formulaStart = /(?<=^|[;\t\r\n])(?=(?:(?![\t\r\n])[\s"\p{Cf}])*[=+\-@＝＋－＠])|^(?=[\t\r\n])/gu;

/** One cell as in RFC 4180. An apostrophe keeps a spreadsheet from running text as a formula. */
export const csvCellOf = (cell: Cell): string => {
  if (typeof cell !== 'string') return cell?.amount ?? '';
  const text = shortened(cell.replaceAll(formulaStart, "'"));
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
};

const lineOf = (cells: readonly Cell[]): string => `${cells.map(csvCellOf).join(',')}\r\n`;

/** The CSV file, in one part for each page. */
export async function* csvOf<Row>({ columns, pages }: Table<Row>): AsyncGenerator<string> {
  const readers = Object.values(columns);
  yield `\uFEFF${lineOf(Object.keys(columns))}`;
  for await (const rows of pages) yield rows.map((row) => lineOf(readers.map((read) => read(row)))).join('');
}

/**
 * One character that XML forbids makes a spreadsheet refuse the file, or silently drop all later rows. So xlsx writes such a character as
 * `_xFFFF_`, and does the same to an underscore that could be read as the start of such a code. The second class lists what XML 1.0 allows,
 * except for the carriage return, which a parser would turn into a line feed.
 */
const needsEscape = /_(?=[xX][\dA-Fa-f])|[^\t\n\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu;

/** Half of a surrogate pair is no character, so it becomes U+FFFD, as it does in CSV. */
const escapeForXlsx = (text: string): string =>
  text
    .replaceAll(/\p{Surrogate}/gu, '\uFFFD')
    .replaceAll(needsEscape, (character) => `_x${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}_`);

/** Text needs no apostrophe here, because the cell says that it is text. */
const xlsxCellOf = (cell: Cell): string | number | null => {
  if (typeof cell === 'string') return cell === '' ? null : escapeForXlsx(shortened(cell));
  return cell ? Number(cell.amount) : null;
};

/** The xlsx file, in parts. Rows beyond the 1,048,576 of a sheet continue on further sheets. */
export async function* xlsxOf<Row>({ name, columns, pages }: Table<Row>): AsyncGenerator<Uint8Array> {
  // Most processes never write such a file, so they do not load the library.
  const { writeXlsxStream } = await import('hucre/xlsx');
  const readers = Object.values(columns);
  async function* rows() {
    for await (const page of pages) for (const row of page) yield readers.map((read) => xlsxCellOf(read(row)));
  }
  const headings = Object.keys(columns).map((header) => ({ header, width: 20 }));
  yield* writeXlsxStream(rows(), { name, columns: headings, freezePane: { rows: 1 } });
}
