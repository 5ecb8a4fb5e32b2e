import { Anchor } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'react-router';
import { useIsAdmin } from '../../api/session.js';
import { orderName } from '../../format/words.js';

/** The list from which an order was opened, with its filters and the state of its pager. */
interface Origin {
  readonly pathname: string;
  readonly search: string;
  readonly state: unknown;
}

const allOrders: Origin = { pathname: '/shop/orders', search: '', state: null };

const toSend: Origin = { ...allOrders, pathname: '/shop/to-send' };

const useOrigin = (): Origin | undefined => (useLocation().state as { readonly origin?: Origin } | null)?.origin;

/** The number of an order, which opens it. */
export const OrderLink = ({ id }: { readonly id: string }): ReactNode => {
  const { pathname, search, state } = useLocation() as Origin;
  const origin = useOrigin() ?? { pathname, search, state };
  return (
    <Anchor
      component={Link}
      to={`/shop/orders/${id}`}
      state={{ origin }}
      inherit
      fw={600}
      underline="always"
      style={{ whiteSpace: 'nowrap' }}
    >
      {orderName({ id })}
    </Anchor>
  );
};

const titles: Readonly<Record<string, string>> = {
  '': 'Today',
  'to-send': 'To send',
  'on-the-way': 'On the way',
  vouchers: 'Vouchers',
};

/** Leads from an order back to the list that opened it. */
export const BackLink = (): ReactNode => {
  const fallback = useIsAdmin() ? allOrders : toSend;
  const { pathname, search, state } = useOrigin() ?? fallback;
  return (
    <Anchor component={Link} to={{ pathname, search }} state={state} size="sm" c="dimmed">
      ← Back to {titles[pathname.split('/')[2] ?? ''] ?? 'Orders'}
    </Anchor>
  );
};
