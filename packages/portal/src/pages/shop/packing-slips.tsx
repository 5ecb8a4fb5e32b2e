import './packing-slips.css';
import { Button } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import { type ReactNode, useImperativeHandle, useState } from 'react';
import { createPortal, flushSync } from 'react-dom';
import { useSession } from '../../api/session.js';
import type { OpenerProps } from '../../components/dialog.js';
import { ItemLabel } from '../../components/item-label.js';
import { addressText, oneLine } from '../../format/address.js';
import { dateOnly } from '../../format/dates.js';
import { piecesLeft } from '../../format/pieces.js';
import { isPartlySent, orderName } from '../../format/words.js';
import { barcodeOf } from './barcode.js';
import { compact, slipCodeOf } from './slip-code.js';
import { customerName } from './words.js';

interface PrintSlipsProps extends OpenerProps {
  readonly orders: readonly OrderResponse[];
  readonly onPrinted?: () => void;
  readonly children?: ReactNode;
}

/** A button that prints one slip for each order. The slips stay in the page afterwards, because phones print later. */
export const PrintSlips = ({ orders, onPrinted, opener, children }: PrintSlipsProps): ReactNode => {
  const [isAsked, setAsked] = useState(false);
  const print = (): void => {
    flushSync(() => setAsked(true));
    window.print();
    onPrinted?.();
  };
  useImperativeHandle(opener, () => print);
  return (
    <>
      {!opener && (
        <Button variant="default" disabled={orders.length === 0} onClick={print}>
          {children}
        </Button>
      )}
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

/** Lists the goods that are left to send. It has no prices, because the parcel may be a gift. */
const Slip = ({ order }: { readonly order: OrderResponse }): ReactNode => {
  const { shippingAddress: address, reference, description, createdAt } = order;
  const { path, width } = barcodeOf(compact(slipCodeOf(order)));
  const pieces = piecesLeft(order);
  const { shop } = useSession();
  return (
    <article>
      {(shop?.name ?? shop?.address) && (
        <p className="sender">
          <strong>{shop.name}</strong>
          {shop.address}
        </p>
      )}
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
          <figcaption>{slipCodeOf(order)}</figcaption>
        </figure>
      </header>
      <address>
        {address ? addressText(address) : `${customerName(order)}\nNo address was given.`}
        {address?.phone && `\nPhone ${oneLine(address.phone)}`}
      </address>
      {description && <p>{description}</p>}
      {isPartlySent(order) && <p>Other pieces of this order were sent earlier.</p>}
      {pieces.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Quantity</th>
              <th>Item of {orderName(order)}</th>
              <th>SKU</th>
            </tr>
          </thead>
          <tbody>
            {pieces.map(({ line, quantity }) => (
              <tr key={line}>
                <td>{quantity}</td>
                <td>
                  <ItemLabel item={order.items[line]} isOnSlip />
                </td>
                <td>{order.items[line]?.sku}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </article>
  );
};
