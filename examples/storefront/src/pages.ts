export const products = [
  { sku: 'GRINDER', name: 'Coffee grinder', price: '149.00' },
  { sku: 'BEANS', name: 'Espresso beans', price: '18.50' },
];

export type Voucher = Record<'code' | 'amount', string> & { locked: boolean; usedBy: string | null };
export type Order = Record<'id' | 'userId' | 'status' | 'amount' | 'discount', string> & {
  shipment: Record<'carrier' | 'trackingNumber' | 'trackingUrl', string | null> | null;
};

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
    <label>Product<select name="sku">${offers.join('')}</select></label>${inputs.join('')}
    <label>Voucher<select name="voucherCode">${codes.join('')}<option value="">None</select></label>
    <button>Order and pay</button></form>`;
  const reminders = unpaid.map(
    ({ id, discount }) => `<form method="post"><p>Your voucher of ${discount} EUR is in an order that is not paid yet.</p>
      <button formaction="/orders/${id}/pay">Pay that order</button>
      <button formaction="/orders/${id}/cancel">Cancel it and keep the voucher</button></form>`,
  );
  return page('Choose a product', reminders.join('') + form);
};

export const orderPage = ({ id, status, amount, discount, shipment }: Order): string => {
  const content = `<p>Order #${id.slice(-8).toUpperCase()}: ${amount} EUR${Number(discount) > 0 ? `, less a voucher of ${discount} EUR` : ''}.
    <a href="/orders/${id}">Refresh</a></p><form method="post">
    ${shipment ? `<p>${text(shipment.carrier ?? '')} ${text(shipment.trackingNumber ?? '')}</p>` : ''}
    ${shipment?.trackingUrl ? `<a href="${text(shipment.trackingUrl)}">Track the parcel</a>` : ''}
    ${status === 'created' ? `<button formaction="/orders/${id}/pay">Pay</button>` : ''}
    ${['created', 'confirmed'].includes(status) ? `<button formaction="/orders/${id}/cancel">Cancel order</button>` : ''}</form>`;
  const waiting = '<meta http-equiv="refresh" content="2"><p>If you have just paid, this page changes in a moment.</p>';
  const voucher =
    Number(discount) > 0 ? '<p>This order has your voucher. Pay it, or cancel it to use the voucher for another.</p>' : '';
  return status === 'created'
    ? page('Waiting for your payment', waiting + voucher + content)
    : page(`Your order is ${status}`, content);
};

export const errorPage = (message: string): string => page('That did not work', `<p>${text(message)}</p>`);
