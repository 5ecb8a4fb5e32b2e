import './packing-slips.css';
import { Button } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { type ReactNode, useState } from 'react';
import { createPortal, flushSync } from 'react-dom';
import { addressText } from '../../format/address.js';
import { dateOnly } from '../../format/dates.js';
import { isDiscount } from '../../format/money.js';
import { customerName, orderName } from '../../format/words.js';
import { barcodeOf } from './barcode.js';

interface PrintSlipsProps {
  readonly orders: readonly OrderResponse[];
  readonly onPrinted?: () => void;
  readonly children: ReactNode;
}

/** A button that prints one slip for each order. The slips stay in the page afterwards, because phones print later. */
export const PrintSlips = ({ orders, onPrinted, children }: PrintSlipsProps): ReactNode => {
  const [isAsked, setAsked] = useState(false);
  const print = (): void => {
    flushSync(() => setAsked(true));
    window.print();
    onPrinted?.();
  };
  return (
    <>
      <Button variant="default" disabled={orders.length === 0} onClick={print}>
        {children}
      </Button>
      {isAsked &&
        orders.length > 0 &&
        createPortal(
          <div className="packing-slips">
            {orders.map((order) => (
              <Slip key={order.id} order={order} />
            ))}
          </div>,
          document.body,
        )}
    </>
  );
};

/** Has no prices, because the parcel may be a gift. */
const Slip = ({ order }: { readonly order: OrderResponse }): ReactNode => {
  const { shippingAddress: address, reference, description, createdAt } = order;
  const { path, width } = barcodeOf(orderName(order).slice(1));
  const items = order.items.filter((item) => !isDiscount(item));
  return (
    <article>
      <header>
        <div>
          <h1>Packing slip</h1>
          <p>Ordered on {dateOnly(createdAt)}</p>
          {reference && <p>Reference {reference}</p>}
        </div>
        <figure>
          <svg viewBox={`0 0 ${width} 1`} preserveAspectRatio="none" shapeRendering="crispEdges" aria-hidden>
            <path d={path} />
          </svg>
          <figcaption>{orderName(order)}</figcaption>
        </figure>
      </header>
      <address>
        {address ? addressText(address) : `${customerName(order)}\nNo address was given.`}
        {address?.phone && `\nPhone ${address.phone}`}
      </address>
      {description && <p>{description}</p>}
      {items.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Quantity</th>
              <th>Item of {orderName(order)}</th>
              <th>SKU</th>
            </tr>
          </thead>
          <tbody>
            {items.map(({ name, quantity, sku }, index) => (
              <tr key={`${name} ${index}`}>
                <td>{quantity}</td>
                <td>{name}</td>
                <td>{sku}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </article>
  );
};
