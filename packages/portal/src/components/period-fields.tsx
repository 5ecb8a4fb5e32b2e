import { TextInput } from '@mantine/core';
import type { ReactNode } from 'react';
import type { Period } from '../api/books.js';

interface PeriodFieldsProps extends Period {
  readonly problem: string | null;
  readonly onChoose: (change: Partial<Period>) => void;
}

/** The first and the last day of a period, as two items of a row. */
export const PeriodFields = ({ from, to, problem, onChoose }: PeriodFieldsProps): ReactNode => (
  <>
    <TextInput
      type="date"
      label="From"
      max={to}
      value={from}
      flex="1 1 140px"
      onChange={({ currentTarget }) => onChoose({ from: currentTarget.value })}
    />
    <TextInput
      type="date"
      label="To"
      min={from}
      value={to}
      flex="1 1 140px"
      error={problem}
      errorProps={{ role: 'alert' }}
      onChange={({ currentTarget }) => onChoose({ to: currentTarget.value })}
    />
  </>
);
