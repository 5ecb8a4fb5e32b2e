import { isIPv6 } from 'node:net';

/** Whether traffic to this URL is encrypted or stays on this machine. A URL with a password is not safe, because URLs are logged. */
export const isSafeUrl = (value: string): boolean => {
  if (!URL.canParse(value)) return false;
  const { protocol, hostname, username, password } = new URL(value);
  if (username + password !== '') return false;
  return protocol === 'https:' || (protocol === 'http:' && /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])$/.test(hostname));
};

/** Whether a host, with or without a port, is a loopback address. */
export const isLoopback = (host: string): boolean => isSafeUrl(`http://${isIPv6(host) ? `[${host}]` : host}`);
