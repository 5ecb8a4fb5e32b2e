import { z } from 'zod';
import { textLike } from '../events/fields.js';
import type { OperationResponse } from '../library/operation.js';
import { inAnyCase } from './fields.js';

export const exportTypes = {
  csv: 'text/csv',
  xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
} as const;

export type ExportFormat = keyof typeof exportTypes;

export const exportFormat = inAnyCase(z.enum(['csv', 'xlsx']))
  .optional()
  .meta({ description: '`csv` (the default), or `xlsx`, in which postal codes, references and tracking numbers stay text.' });

export const aboutExports =
  'CSV is UTF-8 with a byte-order mark, and text that a spreadsheet would run as a formula begins with an apostrophe. If the export fails midway, the connection is aborted.';

/** `firstColumns` is an example of the start of the CSV file. */
export const exportResponse = (firstColumns: string): OperationResponse => ({
  description: 'The file.',
  body: textLike(firstColumns),
  contentType: exportTypes.csv,
  binaryType: exportTypes.xlsx,
  headers: ['Content-Disposition'],
});
