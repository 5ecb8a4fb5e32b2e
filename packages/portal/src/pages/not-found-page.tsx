import { Button } from '@mantine/core';
import { Link } from 'react-router';
import { Message } from '../components/message.js';
import { PageHeader } from '../components/page.js';

const toOrders = (
  <Button component={Link} to="/orders">
    Go to your orders
  </Button>
);

export const NotFoundPage = () => (
  <>
    <PageHeader title="Not found" />
    <Message icon="search" title="There is nothing at this address" actions={toOrders}>
      The page may have moved, or the link may be incomplete.
    </Message>
  </>
);

export const UnknownOrderPage = () => (
  <>
    <PageHeader title="Order not found" />
    <Message icon="search" title="There is no such order" actions={toOrders}>
      Check the link, or find the order in your list.
    </Message>
  </>
);

export const AdminsOnlyPage = () => (
  <>
    <PageHeader title="No access" />
    <Message icon="lock" title="This page is for admins" actions={toOrders}>
      Your account does not have the admin role. Ask an administrator for it.
    </Message>
  </>
);
