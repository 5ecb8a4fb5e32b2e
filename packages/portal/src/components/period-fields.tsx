import { TextInput, type TextInputProps } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import type { Period } from '../api/books.js';

interface PeriodFieldsProps extends Period {
  readonly problem: string | null;
  readonly onChoose: (change: Partial<Period>) => void;
}

/** The first and the last day of a period, as two items of a row. */
export const PeriodFields = ({ from, to, problem, onChoose }: PeriodFieldsProps): ReactNode => (
  <>
    <DayField label="From" day={from} onChoose={(day) => onChoose({ from: day })} />
    <DayField label="To" day={to} error={problem} onChoose={(day) => onChoose({ to: day })} />
  </>
);

interface DayFieldProps extends Pick<TextInputProps, 'label' | 'error'> {
  readonly day: string;
  readonly onChoose: (day: string) => void;
}

/** Keeps what is being typed, and reports only a complete date or an empty value. On blur, it shows the date in use. */
const DayField = ({ day, onChoose, ...rest }: DayFieldProps): ReactNode => {
  const [typed, setTyped] = useState<string>();
  const change = ({ value, validity }: HTMLInputElement): void => {
    setTyped(value);
    if (validity.valid && value !== day) onChoose(value);
  };
  const leave = (input: HTMLInputElement): void => {
    // Deleting the last part of a day fires no change, and React cannot tell a half-typed day from none.
    change(input);
    if (input.validity.badInput) input.value = day;
    setTyped(undefined);
  };
  return (
    <TextInput
      {...rest}
      type="date"
      // While 2026 is typed, the year is 2, 20 and 202.
      min="1000-01-01"
      max="9999-12-31"
      flex="1 1 140px"
      errorProps={{ role: 'alert' }}
      value={typed ?? day}
      onChange={({ currentTarget }) => change(currentTarget)}
      onBlur={({ currentTarget }) => leave(currentTarget)}
    />
  );
};
