import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { chromium } from 'playwright-core';
import { eventually, requireProgram } from '../../src/index.js';

export const launchBrowser = () =>
  chromium.launch({ executablePath: requireProgram('chromium'), args: ['--disable-gpu', '--disable-background-networking'] });

/** A customer and an admin of the example shop. */
export const clientOf = (port: number) => {
  const call = async <Body>(token: string, path: string, body?: object) => {
    const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' };
    const response = await fetch(`http://localhost:${port}${path}`, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    const text = await response.text();
    expect(response.ok, `${path}: ${text}`).to.equal(true);
    return JSON.parse(text) as Body;
  };
  const asAdmin = <Body>(path: string, body?: object) => call<Body>('thisisanadmintoken', path, body);
  const asCustomer = <Body>(path: string, body?: object) => call<Body>('thisisajwttoken', path, body);
  const order = (id: string) => asAdmin<OrderResponse>(`/api/orders/${id}`);
  return {
    asAdmin,
    asCustomer,
    invoice: async (id: string) => {
      const response = await fetch(`http://localhost:${port}/api/invoices/${id}`, {
        headers: { Authorization: 'Bearer thisisajwttoken' },
      });
      expect(response.status).to.equal(200);
      return response.text();
    },
    order,
    payment: (id: string) => asAdmin<PaymentResponse>(`/api/payments/${id}`),
    untilOrderHas: (id: string, fields: object) => eventually(async () => expect(await order(id)).to.deep.include(fields)),
    available: async (sku: string) => (await asAdmin<{ available: number }>(`/api/inventory/stock/${sku}`)).available,
    place: async (sku: string, quantity = 1) =>
      (
        await asCustomer<OrderResponse>('/api/orders', {
          items: [{ name: 'goods', sku, price: sku === 'MUG' ? '30.00' : '130.00', quantity }],
        })
      ).id,
    /** Pays on the page of the fake provider. Resolves with the address of that page. */
    pay: async (id: string) => {
      const page = await eventually(() => asCustomer<{ url: string }>(`/api/payments/${id}/checkout`, {}));
      expect((await fetch(page.url, { method: 'POST', redirect: 'manual' })).status).to.equal(303);
      await eventually(async () => expect((await order(id)).status).not.to.equal('created'));
      return page.url;
    },
  };
};
