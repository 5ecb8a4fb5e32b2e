import { Stack, Table, Text } from '@mantine/core';
import type { QueueResponse, RelayResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { queuesQuery, relaysQuery } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { StatusBadge, TextLink } from '../../components/values.js';
import type { Badge } from '../../format/words.js';
import { Loaded, Rows, TableHead } from './parts.js';
import { RefusedEvents } from './refused-events.js';
import { duration, numeral, serviceTitle } from './words.js';

/** Every queue, and the relays that publish events. */
export const QueuesPage = () => (
  <>
    <PageHeader title="Queues" below="Relays publish events to queues. Services handle the messages in them." />
    <Stack gap="lg">
      <RefusedEvents />
      <Panel title="Queues">
        <Loaded query={useQuery(queuesQuery)} what="queues">
          {({ data, unavailable }) => (
            <>
              {data.some(({ inMemory }) => inMemory) && (
                <Text size="sm" mb="sm">
                  This shop runs without RabbitMQ. Its queues are in memory, and its events stay in PostgreSQL until they are
                  handled, so a restart loses none.
                </Text>
              )}
              <Queues queues={data} unavailable={unavailable} />
            </>
          )}
        </Loaded>
      </Panel>
      <Panel title="Relays">
        <Loaded query={useQuery(relaysQuery)} what="relays">
          {({ data }) => <Relays relays={data} />}
        </Loaded>
      </Panel>
    </Stack>
  </>
);

interface QueuesProps {
  readonly queues: readonly QueueResponse[];
  readonly unavailable: readonly string[];
}

const isUncounted = (consumer: string, queues: readonly QueueResponse[]): boolean =>
  queues.some(({ service, unknown }) => service === consumer && unknown);

/** Without its database, a consumer that is paused, busy or not in use looks as if it had stopped. */
const noConsumerBadge = (consumer: string, { queues, unavailable }: QueuesProps): Badge =>
  unavailable.includes(consumer.split('.')[0] ?? consumer) || isUncounted(consumer, queues)
    ? { text: 'Unknown', tone: 'waiting' }
    : { text: 'None', tone: 'bad' };

const Queues = ({ queues, unavailable }: QueuesProps) => (
  <Rows
    label="Queues"
    head={['Queue', 'Messages', 'Consumers', 'Purpose']}
    numeric={['Messages', 'Consumers']}
    minWidth={440}
    verticalSpacing="xs"
  >
    {queues.map(({ queue, service, role, ready, consumers, inDatabase, inMemory, paused, postponed = 0 }) => (
      <Table.Tr key={queue}>
        <Table.Th scope="row">
          {queue}
          {(inDatabase ?? inMemory) && (
            <Text span size="sm" c="dimmed">
              {' '}
              in {inMemory ? 'memory' : 'PostgreSQL'}
            </Text>
          )}
        </Table.Th>
        <Table.Td ta="right">
          {ready === 0 && isUncounted(service, queues) ? (
            'Unknown'
          ) : (
            <Messages {...{ service, role, ready, inDatabase, postponed }} />
          )}
        </Table.Td>
        <Table.Td ta="right">
          {role !== 'events' && '–'}
          {role === 'events' && paused && <StatusBadge badge={{ text: 'Paused', tone: 'waiting' }} />}
          {role === 'events' &&
            !paused &&
            (consumers > 0 ? consumers : <StatusBadge badge={noConsumerBadge(service, { queues, unavailable })} />)}
        </Table.Td>
        <Table.Td>
          {role}
          {postponed > 0 && `, ${numeral(postponed)} postponed by a handler`}
        </Table.Td>
      </Table.Tr>
    ))}
  </Rows>
);

/** The number of messages in a queue, as a link if they can be listed. RabbitMQ can only count the events in a consumer's own queue. */
const Messages = ({ service, role, ready, inDatabase, postponed }: Omit<QueueResponse, 'queue' | 'consumers'>): ReactNode => {
  const linkTo = (page: string): ReactNode => <TextLink to={`/ops/${page}?consumer=${service}`}>{numeral(ready)}</TextLink>;
  if (ready === 0) return numeral(ready);
  if (role === 'dead letters') return linkTo('dead-letters');
  if (role === 'retry' && ready !== postponed) return linkTo('retries');
  return inDatabase ? linkTo('consumers/jobs') : numeral(ready);
};

const Relays = ({ relays }: { readonly relays: readonly RelayResponse[] }) => (
  <Table verticalSpacing="xs">
    <TableHead head={['Service', 'State', 'Events to publish']} numeric={['Events to publish']} />
    <Table.Tbody>
      {relays.map((relay) => (
        <Table.Tr key={relay.service}>
          <Table.Th scope="row">{serviceTitle(relay.service)}</Table.Th>
          <Table.Td>
            <StatusBadge badge={relayBadge(relay)} />
          </Table.Td>
          <Table.Td ta="right">{numeral(relay.pending)}</Table.Td>
        </Table.Tr>
      ))}
    </Table.Tbody>
  </Table>
);

const relayBadge = ({ leading, pending, lagSeconds, late }: RelayResponse): Badge => {
  if (late) return { text: `${duration(lagSeconds * 1_000)} late`, tone: 'bad' };
  if (!leading) return { text: 'Not running', tone: 'waiting' };
  return pending > 0 ? { text: 'Publishing', tone: 'active' } : { text: 'Up to date', tone: 'good' };
};
