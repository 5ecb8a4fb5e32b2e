import { expect } from 'chai';
import { useFakeApi } from '../support/api.js';

describe('ordermill users', () => {
  const api = useFakeApi();

  it('exports a user as one JSON document', async () => {
    const data = { userId: 'ann/1', orders: [], payments: [], vouchers: [], events: [] };
    api.answerWith([200, data]);
    const { code, stdout } = await api.ordermill(['users', 'export', 'ann/1']);
    expect([code, JSON.parse(stdout)]).to.deep.equal([0, data]);
    expect(api.lines).to.deep.equal(['GET /api/ops/users/ann%2F1']);
  });

  it('says so when no order has the user id', async () => {
    api.answerWith([200, { userId: 'ann@example.org', orders: [], payments: [], vouchers: [], events: [] }]);
    expect((await api.ordermill(['users', 'export', 'ann@example.org'])).stderr).to.contain('No order has this user id');
    api.answerWith([200, { orders: 0 }]);
    expect((await api.ordermill(['users', 'erase', 'ann@example.org', '--yes'])).stderr).to.contain('orders --search');
  });

  it('prints the data of added services, and names the tables that were not reached', async () => {
    const data = { userId: 'ann', orders: [], payments: [], vouchers: [], events: [], loyalty: 407, uncoveredServices: ['mail'] };
    api.answerWith([200, data]);
    const exported = await api.ordermill(['users', 'export', 'ann']);
    expect(JSON.parse(exported.stdout)).to.deep.equal(data);
    expect(exported.stderr).to.contain('not reached the tables of mail');
    api.answerWith([200, { orders: 2, uncoveredServices: ['mail'] }]);
    const { stderr } = await api.ordermill(['users', 'erase', 'ann', '--yes']);
    expect(stderr).to.contain('not reached the tables of mail').and.contain('an extension');
  });

  it('erases a user only after a yes', async () => {
    api.answerWith([200, { orders: 2 }]);
    expect(await api.ordermill(['users', 'erase', 'ann'], { input: 'n\n' })).to.include({ code: 0, stdout: '' });
    expect(await api.ordermill(['users', 'erase', 'ann'])).to.include({
      code: 1,
      stderr: 'ordermill: Not interactive: pass --yes.\n',
    });
    expect(api.lines).to.deep.equal([]);
    const erased = { code: 0, stdout: 'Erased the personal data in 2 orders.\n' };
    expect(await api.ordermill(['users', 'erase', 'ann'], { input: 'y\n' })).to.include(erased);
    expect(await api.ordermill(['users', 'erase', 'ann', '--yes'])).to.include(erased);
    expect(api.lines).to.deep.equal(['DELETE /api/ops/users/ann', 'DELETE /api/ops/users/ann']);
  });
});
