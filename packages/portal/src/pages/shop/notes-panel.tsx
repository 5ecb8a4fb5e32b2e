import { Button, Group, Stack, Text, Textarea } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, type SyntheticEvent, useState } from 'react';
import { historyQuery } from '../../api/orders.js';
import { isUnknown } from '../../api/request.js';
import { useAddNote } from '../../api/shop.js';
import { NoAnswer } from '../../components/dialog.js';
import { Panel } from '../../components/page.js';
import { dateAndTime } from '../../format/dates.js';
import { isNote } from '../../format/events.js';
import { isErased } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';

/** What admins have noted about an order and its refunds. */
export const NotesPanel = ({ order }: OrderProps): ReactNode => {
  const { data, error } = useQuery(historyQuery(order.id));
  const adding = useAddNote(order.id);
  const [text, setText] = useState('');
  const notes = data?.data.filter(isNote) ?? [];
  const add = (event?: SyntheticEvent): void => {
    event?.preventDefault();
    adding.mutate({ text }, { onSuccess: () => setText('') });
  };
  // An erasure removes the text of all notes, and the order takes no new ones.
  if (isErased(order.userId)) return null;
  return (
    <Panel title="Notes">
      <Stack gap="sm">
        {(error !== null || Boolean(data?.unavailable?.length)) && (
          <Text size="sm">Some notes may be missing: a service does not answer.</Text>
        )}
        {notes.length > 0 && (
          <Stack component="ul" gap="sm" style={{ overflowWrap: 'anywhere' }}>
            {notes.map(({ id, type, actor, time, data: { text: noted } }) => (
              <li key={id}>
                <Text style={{ whiteSpace: 'pre-line' }}>{typeof noted === 'string' && noted}</Text>
                <Text size="sm" c="dimmed">
                  {[actor, dateAndTime(time), type === 'payment.refund-noted' && 'with a refund'].filter(Boolean).join(' · ')}
                </Text>
              </li>
            ))}
          </Stack>
        )}
        {isUnknown(adding.error) && <NoAnswer action={adding} onRetry={add} />}
        <form hidden={isUnknown(adding.error)} onSubmit={add}>
          <Group gap="sm" align="flex-start" justify="flex-end">
            <Textarea
              aria-label="New note"
              placeholder="Only admins see notes"
              flex="1 1 220px"
              rows={2}
              value={text}
              error={adding.error?.message}
              errorProps={{ role: 'alert' }}
              readOnly={adding.isPending}
              onChange={({ currentTarget }) => setText(currentTarget.value)}
            />
            <Button type="submit" variant="default" disabled={text.trim() === ''} loading={adding.isPending}>
              Add note
            </Button>
          </Group>
        </form>
      </Stack>
    </Panel>
  );
};
