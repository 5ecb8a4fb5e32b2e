import '@mantine/core/styles/Timeline.css';
import { Group, Skeleton, Text, Timeline } from '@mantine/core';
import type { HistoryEntry } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { historyQuery } from '../api/orders.js';
import { NotLoaded } from '../components/message.js';
import { Panel } from '../components/page.js';
import { dateAndTime } from '../format/dates.js';
import { eventDetails, eventTitle, isInTimeline, type TimelineEntry } from '../format/events.js';
import { isOnCredit } from '../format/money.js';
import { type OrderViewProps, usePollingInterval } from './order-view.js';

interface HistoryPanelProps extends OrderViewProps {
  /** Changes the words of an entry for staff. */
  readonly reword?: (entry: TimelineEntry, event: HistoryEntry) => TimelineEntry;
}

export const HistoryPanel = ({ order, payment, reword = (entry) => entry }: HistoryPanelProps): ReactNode => {
  const interval = usePollingInterval(order.id);
  const { data, error, isPending, refetch } = useQuery({
    ...historyQuery(order.id),
    refetchInterval: ({ state }) => (state.error ? false : interval()),
  });
  const describe = (event: HistoryEntry): TimelineEntry =>
    reword({ title: eventTitle(event, isOnCredit(payment.data)), details: eventDetails(event, order) }, event);
  return (
    <Panel title="What happened">
      {isPending && <Skeleton height={180} />}
      {error && !data && <NotLoaded error={error} onRetry={() => void refetch()} />}
      {data && (
        <Timeline bulletSize={14} lineWidth={2} active={data.data.length} role="list" mt="md">
          {data.data.filter(isInTimeline).map((event) => (
            <Timeline.Item
              key={`${event.source} ${event.id}`}
              role="listitem"
              title={
                <Group justify="space-between" wrap="nowrap">
                  {describe(event).title}
                  <Text component="time" size="xs" c="dimmed" dateTime={event.time} style={{ whiteSpace: 'nowrap' }}>
                    {dateAndTime(event.time)}
                  </Text>
                </Group>
              }
            >
              <Text size="sm" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
                {describe(event).details.join(' · ')}
              </Text>
            </Timeline.Item>
          ))}
        </Timeline>
      )}
    </Panel>
  );
};
