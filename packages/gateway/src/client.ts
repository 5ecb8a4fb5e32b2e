import type { IncomingMessage } from 'node:http';
import type { Client } from '@ordermill/service-kit/internal';
import ipaddr from 'ipaddr.js';

/**
 * Who has sent a request. `hops` is the number of trusted proxies, of which the outermost reports the client. With `isHttpsOnly`,
 * X-Forwarded-Proto is ignored, because a proxy that does not set this header forwards whatever the client has sent.
 */
export const findClient = ({ socket, headers }: IncomingMessage, hops: number, isHttpsOnly: boolean): Client => {
  const readReport = (name: string): string | undefined =>
    hops > 0
      ? String(headers[name] ?? '')
          .split(',')
          .slice(-hops)[0]
          ?.trim()
          .toLowerCase()
      : undefined;
  const isSecure = hops > 0 && (isHttpsOnly || readReport('x-forwarded-proto') === 'https');
  return {
    ip: parseAddress(readReport('x-forwarded-for')) ?? parseAddress(socket.remoteAddress) ?? '',
    protocol: isSecure ? 'https' : 'http',
  };
};

const parseAddress = (text: string | undefined): string | undefined => {
  // ipaddr.js recognizes an invalid address by catching an error, which is too slow for every request without a proxy.
  if (!text) return undefined;
  // Some proxies add the client's port, as in 192.0.2.1:50123 and [2001:db8::1]:50123.
  const host = text.replace(/^(?:\[(.*)\]|([\d.]+))(?::\d+)?$/, '$1$2').replace(/%.*/, '');
  return ipaddr.isValid(host) ? ipaddr.process(host).toString() : undefined;
};
