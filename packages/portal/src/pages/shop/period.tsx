import { Button } from '@mantine/core';
import type { ExportFormat } from '@ordermill/contracts/internal';
import type { ReactNode } from 'react';

const formats = [
  ['csv', 'Export as CSV'],
  ['xlsx', 'Export as xlsx'],
] as const;

interface ExportButtonsProps {
  readonly addressOf: (format: ExportFormat) => string;
  /** While the period has a problem, the file would be empty, so nothing can be exported. */
  readonly problem: string | null;
}

export const ExportButtons = ({ addressOf, problem }: ExportButtonsProps): ReactNode =>
  formats.map(([format, label]) =>
    problem === null ? (
      <Button key={format} component="a" href={addressOf(format)} download variant="default">
        {label}
      </Button>
    ) : (
      <Button key={format} disabled variant="default">
        {label}
      </Button>
    ),
  );
