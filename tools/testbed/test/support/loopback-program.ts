// Loaded before a program. Every host name then leads to loopback, and so does the address 0.0.0.0 on which the program listens.
import dns from 'node:dns';

const { lookup } = dns;

Object.assign(dns, {
  lookup: (_name: string, ...rest: readonly unknown[]): unknown => Reflect.apply(lookup, dns, ['127.0.0.1', ...rest]),
});
