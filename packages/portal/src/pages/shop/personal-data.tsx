import { Button, Group, Stack, Text } from '@mantine/core';
import type { ErasureCheck } from '@ordermill/contracts/internal';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { eraseUser, erasureCheckQuery, userPath } from '../../api/operations.js';
import { useAction } from '../../api/request.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { toast } from '../../components/toasts.js';
import { TextLink } from '../../components/values.js';
import { isErased, orderName } from '../../format/words.js';
import { Actions, Loaded, Notice, SmallButton } from '../ops/parts.js';
import { counted, namedServices } from '../ops/words.js';
import type { OrderProps } from '../order-view.js';

/** Exports or erases everything that the shop stores about the customer of an order. */
export const PersonalDataActions = ({ order }: OrderProps): ReactNode => {
  // An erasure replaces the id in the order, but an interrupted one can only be repeated with the old id.
  const [chosenId, setChosenId] = useState<string>();
  const file = `customer-of-order-${orderName(order).slice(1)}.json`;
  return (
    <>
      {!isErased(order.userId) && (
        <>
          <Button component="a" href={userPath(order.userId)} download={file} size="compact-sm" variant="default">
            Export data
          </Button>
          <Actions>
            <SmallButton onClick={() => setChosenId(order.userId)}>Erase customer…</SmallButton>
          </Actions>
        </>
      )}
      {chosenId !== undefined && <ErasureDialog userId={chosenId} onClose={() => setChosenId(undefined)} />}
    </>
  );
};

const ErasureDialog = ({ userId, onClose }: { readonly userId: string; readonly onClose: () => void }): ReactNode => {
  const client = useQueryClient();
  const check = useQuery(erasureCheckQuery(userId));
  const erasure = useAction(eraseUser, {
    onSuccess: () => {
      onClose();
      toast('The customer is erased.');
    },
    onSettled: () => void client.invalidateQueries(),
  });
  return (
    <ConfirmDialog
      title="Erase this customer"
      size="lg"
      act="Erase customer"
      failed="The erasure did not finish"
      isHarmful
      isPossible={check.data !== undefined && !isBlocked(check.data)}
      action={erasure}
      onAct={() => erasure.mutate(userId)}
      onClose={onClose}
    >
      <Loaded query={check} what="conditions for erasure">
        {(found) => <Consequences userId={userId} check={found} />}
      </Loaded>
    </ConfirmDialog>
  );
};

const isBlocked = ({ unfinishedOrders, blockers }: ErasureCheck): boolean => unfinishedOrders.length + blockers.length > 0;

const Consequences = ({ userId, check }: { readonly userId: string; readonly check: ErasureCheck }): ReactNode => {
  const { orders, grantedVouchers, uncoveredServices } = check;
  return (
    <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
      <Text>
        This erases the personal data of the customer id <strong>{userId}</strong> in {counted(orders, 'order')}
        {grantedVouchers !== undefined && ` and ${counted(grantedVouchers, 'granted voucher')}`}. It cannot be undone, so export
        the data first if you need a copy.
      </Text>
      {isBlocked(check) && <Blockers {...check} />}
      {uncoveredServices && (
        <Notice color="yellow" role="note" title={`This does not reach the tables of the ${namedServices(...uncoveredServices)}`}>
          Ask your developers to erase the customer there too. The export also lacks these tables.
        </Notice>
      )}
      <Text size="sm">
        <strong>Erased:</strong> the id, name, email, addresses, item names, descriptions, references, notes, tracking data and
        card details. The customer’s vouchers become unusable.
      </Text>
      <Text size="sm">
        <strong>Kept for your books:</strong> the orders with their amounts, dates, SKUs and statuses, and the payment provider’s
        ids.
      </Text>
      <Text size="sm">
        <strong>Left to you:</strong> the copies in your storefront, at your identity and payment providers, and in backups. A
        guest may have further orders under another id, so search Orders for their email first.
      </Text>
    </Stack>
  );
};

const Blockers = ({ unfinishedOrders, blockers }: ErasureCheck): ReactNode => (
  <Notice color="yellow" role="status" title="The customer cannot be erased yet">
    <Stack component="ul" gap="xs">
      {unfinishedOrders.length > 0 && (
        <li>
          Deliver or cancel these orders, close their returns, and settle their invoices, refunds and disputes:
          <Group gap="xs">
            {unfinishedOrders.map((id) => (
              <TextLink key={id} to={`/shop/orders/${id}`}>
                {orderName({ id })}
              </TextLink>
            ))}
          </Group>
        </li>
      )}
      {blockers.length > 0 && (
        <li>
          The system still has work that must end first. That usually takes two minutes after the last change of an order.
          <details>
            <summary>If it takes longer, see what to do</summary>
            {blockers.map((blocker) => (
              <p key={blocker}>{blocker}</p>
            ))}
          </details>
        </li>
      )}
    </Stack>
  </Notice>
);
