import type { IncomingMessage } from 'node:http';
import { expect } from 'chai';
import { findClient } from '../src/client.js';
import { networkOf } from '../src/rate-limits.js';

const requestFrom = (remoteAddress: string, headers: object) => ({ socket: { remoteAddress }, headers }) as IncomingMessage;

const addressFrom = (remoteAddress: string, hops = 0, forwardedFor?: string): string =>
  networkOf(findClient(requestFrom(remoteAddress, { 'x-forwarded-for': forwardedFor }), hops, false).ip);

describe('Client protocol', () => {
  const protocolOf = (reported: string | undefined, hops: number, isHttpsOnly = false) =>
    findClient(requestFrom('10.0.0.1', { 'x-forwarded-proto': reported }), hops, isHttpsOnly).protocol;

  it('is what the trusted proxies report, not what the client adds', () => {
    expect(protocolOf('https', 0)).to.equal('http');
    expect(protocolOf('HTTPS', 1)).to.equal('https');
    expect(protocolOf('https, http', 1)).to.equal('http');
    expect(protocolOf('https, http', 2)).to.equal('https');
  });

  it('is https behind a proxy if the public URL is https', () => {
    expect(protocolOf(undefined, 1, true)).to.equal('https');
    expect(protocolOf('http', 1, true)).to.equal('https');
  });
});

describe('Client address', () => {
  it('is the address of the connection if no proxy is trusted', () => {
    expect(addressFrom('10.0.0.1', 0, '1.2.3.4')).to.equal('10.0.0.1');
    expect(addressFrom('::ffff:10.0.0.1')).to.equal('10.0.0.1');
  });

  it('is the address that the trusted proxies report, not one that the client adds', () => {
    expect(addressFrom('10.0.0.1', 1, '6.6.6.6, 1.2.3.4')).to.equal('1.2.3.4');
    expect(addressFrom('10.0.0.1', 2, '6.6.6.6, 1.2.3.4, 10.0.0.2')).to.equal('1.2.3.4');
    expect(addressFrom('10.0.0.1', 2, '1.2.3.4')).to.equal('1.2.3.4');
  });

  it('is the address of the connection if the proxies report none', () => {
    for (const invalid of [undefined, '', 'unknown', '1.2.3.400:80', '[unknown]:80'])
      expect(addressFrom('10.0.0.1', 1, invalid)).to.equal('10.0.0.1');
  });

  it('is the same with any port and in any notation', () => {
    for (const reported of ['1.2.3.4:50123', '[::ffff:1.2.3.4]:80', '::ffff:102:304'])
      expect(addressFrom('10.0.0.1', 1, reported), reported).to.equal('1.2.3.4');
    for (const reported of ['[2001:db8::1]:50123', '[2001:DB8::1]', '2001:db8::1:80'])
      expect(addressFrom('10.0.0.1', 1, reported), reported).to.equal('2001:db8:0:0::/64');
  });

  it('is the /64 network of an IPv6 address', () => {
    expect(addressFrom('2001:db8:1:2:3:4:5:6')).to.equal('2001:db8:1:2::/64');
    expect(addressFrom('2001:0db8:0001:0002::9')).to.equal('2001:db8:1:2::/64');
    expect(addressFrom('2001:db8::1')).to.equal('2001:db8:0:0::/64');
    expect(addressFrom('fe80::1%eth0')).to.equal('fe80:0:0:0::/64');
    expect(addressFrom('::1')).to.equal('0:0:0:0::/64');
  });
});
