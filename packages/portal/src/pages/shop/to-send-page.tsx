import { Button, Group, Stack, Title } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { type ReactNode, useRef } from 'react';
import { partlySentQuery, sendRest } from '../../api/fulfilment.js';
import { useSession } from '../../api/session.js';
import { toSendQuery } from '../../api/shop.js';
import { Message } from '../../components/message.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useCursor } from '../../components/pager.js';
import { piecesLeft, piecesText } from '../../format/pieces.js';
import { isPartlySent, orderName } from '../../format/words.js';
import { Loaded, Notice } from '../ops/parts.js';
import { counted } from '../ops/words.js';
import { ChoiceTable, MarkChosen, useChoice } from './order-choice.js';
import { PrintSlips } from './packing-slips.js';
import { isNothingPaid } from './refund-suggestion.js';
import { Scanner } from './scanner.js';
import { packingBadges } from './words.js';

const column = {
  title: 'Left to send',
  text: (order: OrderResponse): string => piecesText(order, piecesLeft(order)) || order.description || 'No goods',
};

/** Orders that are not on hold, oldest first. Partly sent ones have a list of their own, because they usually wait for stock. */
export const ToSendPage = (): ReactNode => {
  const orders = useQuery(toSendQuery(useCursor()));
  const started = useInfiniteQuery(partlySentQuery);
  const partlySent = started.data?.pages.flatMap(({ data }) => data) ?? [];
  // The two lists are read at different moments, so an order that has just sent its first parcel can be in both.
  const unsent = orders.data?.data.filter(({ id }) => !partlySent.some((order) => order.id === id)) ?? [];
  const choice = useChoice([...unsent, ...partlySent]);
  const { shop } = useSession();
  const scanField = useRef<HTMLInputElement>(null);
  const table = { choice, column, badges: packingBadges };
  return (
    <>
      <PageHeader title="To send" below="Oldest first. Print the slips, pack, and scan each slip before its parcel leaves." />
      {shop?.fulfilment === 'timer' && (
        <Notice color="yellow" title="A timer marks orders as sent" mb="md">
          Set FULFILMENT=manual, so that they wait here for you.
        </Notice>
      )}
      <Scanner field={scanField} />
      <Group gap="sm" mb="md">
        <PrintSlips orders={choice.chosen} onPrinted={() => scanField.current?.focus()}>
          Print {choice.chosen.length > 0 ? counted(choice.chosen.length, 'slip') : 'slips'}
        </PrintSlips>
        <MarkChosen choice={choice} as="sent" step={sendRest} failed="Some orders are not marked as sent. Keep their parcels">
          {aboutSending}
        </MarkChosen>
      </Group>
      <Loaded query={orders} what="orders">
        {({ nextCursor }) => (
          <div>
            {unsent.length > 0 && <ChoiceTable label="Orders to send, oldest first" orders={unsent} {...table} />}
            {unsent.length + partlySent.length === 0 && started.isSuccess && (
              <Message icon="check" title="Nothing to send">
                Confirmed and partly sent orders appear here, unless they are on hold.
              </Message>
            )}
            <Pager nextCursor={nextCursor} words={{ back: 'Older', forward: 'Newer' }} />
          </div>
        )}
      </Loaded>
      {(partlySent.length > 0 || started.isError) && (
        <Stack gap="sm" mt="lg">
          <Title order={2} size="h4">
            Partly sent
          </Title>
          <Loaded query={started} what="partly sent orders">
            {() => (
              <ChoiceTable label="Partly sent orders" chooseAll="Choose every partly sent order" orders={partlySent} {...table} />
            )}
          </Loaded>
          {started.hasNextPage && (
            <Button variant="default" loading={started.isFetchingNextPage} onClick={() => void started.fetchNextPage()}>
              Show more
            </Button>
          )}
        </Stack>
      )}
    </>
  );
};

const aboutSending = (orders: readonly OrderResponse[]): string => {
  const partlySent = orders.filter(isPartlySent).map(orderName).join(', ');
  const unpaid = orders.filter(isNothingPaid).map(orderName).join(', ');
  return [
    unpaid && `Nothing is paid for ${unpaid}.`,
    partlySent && `All pieces that are left of ${partlySent} go into one more parcel.`,
    'The customers see this at once, and it cannot be undone. You can add tracking numbers later.',
  ]
    .filter(Boolean)
    .join(' ');
};
