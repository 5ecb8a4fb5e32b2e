import { Button, Group, Stack, Text, TextInput } from '@mantine/core';
import type { LineQuantity } from '@ordermill/contracts';
import { type ReactNode, useId, useState } from 'react';
import { ItemLabel } from '../../components/item-label.js';
import { readPieces } from '../../format/typed-numbers.js';
import type { OrderProps } from '../order-view.js';

interface Choice {
  /** What the lines without typed text show. */
  readonly start: 'all' | 'none';
  readonly typed: Readonly<Record<number, string>>;
}

/** The pieces that the user has chosen from `available`. At first, and after `reset`, these are `all` or none. */
export const usePieces = (available: readonly LineQuantity[], atFirst: Choice['start'], all = available) => {
  const [{ start, typed }, setChoice] = useState<Choice>({ start: atFirst, typed: {} });
  const linesInAll = new Set(all.map(({ line }) => line));
  const rows = available.map(({ line, quantity: most }) => {
    const isInAll = linesInAll.has(line);
    const text = typed[line] ?? (start === 'all' && isInAll ? String(most) : '');
    return { line, most, text, isInAll, ...readPieces(text, most) };
  });
  const lines = rows.flatMap(({ line, value }) => (value ? [{ line, quantity: value }] : []));
  return {
    rows,
    lines,
    isValid: lines.length > 0 && rows.every(({ problem }) => problem === undefined),
    type: (line: number, text: string): void => setChoice({ start, typed: { ...typed, [line]: text } }),
    reset: (to = atFirst): void => setChoice({ start: to, typed: {} }),
  };
};

interface PiecesFieldProps extends OrderProps {
  readonly label: string;
  readonly pieces: ReturnType<typeof usePieces>;
  readonly takesFocus?: boolean;
}

/** One number for each line. */
export const PiecesField = ({ order, label, pieces, takesFocus = true }: PiecesFieldProps): ReactNode => {
  const id = useId();
  const isAll = pieces.rows.every(({ value, most, isInAll }) => !isInAll || value === most);
  return (
    <Stack role="group" aria-labelledby={id} gap="xs" mt="md" style={{ overflowWrap: 'anywhere' }}>
      <Group justify="space-between">
        <Text id={id} size="sm" fw={600}>
          {label}
        </Text>
        <Button variant="default" size="compact-sm" onClick={() => pieces.reset(isAll ? 'none' : 'all')}>
          {isAll ? 'Choose none' : 'Choose all'}
        </Button>
      </Group>
      {pieces.rows.map(({ line, most, text, problem }) => (
        <div key={line}>
          <Group gap="sm" wrap="nowrap" align="baseline">
            <TextInput
              id={`${id}-${line}`}
              w={80}
              flex="none"
              inputMode="numeric"
              autoComplete="off"
              placeholder="0"
              value={text}
              error={problem !== undefined}
              onFocus={({ currentTarget }) => currentTarget.select()}
              // On a phone, people press Enter to close the keyboard, before they have seen the rest of the form.
              onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
              onChange={({ currentTarget }) => pieces.type(line, currentTarget.value)}
              {...(takesFocus && { 'data-autofocus': true })}
            />
            <label htmlFor={`${id}-${line}`}>
              <Text span c="dimmed">
                of {most} ×
              </Text>{' '}
              <ItemLabel item={order.items[line]} />
            </label>
          </Group>
          {problem && (
            <Text role="alert" size="xs" mt={4} c="var(--mantine-color-error)">
              {problem}
            </Text>
          )}
        </div>
      ))}
    </Stack>
  );
};
