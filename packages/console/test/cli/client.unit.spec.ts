import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from 'chai';
import { useFakeApi } from '../support/api.js';

describe('the connection to the API', () => {
  const api = useFakeApi();
  const empty = { data: [] };

  it('finds the address and the token in the environment', async () => {
    api.answerWith([200, empty]);
    const tokens = 'one=demo,two=ann:admin,three=bob:admin';
    const port = new URL(api.url).port;
    const env = { ORDERMILL_URL: '', ORDERMILL_TOKEN: '', HOST: '0.0.0.0', PORT: port, AUTH_STATIC_TOKENS: tokens };
    expect((await api.ordermill(['replays'], { env })).code).to.equal(0);
    expect((await api.ordermill(['replays', '--url', api.url, '--token', 'four'], { env })).code).to.equal(0);
    expect((await api.ordermill(['--token', 'five\n', 'replays'])).code).to.equal(0);
    expect(api.requests.map(({ token }) => token)).to.deep.equal(['Bearer two', 'Bearer four', 'Bearer five']);
  });

  it('explains a missing or malformed token, and a malformed address without repeating a password', async () => {
    const env = { ORDERMILL_TOKEN: '', AUTH_STATIC_TOKENS: 'one=demo' };
    expect(await api.ordermill(['replays'], { env })).to.include({
      code: 1,
      stderr: 'ordermill: There is no token. Pass the token of an admin with --token or ORDERMILL_TOKEN.\n',
    });
    expect((await api.ordermill(['replays', '--token', 'abc…'])).stderr).to.match(/^ordermill: The token contains an invalid/);
    for (const url of ['localhost:8000', 'http://ann:hunter2@localhost:8000'])
      expect((await api.ordermill(['replays', '--url', url])).stderr)
        .to.match(/--url must be a URL/)
        .and.not.contain('hunter2');
    expect(api.requests).to.deep.equal([]);
  });

  it('explains a rejected token', async () => {
    api.answerWith([401, {}]);
    expect((await api.ordermill(['replays'])).stderr).to.match(
      /^ordermill: http.* rejects the token\. Pass the token of an admin/,
    );
  });

  it('prints the detail of a problem', async () => {
    api.answerWith([403, { detail: 'The role "admin" is needed.' }]);
    expect(await api.ordermill(['replays'])).to.include({ code: 1, stderr: 'ordermill: The role "admin" is needed. (403)\n' });
  });

  it('explains that nothing answers at the address', async () => {
    const { code, stderr } = await api.ordermill(['replays', '--url', 'http://127.0.0.1:9']);
    expect(code).to.equal(1);
    expect(stderr).to.match(
      /^ordermill: No answer from http:\/\/127\.0\.0\.1:9: .+\. Set the address with --url or ORDERMILL_URL\.\n$/,
    );
  });

  it('explains an answer of another program or version', async () => {
    api.answerWith([203, { items: [] }]);
    const { code, stderr } = await api.ordermill(['replays']);
    expect(code).to.equal(1);
    expect(stderr).to.match(/^ordermill: http.* sent an answer that this version of ordermill cannot read:\n✖ .* at data\n/s);
  });

  it('explains an answer that was cut off, and prints no part of it', async () => {
    const server = createServer((_request, response) => {
      response.write('{"data":[', () => setTimeout(() => response.destroy(), 200));
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { code, stdout, stderr } = await api.ordermill(['replays', '--url', url]).finally(() => server.close());
    expect([code, stdout]).to.deep.equal([1, '']);
    expect(stderr).to.match(/^ordermill: The answer from http.* was cut off: /);
  });
});
