import { Anchor, Box, Group, Stack, Text, Timeline } from '@mantine/core';
import type { DeliveryResponse, JourneyEvent, JourneyResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link, useNavigate, useParams } from 'react-router';
import { ApiProblem } from '../../api/request.js';
import { journeyQuery } from '../../api/operations.js';
import { useSession } from '../../api/session.js';
import { CopyIcon } from '../../components/copy-button.js';
import { Money, RelativeTime, StatusBadge, TextLink } from '../../components/values.js';
import { PageHeader, Panel } from '../../components/page.js';
import { dateAndTime, dateOnly, timeOfDay } from '../../format/dates.js';
import { type Badge, orderStatuses } from '../../format/words.js';
import { Loaded, Notice, Payload, SearchField, Subject, useHasOrders, useSubjectName } from './parts.js';
import { duration, isNeverDue, journeyAddress, letterAddress, namedServices, serviceTitle } from './words.js';

const wordings = {
  shop: {
    below: 'All events of an order or another subject, and which service handled each of them.',
    label: 'Order number, subject or correlation id',
    placeholder: '#CBF837C7',
    missing: 'There is no such order or subject',
    advice:
      'Enter the number of an order, such as #CBF837C7, a subject with the letter case that its events have, or a correlation id.',
  },
  team: {
    below: 'All events of a subject or a flow, and which service handled each of them.',
    label: 'Subject or correlation id',
    placeholder: '',
    missing: 'There is no such subject or flow',
    advice: 'Enter a subject with the letter case that its events have, or a correlation id.',
  },
};

const useWording = (): typeof wordings.shop => wordings[useHasOrders() ? 'shop' : 'team'];

/** Everything that happened to a subject or in a flow, in all services. */
export const JourneyPage = () => {
  const { orderId = '' } = useParams();
  const navigate = useNavigate();
  const subjectName = useSubjectName();
  const { below, label, placeholder } = useWording();
  const isFlow = useQuery({ ...journeyQuery(orderId), enabled: false }).data?.correlationId !== undefined;
  return (
    <>
      <PageHeader title="Journey" below={below} />
      <Stack>
        <SearchField
          label={label}
          placeholder={placeholder}
          maw="24rem"
          value={isFlow ? orderId : subjectName(orderId)}
          onSearch={(wanted) => void navigate(journeyAddress(wanted))}
        />
        {orderId !== '' && <Journey orderId={orderId} />}
      </Stack>
    </>
  );
};

const Journey = ({ orderId }: { readonly orderId: string }) => {
  const journey = useQuery(journeyQuery(orderId));
  const { missing, advice } = useWording();
  if (journey.error instanceof ApiProblem && journey.error.status < 500)
    return (
      <Notice color="gray" role="alert" title={journey.error.status === 404 ? missing : journey.error.message}>
        {advice}
      </Notice>
    );
  return (
    <Loaded query={journey} what="events">
      {(data) => (
        <>
          <Summary journey={data} />
          <Waiting journey={data} />
          <Panel title="Events">
            <JourneyEvents journey={data} />
          </Panel>
        </>
      )}
    </Loaded>
  );
};

const Summary = ({ journey: { orderId, order, correlationId } }: { readonly journey: JourneyResponse }) => {
  const isShop = useSession().mode !== 'none';
  const subjectName = useSubjectName();
  if (correlationId !== undefined && !order)
    return (
      <Panel title="Flow">
        <Group gap={4}>
          <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
            Events with the correlation id {correlationId}
          </Text>
          <CopyIcon value={correlationId} what="correlation id" />
        </Group>
      </Panel>
    );
  return (
    <Panel title={order ? subjectName(orderId) : 'Subject'} aside={order && <StatusBadge badge={orderStatuses[order.status]} />}>
      <Group gap="lg">
        {order && (
          <>
            <span>
              Customer <strong>{order.userId}</strong>
            </span>
            <span>
              Amount{' '}
              <strong>
                <Money amount={order.amount} currency={order.currency} />
              </strong>
            </span>
          </>
        )}
        <Group gap={4}>
          <Text size="sm" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
            {orderId}
          </Text>
          <CopyIcon value={orderId} what={order ? 'order id' : 'subject'} />
        </Group>
        {isShop && order && (
          <Anchor component={Link} to={`/orders/${orderId}`}>
            Open order
          </Anchor>
        )}
      </Group>
    </Panel>
  );
};

/** Dead letters, retries and timers: why the subject may not go on. */
const Waiting = ({ journey: { deadLetters, retries = [], timers, firedTimers = [] } }: { readonly journey: JourneyResponse }) => (
  <>
    {deadLetters.map(({ id, type, service, error, errorWithCause }) => (
      <Notice key={id} color="red" title={`The ${namedServices(service)} could not handle ${type ?? 'a message'}`}>
        {errorWithCause ?? error} <TextLink to={letterAddress(id)}>Open dead letter</TextLink>
      </Notice>
    ))}
    {retries.map(({ consumer, eventId, type, due, error }) => (
      <Notice key={`${consumer} ${eventId}`} color="yellow" title={`The ${namedServices(consumer)} failed on ${type}`}>
        <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
          {error}
        </Text>
        The retry is due <RelativeTime value={due} />.
      </Notice>
    ))}
    {timers.length + firedTimers.length > 0 && (
      <Panel title="Timers">
        {firedTimers.map(({ service, consumer = service, key, type, firedAt }) => (
          <Text key={`${consumer} ${key} ${firedAt}`} size="sm">
            <strong>{type}</strong> of {serviceTitle(consumer)} fired <RelativeTime value={firedAt} />, on {dateAndTime(firedAt)}
          </Text>
        ))}
        {timers.map(({ service, consumer = service, key, type, due, error }) => (
          <Text key={`${consumer} ${key}`} size="sm">
            <strong>{type}</strong> of {serviceTitle(consumer)}{' '}
            {isNeverDue(due) ? (
              'has stopped'
            ) : (
              <>
                is due <RelativeTime value={due} />
              </>
            )}
            {error !== null && `, failed: ${error}`}
          </Text>
        ))}
      </Panel>
    )}
  </>
);

export const JourneyEvents = ({
  journey: { events, operations, correlationId },
}: {
  readonly journey: JourneyResponse;
}): ReactNode => {
  const began = Date.parse(events[0]?.time ?? '');
  return (
    <Timeline active={events.length} bulletSize={14} lineWidth={2}>
      {events.map((event) => {
        const service = event.source.replace('/', '');
        const cause = events.find(({ id }) => id === event.causationId);
        return (
          <Timeline.Item key={`${event.source} ${event.id}`} title={event.type}>
            <Text size="sm" c="dimmed">
              {dateOnly(event.time)} {timeOfDay(event.time)} (+{duration(Math.max(0, Date.parse(event.time) - began))}) by{' '}
              {serviceTitle(service)}
              {event.actor !== null && event.actor !== service && ` for ${event.actor}`}
              {cause && `, after ${cause.type}`}
            </Text>
            {correlationId !== undefined && <Subject value={event.subject ?? null} />}
            <Deliveries event={event} />
            {event.deliveries.some(({ lost }) => lost) && <TextLink to="/ops/lost-events">Open lost events</TextLink>}
            {operations
              .filter(({ eventId }) => eventId === event.id)
              .map(({ id, action, actor, at, error }) => (
                <Text key={id} size="sm" style={{ overflowWrap: 'anywhere' }}>
                  {actor}: {action} <RelativeTime value={at} />
                  {error !== undefined && `, after it had failed: ${error}`}
                </Text>
              ))}
            <Box component="details" mt={4} fz="sm">
              <summary>Data</summary>
              <Text size="sm" my={4}>
                Correlation id <TextLink to={journeyAddress(event.correlationId)}>{event.correlationId}</TextLink>
              </Text>
              <Payload label={`Data of ${event.type}`}>
                {event.dataOmitted
                  ? 'The data is left out, because the journey is too large.'
                  : JSON.stringify(event.data, null, 2)}
              </Payload>
            </Box>
          </Timeline.Item>
        );
      })}
    </Timeline>
  );
};

const Deliveries = ({ event: { type, internal, deliveries } }: { readonly event: JourneyEvent }) =>
  internal ? (
    <Text size="sm">Not published.</Text>
  ) : (
    <Group component="ul" gap="xs" mt={4} aria-label={`Deliveries of ${type}`}>
      {deliveries.map((delivery) => (
        <li key={delivery.service}>
          <StatusBadge badge={deliveryBadge(delivery)} />
        </li>
      ))}
    </Group>
  );

const deliveryBadge = ({ service, status, running, lost, latencyMs, tries }: DeliveryResponse): Badge => {
  const name = serviceTitle(service);
  const attempts = tries !== null && tries > 1 ? `, ${tries} attempts` : '';
  switch (status) {
    case 'handled':
      return {
        text: `${name}${latencyMs === null ? '' : ` after ${duration(latencyMs)}`}${attempts}`,
        tone: attempts ? 'waiting' : 'good',
      };
    case 'dead':
      return { text: `${name}: dead letter${attempts}`, tone: 'bad' };
    case 'waiting':
      if (lost) return { text: `${name}: lost`, tone: 'bad' };
      return { text: `${name}: ${running ? 'running' : 'waiting'}`, tone: 'active' };
    case 'discarded':
      return { text: `${name}: discarded`, tone: 'neutral' };
    case 'forgotten':
      return { text: `${name}: no record any more`, tone: 'neutral' };
    case 'unknown':
      return { text: `${name}: unknown`, tone: 'waiting' };
  }
};
