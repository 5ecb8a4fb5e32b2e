export const products = [
  { sku: 'GRINDER', name: 'Coffee grinder', price: '149.00' },
  { sku: 'BEANS', name: 'Espresso beans', price: '18.50' },
];

export type Voucher = Record<'code' | 'amount', string> & { locked: boolean; usedBy: string | null };
type Lines = { line: number; quantity: number }[];
type Counts = Record<'quantity' | 'sent' | 'cancelled' | 'returned', number>;
type Item = Counts & { name: string; kind: string; metadata: Record<string, string> | null };
type Parcel = { number: number; status: string; lines: Lines } & Record<
  'carrier' | 'trackingNumber' | 'trackingUrl',
  string | null
>;
type Return = { number: number; status: string; lines: Lines; received: Lines; refund: string | null };
export type Order = Record<'id' | 'userId' | 'status' | 'fulfilment' | 'amount' | 'discount', string> & {
  version: number;
  items: Item[];
  parcels: Parcel[];
  returns: Return[];
};
export type Payment = { processingSince?: string; instructionsUrl?: string; failure?: { providerReason: string | null } };

const text = (value: string): string => value.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

const page = (title: string, content: string): string => `<!doctype html><html lang="en"><title>${title}</title>
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <style>main { max-width: 26rem; margin: 2rem auto; font: 1rem/1.5 system-ui } label { display: grid; margin: 0.75rem 0 }
    input, select, button { padding: 0.4rem; font: inherit }</style>
  <main><a href="/">Coffee shop</a><h1>${title}</h1>${content}</main></html>`;

const fields = {
  Name: 'name="name" autocomplete="name" required',
  Email: 'name="email" autocomplete="email" inputmode="email" required',
  Street: 'name="line1" autocomplete="address-line1" required',
  'Postal code': 'name="postalCode" autocomplete="postal-code"',
  City: 'name="city" autocomplete="address-level2" required',
  'Country code': 'name="country" autocomplete="country" placeholder="DE, GB, US, …" required',
};

export const homePage = (vouchers: readonly Voucher[], unpaid: readonly Order[], cartId: string): string => {
  const offers = products.map(({ sku, name, price }) => `<option value="${sku}">${name}, ${price} EUR`);
  const codes = vouchers.map(({ code, amount }) => `<option value="${text(code)}">${amount} EUR off`);
  const inputs = Object.entries(fields).map(([label, attributes]) => `<label>${label}<input ${attributes}></label>`);
  const form = `<form method="post" action="/orders"><input type="hidden" name="cart" value="${cartId}">
    <label>Product<select name="sku">${offers.join('')}</select></label>
    <label>Quantity<input name="quantity" type="number" value="1" min="1" required></label>${inputs.join('')}
    <label>Voucher<select name="voucherCode">${codes.join('')}<option value="">None</select></label>
    <button>Order and pay</button></form>`;
  const reminders = unpaid.map(
    ({ id, discount }) => `<form method="post"><p>Your voucher of ${discount} EUR is in an order that is not paid yet.</p>
      <button formaction="/orders/${id}/pay">Pay that order</button>
      <button formaction="/orders/${id}/cancel">Cancel it and keep the voucher</button></form>`,
  );
  return page('Choose a product', reminders.join('') + form);
};

/** Metadata, such as an engraving, tells items of one name apart. Keys that begin with an underscore are for programs. */
const labelOf = ({ name = '', metadata }: Partial<Item> = {}): string => {
  const details = Object.entries(metadata ?? {}).flatMap(([key, value]) => (key.startsWith('_') ? [] : `(${key}: ${value})`));
  return text([name, ...details].join(' '));
};

const piecesOf = (lines: Lines, { items }: Order): string =>
  lines.map(({ line, quantity }) => `${quantity} × ${labelOf(items[line])}`).join(', ');

/** `quantity` never changes, so the page says how much of it was cancelled. */
const itemRow = ({ quantity, cancelled, ...item }: Item): string =>
  `<li>${quantity} × ${labelOf(item)}${cancelled > 0 ? `, ${cancelled} cancelled` : ''}`;

const parcelRow = ({ number, status, lines, carrier, trackingNumber, trackingUrl }: Parcel, order: Order): string =>
  `<p>Parcel ${number} is ${status}: ${piecesOf(lines, order)}. ${text(carrier ?? '')} ${text(trackingNumber ?? '')}
    ${trackingUrl ? `<a href="${text(trackingUrl)}">Track the parcel</a>` : ''}</p>`;

const returnRow = ({ number, status, lines, received, refund }: Return, order: Order): string =>
  `<p>Return ${number} is ${status}: ${piecesOf(refund ? received : lines, order)}.${refund ? ` You get ${refund} EUR back.` : ''}</p>`;

/** Offers the sent pieces that are in no other return. The version makes each new form differ from the one before. */
const returnForm = ({ id, status, version, items, returns }: Order): string => {
  const announced = returns.flatMap((each) => (each.status === 'open' ? each.lines : []));
  const inputs = items.flatMap(({ sent, returned, ...item }, index) => {
    const free = announced.reduce((rest, { line, quantity }) => rest - (line === index ? quantity : 0), sent - returned);
    const input = `<input name="line-${index}" type="number" value="0" min="0" max="${free}">`;
    return free > 0 ? `<label>Pieces of ${labelOf(item)} to return${input}</label>` : [];
  });
  if (status === 'cancelled' || inputs.length === 0) return '';
  return `<form method="post" action="/orders/${id}/returns"><input type="hidden" name="version" value="${version}">
    ${inputs.join('')}<label>Reason<input name="reason" maxlength="500"></label><button>Start a return</button></form>`;
};

export const orderPage = (order: Order, { processingSince, instructionsUrl, failure }: Payment): string => {
  const { id, status, fulfilment, amount, discount, items, parcels, returns } = order;
  const content = `<p>Order #${id.slice(-8).toUpperCase()}: ${amount} EUR${Number(discount) > 0 ? `, less a voucher of ${discount} EUR` : ''}.
    <a href="/orders/${id}">Refresh</a></p><ul>${items.map(itemRow).join('')}</ul>
    ${parcels.map((parcel) => parcelRow(parcel, order)).join('')}
    ${returns.map((each) => returnRow(each, order)).join('')}${returnForm(order)}<form method="post">
    ${status === 'created' && !processingSince ? `<button formaction="/orders/${id}/pay">Pay</button>` : ''}
    ${['created', 'confirmed'].includes(status) ? `<button formaction="/orders/${id}/cancel">Cancel order</button>` : ''}</form>`;
  if (instructionsUrl)
    return page('Finish your payment', `<p><a href="${text(instructionsUrl)}">Open the payment instructions</a></p>${content}`);
  if (processingSince)
    return page('Your payment is being processed', `<p>This can take several days. There is no need to pay again.</p>${content}`);
  const waiting = '<meta http-equiv="refresh" content="2"><p>If you have just paid, this page changes in a moment.</p>';
  const voucher =
    Number(discount) > 0 ? '<p>This order has your voucher. Pay it, or cancel it to use the voucher for another.</p>' : '';
  if (failure) {
    const reason = text(failure.providerReason?.replaceAll('_', ' ') ?? 'unknown');
    return page('Your payment failed', `<p>Reason: ${reason}. Please pay another way.</p>${waiting}${voucher}${content}`);
  }
  return status === 'created'
    ? page('Waiting for your payment', waiting + voucher + content)
    : page(`Your order is ${fulfilment === 'partial' ? 'partly sent' : status}`, content);
};

export const errorPage = (message: string): string => page('That did not work', `<p>${text(message)}</p>`);
