import { Anchor, Group, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useChangeCustomer } from '../../api/fulfilment.js';
import { withQuery } from '../../api/request.js';
import { customerVouchersQuery } from '../../api/shop.js';
import { Panel } from '../../components/page.js';
import { isErased, orderName } from '../../format/words.js';
import { Loaded } from '../ops/parts.js';
import { Facts } from '../order-details.js';
import type { OrderProps } from '../order-view.js';
import { FormDialog, useAsOpened } from './form-dialog.js';
import { PersonalDataActions } from './personal-data.js';
import { otherMetadata } from './replacements.js';
import { GrantVoucher } from './voucher-actions.js';
import { VoucherItem } from './voucher-item.js';

export const CustomerPanel = ({ order }: OrderProps): ReactNode => (
  <Panel
    title="Customer"
    aside={
      <Anchor component={Link} to={withQuery('/shop/orders', { search: order.userId })} size="sm">
        All their orders
      </Anchor>
    }
  >
    <Facts
      facts={[['Name', order.customer?.name], ['Email', order.customer?.email], ['Id', order.userId], ...otherMetadata(order)]}
    />
    <Group mt="sm" gap="xs">
      <ChangeCustomer order={order} />
      <PersonalDataActions key={order.id} order={order} />
    </Group>
  </Panel>
);

const ChangeCustomer = ({ order: current }: OrderProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  return (
    <FormDialog
      label="Correct customer…"
      isOffered={!isErased(current.userId)}
      button={{ size: 'compact-sm' }}
      title={`Customer of ${orderName(order)}`}
      fields={[
        { name: 'name', label: 'Name', value: order.customer?.name },
        { name: 'email', label: 'Email', value: order.customer?.email },
      ]}
      act="Save customer"
      failed="The customer was not changed"
      onOpen={onOpen}
      action={useChangeCustomer(order)}
      toBody={(values) => values}
      done={() => 'The name and email are saved.'}
    >
      This changes only this order. The name in the shipping address stays, and so do the customer’s id and vouchers.
    </FormDialog>
  );
};

export const VouchersPanel = ({ order }: OrderProps): ReactNode => (
  <Panel title="Customer’s vouchers" aside={<GrantVoucher order={order} />}>
    <Loaded query={useQuery(customerVouchersQuery(order.userId))} what="vouchers">
      {({ data, nextCursor }) => (
        <>
          {data.length > 0 && (
            <Stack component="ul" gap="sm">
              {data.map((voucher) => (
                <VoucherItem key={voucher.code} voucher={{ ...voucher, userId: order.userId }} />
              ))}
            </Stack>
          )}
          {(data.length === 0 || nextCursor !== null) && (
            <Text size="sm" c="dimmed">
              {nextCursor === null ? 'This customer has no vouchers.' : `These are the newest ${data.length}.`}
            </Text>
          )}
        </>
      )}
    </Loaded>
  </Panel>
);
