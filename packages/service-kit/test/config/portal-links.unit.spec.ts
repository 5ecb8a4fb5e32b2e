import { readEnvironment } from '@ordermill/http-kit';
import { expect } from 'chai';
import { shopSettings } from '../../src/config/shop.js';

const invoice = { on: 'order', label: 'Invoice', href: '/api/invoices/{orderId}' };

const readJson = (PORTAL_LINKS: string): unknown => readEnvironment({ PORTAL_LINKS }, shopSettings).PORTAL_LINKS;
const read = (links: unknown): unknown => readJson(JSON.stringify(links));

describe('PORTAL_LINKS', () => {
  it('takes paths and http(s) URLs, with any roles', () => {
    const links = [
      invoice,
      { on: 'order', label: '<b>Büro</b>', href: 'https://crm.example/bücher?order={orderId}#{orderId}' },
      { on: 'menu', label: 'Help', href: 'HTTP://localhost:3000', roles: ['admin', 'cn=books,dc=example'] },
    ];
    expect(read(links)).to.deep.equal(links);
  });

  it('names the link and the cause of a fault', () => {
    const faults = [
      [{ href: 'javascript:alert(1)' }, '"href" of link 2 must be a path that begins with /, or an http(s) URL'],
      [{ href: 'help.example/a' }, '"href" of link 2 must be a path'],
      [{ href: 'https:/help' }, '"href" of link 2 must be a path'],
      [{ href: '//help.example' }, '"href" of link 2 must not begin with //'],
      [{ href: '/\\help.example' }, '"href" of link 2 must not contain a backslash'],
      [{ href: '/\t/help.example' }, '"href" of link 2 must not contain spaces or invisible characters'],
      [{ href: 'https://ann:pw@help.example' }, '"href" of link 2 must not contain a user name or password'],
      [{ href: '/a/{orderID}' }, '"href" of link 2 can have only the placeholder {orderId}'],
      [{ href: '/a/%7BorderId%7D' }, '"href" of link 2 can have only the placeholder {orderId}'],
      [{ href: undefined }, '"href" of link 2 must be a string'],
      [{ on: 'menu' }, '"href" of link 2 cannot contain {orderId}'],
      [{ on: 'footer' }, '"on" of link 2 must be "order" or "menu"'],
      [{ label: ' ' }, '"label" of link 2 must not be empty'],
      [{ label: 'Invoice\u0000' }, '"label" of link 2 must be one line without control characters'],
      [{ label: 'x'.repeat(61) }, '"label" of link 2 must have at most 60 characters'],
      [{ role: ['admin'] }, 'link 2 can have only the keys on, label, href and roles, but has "role"'],
      [{ roles: 'admin' }, '"roles" of link 2 must be a list'],
      [{ roles: [] }, '"roles" of link 2 must name a role'],
      [{ roles: ['admin', 7] }, 'role 2 of link 2 must be a string'],
    ] as const;
    for (const [change, message] of faults)
      expect(() => read([invoice, { ...invoice, ...change }])).to.throw(`PORTAL_LINKS: ${message}`);
  });

  it('must be a short JSON list of objects', () => {
    expect(() => readJson('[{on:order}]')).to.throw('PORTAL_LINKS: must be JSON');
    expect(() => read(invoice)).to.throw('PORTAL_LINKS: must be a JSON list');
    expect(() => read([null])).to.throw('PORTAL_LINKS: link 1 must be an object');
    expect(() => read(Array.from({ length: 21 }, () => invoice))).to.throw('PORTAL_LINKS: must have at most 20 links');
  });
});
