import { Group, Skeleton, Stack, Text, TextInput } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { type ReactNode, useImperativeHandle } from 'react';
import { useCheckout } from '../../api/payments.js';
import { CopyButton } from '../../components/copy-button.js';
import { Dialog, type OpenerProps } from '../../components/dialog.js';
import { NotLoaded } from '../../components/message.js';
import { dateAndTime } from '../../format/dates.js';
import { orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';

/** Shows the address of an unpaid order's payment page, for an admin to send to the customer. */
export const PaymentLink = ({ order, opener }: OrderProps & OpenerProps): ReactNode => {
  const [isOpen, { open, close }] = useDisclosure();
  const { mutate, data: checkout, error, isPending } = useCheckout(order.id);
  useImperativeHandle(opener, () => () => {
    mutate({});
    open();
  });
  return (
    <Dialog opened={isOpen} onClose={close} title={`Payment link for ${orderName(order)}`}>
      {isPending && <Skeleton height={120} />}
      {error && <NotLoaded error={error} onRetry={() => mutate({})} />}
      {checkout && (
        <Stack>
          <Text>
            Send this link to the customer, who can pay there without signing in. It works until {dateAndTime(checkout.expiresAt)}
            .
          </Text>
          <Group gap="xs" wrap="nowrap">
            <TextInput
              aria-label="Link"
              readOnly
              flex={1}
              value={checkout.url}
              onFocus={({ currentTarget }) => currentTarget.select()}
            />
            <CopyButton value={checkout.url} what="payment link" />
          </Group>
        </Stack>
      )}
    </Dialog>
  );
};
