import { numberOf, printResult, type Session, tableOf, timeText, trimmed, warn, wholeNumber } from '@ordermill/console/cli';
import {
  orderPage,
  type OrderResponse,
  type OrderStatus,
  orderStatus,
  type PaymentStatus,
  paymentStatus,
} from '@ordermill/contracts';
import { orderOperations } from '@ordermill/contracts/internal';
import { type Command, Option } from 'commander';

interface OrdersOptions {
  readonly user?: string;
  readonly search?: string;
  readonly status?: OrderStatus;
  readonly paymentStatus?: PaymentStatus;
  readonly onHold?: true;
  readonly openReturn?: true;
  readonly oldest?: true;
  readonly limit: number;
}

export const addOrderCommands = (program: Command, connect: () => Session): void => {
  program
    .command('orders')
    .description('List the orders of all customers, newest first.')
    .option('--user <id>', 'only orders of this customer', trimmed)
    .option(
      '--search <text>',
      'find by number, reference, email, name, postal code, phone, SKU, voucher, tracking number or payment id',
    )
    .addOption(new Option('--status <status>', 'only orders with this status').choices(orderStatus.options))
    .addOption(
      new Option('--payment-status <status>', 'only orders whose payment has this status').choices(paymentStatus.options),
    )
    .option('--on-hold', 'only orders that are on hold')
    .option('--open-return', 'only orders with an open return')
    .option('--oldest', 'oldest first')
    .option('--limit <n>', 'maximum number of orders', wholeNumber, 50)
    .action((options: OrdersOptions) => listOrders(connect(), options));
};

const listOrders = async (
  session: Session,
  { user: userId, onHold, openReturn, oldest, limit, ...filters }: OrdersOptions,
): Promise<void> => {
  const query = {
    ...(userId === undefined ? { all: 'true' } : { userId }),
    ...filters,
    onHold: onHold && 'true',
    returns: openReturn && ('open' as const),
    sort: oldest && ('oldest' as const),
  };
  const page = await session.client.list(orderOperations.listOrders, orderPage, query, limit);
  const hasNames = page.data.some(nameOf);
  const rows = page.data.map((order) => [
    numberOf(order.id),
    timeText(order.createdAt),
    order.userId,
    `${order.amount} ${order.currency}`,
    order.status,
    order.cancelReason ?? (order.onHold ? 'on hold' : ''),
    order.id,
    ...(hasNames ? [nameOf(order)] : []),
  ]);
  const head = ['NUMBER', 'CREATED AT', 'CUSTOMER', 'AMOUNT', 'STATUS', 'REASON', 'ID', ...(hasNames ? ['NAME'] : [])];
  printResult(session, page, rows.length > 0 ? tableOf(head, rows) : ['No orders.']);
  if (page.nextCursor !== null) warn(session, 'There are more orders: raise --limit.');
};

/** `Ada Lovelace <ada@example.org>`, on one line. */
const nameOf = ({ customer, shippingAddress, billingAddress }: OrderResponse): string =>
  `${customer?.name ?? shippingAddress?.name ?? billingAddress?.name ?? ''} ${customer?.email ? `<${customer.email}>` : ''}`
    .replaceAll(/\s+/g, ' ')
    .trim();
