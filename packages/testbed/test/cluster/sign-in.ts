import { ShopClient } from './shop.js';

const MOST_STEPS = 15;

/**
 * Signs in to the portal as a browser does, through the forms of the OpenID provider. The cluster has no ingress controller, so requests for
 * `shopUrl` go straight to the gateway.
 */
export const signInWithOpenId = async (shopUrl: string, gateway: string, login: string): Promise<ShopClient> => {
  const cookies = new Map<string, string>();
  const headers = () => ({ Cookie: [...cookies.values()].join('; ') });
  const visit = async (url: URL, form?: Record<string, string>): Promise<Response> => {
    const request = {
      redirect: 'manual',
      headers: headers(),
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    } as const;
    const response = await fetch(url.href.replace(new RegExp(`^${shopUrl}`), gateway), request);
    for (const line of response.headers.getSetCookie()) cookies.set(line.replace(/=.*/, ''), line.replace(/;.*/, ''));
    return response;
  };

  let url = new URL('/auth/sign-in', shopUrl);
  for (let step = 0; step < MOST_STEPS; step += 1) {
    if (url.href === `${shopUrl}/`) return new ShopClient(gateway, { ...headers(), Origin: shopUrl });
    let response = await visit(url);
    const page = await response.text();
    const prompt = /name="prompt" value="(\w+)"/.exec(page)?.[1];
    if (prompt) response = await visit(url, { prompt, login, password: 'any' });
    const next = response.headers.get('location');
    if (next === null) throw new Error(`The sign-in stopped at ${url.href} with ${response.status}: ${page}`);
    url = new URL(next, url);
  }
  throw new Error(`The sign-in did not return to the shop. It ended at ${url.href}`);
};
