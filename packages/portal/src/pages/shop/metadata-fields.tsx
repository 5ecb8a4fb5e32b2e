import { Button, Group, Stack, Text, Textarea, TextInput } from '@mantine/core';
import { type ReactNode, useRef } from 'react';
import { flushSync } from 'react-dom';
import { RemoveButton } from '../../components/icons.js';
import { type MetadataRow, readKey } from './metadata-entry.js';

interface MetadataFieldsProps {
  readonly rows: readonly MetadataRow[];
  /** The error to show for a path within the item. */
  readonly errorAt: (path: string, label: string) => string | undefined;
  readonly onChange: (rows: readonly MetadataRow[]) => void;
}

/** The keys and values of one item, in the form in which an admin enters an order. */
export const MetadataFields = ({ rows, errorAt, onChange }: MetadataFieldsProps): ReactNode => {
  const lastKeyField = useRef<HTMLInputElement>(null);
  const addButton = useRef<HTMLButtonElement>(null);
  const add = (): void => {
    flushSync(() => onChange([...rows, { id: (rows.at(-1)?.id ?? 0) + 1, key: '', value: '' }]));
    lastKeyField.current?.focus();
  };
  const remove = (row: MetadataRow): void => {
    onChange(rows.filter((other) => other !== row));
    addButton.current?.focus();
  };
  const replace = (row: MetadataRow): void => onChange(rows.map((other) => (other.id === row.id ? row : other)));
  const problem = errorAt('metadata', 'The metadata');
  return (
    <Stack gap="xs" w="100%" pl="md">
      {rows.map((row, index) => (
        <Group key={row.id} role="group" aria-label={`Metadata ${index + 1}`} gap="xs" align="flex-start">
          <TextInput
            ref={row === rows.at(-1) ? lastKeyField : null}
            label="Key"
            flex="1 1 140px"
            autoComplete="off"
            autoCapitalize="none"
            value={row.key}
            error={errorAt(`metadataKeys.${index}`, 'Key')}
            errorProps={{ role: 'alert' }}
            onChange={({ currentTarget }) => replace({ ...row, key: currentTarget.value })}
          />
          <Textarea
            label="Value"
            flex="4 1 180px"
            rows={2}
            resize="vertical"
            value={row.value}
            error={errorAt(`metadata.${readKey(row)}`, 'Value')}
            errorProps={{ role: 'alert' }}
            onChange={({ currentTarget }) => replace({ ...row, value: currentTarget.value })}
          />
          <RemoveButton aria-label={`Remove metadata ${index + 1}`} onClick={() => remove(row)} />
        </Group>
      ))}
      {problem && (
        <Text role="alert" size="sm" c="var(--mantine-color-error)">
          {problem}
        </Text>
      )}
      <Group gap="xs">
        <Button ref={addButton} variant="default" size="compact-sm" onClick={add}>
          Add metadata
        </Button>
        <Text size="xs" c="dimmed">
          {rows.length > 0 ? 'Printed on the slip, unless the key begins with an underscore.' : 'Such as an engraving.'}
        </Text>
      </Group>
    </Stack>
  );
};
