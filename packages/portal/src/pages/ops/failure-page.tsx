import { Button, Group, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { MouseEvent, ReactNode } from 'react';
import { Navigate, useSearchParams } from 'react-router';
import {
  type BreakableHandlers,
  type BreakableService,
  placeTrialOrder,
  sendTrialOrder,
  setBroken,
  trialOrder,
  useBreakableHandlers,
} from '../../api/demo.js';
import { journeyQuery, redriveLetter, useOpsAction } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { StatusBadge, TextLink } from '../../components/values.js';
import { chooseTrialStep, type TrialStep } from './failure-steps.js';
import { JourneyEvents } from './journey-page.js';
import { ActionError, Loaded, Notice } from './parts.js';
import { counted, letterAddress, subjectName } from './words.js';

const pollMs = 1_000;

/** Only in the demo: an admin breaks a handler, and follows an event through its retries, its dead letter and its redrive. */
export const FailurePage = (): ReactNode => {
  const handlers = useBreakableHandlers(pollMs);
  const [parameters, setParameters] = useSearchParams();
  const orderId = parameters.get('order');
  const place = useOpsAction(placeTrialOrder);
  if (handlers === null) return <Navigate replace to="/ops" />;
  if (handlers === undefined) return null;
  return (
    <>
      <PageHeader
        title="Try a failure"
        below="A broken handler throws a real error. Its event gets 3 attempts at once, 3 after 1 second, and 3 after another 10 seconds. When all 9 have failed, it becomes a dead letter."
      />
      <Stack>
        <Panel title="1. Break a handler">
          <Stack>
            <Handler service="voucher" handlers={handlers} purpose="issues the voucher when an order is sent" />
            <Handler service="payment" handlers={handlers} purpose="takes the payment when an order is placed" />
          </Stack>
        </Panel>
        <Panel
          title="2. Follow an order"
          aside={
            <Button
              variant={orderId === null ? 'filled' : 'default'}
              loading={place.isPending}
              onClick={ignoringSecondClick(() =>
                place.mutate(trialOrder, { onSuccess: ({ id }) => setParameters({ order: id }) }),
              )}
            >
              {orderId === null ? 'Place an order' : 'Place another order'}
            </Button>
          }
        >
          {orderId === null ? (
            <Text size="sm">The order is for two teapots. It is paid at once, and earns a voucher when you send it.</Text>
          ) : (
            <Trial key={orderId} orderId={orderId} handlers={handlers} />
          )}
          <ActionError error={place.error} />
        </Panel>
      </Stack>
    </>
  );
};

interface HandlerProps {
  readonly service: BreakableService;
  readonly handlers: BreakableHandlers;
  readonly purpose: string;
}

const Handler = ({ service, handlers, purpose }: HandlerProps): ReactNode => {
  const { type, isBroken } = handlers[service];
  const change = useOpsAction(() => setBroken(service, !isBroken));
  return (
    <div>
      <Group gap="sm">
        <Text size="sm" flex="1 1 20rem">
          The {service} handler receives <code>{type}</code>, and {purpose}.
        </Text>
        <StatusBadge badge={isBroken ? { text: 'Broken', tone: 'bad' } : { text: 'Works', tone: 'good' }} />
        <Button variant="default" onClick={ignoringSecondClick(() => change.mutate(undefined))}>
          {isBroken ? 'Repair' : 'Break'} the {service} handler
        </Button>
      </Group>
      <ActionError error={change.error} />
    </div>
  );
};

interface TrialProps {
  readonly orderId: string;
  readonly handlers: BreakableHandlers;
}

const Trial = ({ orderId, handlers }: TrialProps): ReactNode => {
  const journey = useQuery({ ...journeyQuery(orderId), refetchInterval: pollMs });
  return (
    <Loaded query={journey} what="events">
      {(data) => (
        <>
          {/* The button of a step disappears with the step, so the focus moves here when it is pressed. */}
          <div role="status" tabIndex={-1} style={{ outline: 'none' }}>
            <Step step={chooseTrialStep(data, handlers)} orderId={data.orderId} handlers={handlers} />
          </div>
          <JourneyEvents journey={data} />
        </>
      )}
    </Loaded>
  );
};

const Step = ({ step, orderId, handlers }: TrialProps & { readonly step: TrialStep }): ReactNode => {
  const send = useOpsAction(sendTrialOrder);
  const redrive = useOpsAction((letterId: string, key) => redriveLetter(letterId, {}, key));
  const order = <TextLink to={`/shop/orders/${orderId}`}>{subjectName(orderId)}</TextLink>;
  switch (step.type) {
    case 'waiting':
      return (
        <Notice color="gray" role="note" title="Waiting for the next event">
          The events of order {order} appear below.
        </Notice>
      );
    case 'cancelled':
    case 'discarded':
      return (
        <Notice
          color="gray"
          role="note"
          title={step.type === 'cancelled' ? 'The order was cancelled' : 'The dead letter was discarded'}
        >
          Order {order} earns no voucher. Place another order.
        </Notice>
      );
    case 'paid':
      return (
        <Notice color="blue" role="note" title="The order is paid">
          Send order {order}, and the voucher service receives <code>order.sent</code>.
          <Button display="block" mt="sm" loading={send.isPending} onClick={keepingFocus(() => send.mutate(orderId))}>
            Send the order
          </Button>
          <ActionError error={send.error} />
        </Notice>
      );
    case 'retrying':
      return (
        <Notice color="yellow" role="note" title={`${counted(step.attempts, 'attempt')} failed, and the event waits for a retry`}>
          The {step.service} service makes 3 attempts each time it receives the event. Meanwhile it handles the events of other
          orders.
        </Notice>
      );
    case 'dead':
      return (
        <Notice color="red" role="note" title={`The event is a dead letter after ${counted(step.attempts, 'attempt')}`}>
          Nothing is lost: <TextLink to={letterAddress(step.letterId)}>the dead letter</TextLink> keeps the event and its error.{' '}
          {handlers[step.service].isBroken
            ? `Repair the ${step.service} handler before you redrive the event, or it will fail again.`
            : `The ${step.service} handler works now, so redrive the event.`}
          <Button display="block" mt="sm" loading={redrive.isPending} onClick={keepingFocus(() => redrive.mutate(step.letterId))}>
            Redrive
          </Button>
          <ActionError error={redrive.error} />
        </Notice>
      );
    case 'done':
      return (
        <Notice
          color="green"
          role="note"
          title={`The order has ${counted(step.payments, 'payment')} and ${counted(step.vouchers, 'voucher')}`}
        >
          A failed attempt changes nothing, so each event of order {order} took effect once.
        </Notice>
      );
  }
};

/** The server can answer between the two clicks of a double click, so disabling the button meanwhile is not enough. */
const ignoringSecondClick =
  (act: () => void) =>
  ({ detail: clicks }: MouseEvent): void => {
    if (clicks < 2) act();
  };

const keepingFocus =
  (act: () => void) =>
  ({ currentTarget }: MouseEvent): void => {
    currentTarget.closest<HTMLElement>('[role=status]')?.focus();
    act();
  };
