import { createHash } from 'node:crypto';
import Router from '@koa/router';
import { expect } from 'chai';
import { pino } from 'pino';
import { extendService, type PrincipalState, type ServiceModule } from '../../src/index.js';
import { reservedRoutes } from '../../src/service/reserved-routes.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';

const answering = (text: string, ...paths: readonly string[]) => {
  const router = new Router<PrincipalState>();
  for (const path of paths) router.get(path, (ctx) => void (ctx.body = text));
  return router;
};

describe('A route that Ordermill adds after 0.4.0', () => {
  const paths = ['/api/orders/carriers', '/api/orders/:id/invoice', '/api/orders/tags'];
  const base = bareService('order', { router: answering('ours', ...paths, '/api/orders/:id', '/api/orders/:id/status') });
  const extend = (module: ServiceModule, path: string) =>
    extendService(module, { adapters: () => ({ router: answering('theirs', path) }) });
  afterEach(stopHosts);

  it('gives way to the route of an extension, with a warning', async () => {
    const lines: string[] = [];
    const log = pino({ level: 'warn' }, { write: (line) => void lines.push(line) });
    const { request } = await startHost([extend(extend(base, '/api/orders/carriers'), '/api/orders/:orderId/:document')], {
      log,
    });
    const answers = await Promise.all(paths.map((path) => request(path, { headers: { user: 'ann' } })));
    expect(answers.map(({ text }) => text)).to.deep.equal(['theirs', 'theirs', 'ours']);
    expect(lines.map((line) => /an extension answers (GET \S+)/.exec(line)?.[1])).to.deep.equal([
      'GET /api/orders/carriers',
      'GET /api/orders/:id/invoice',
    ]);
  });

  it('cannot be taken by two extensions', async () => {
    const twice = extend(extend(base, '/api/orders/carriers'), '/api/orders/carriers');
    expect(await failureOf(() => startHost([twice]))).to.include('GET /api/orders/carriers is taken');
  });

  it('is never reserved, because the list of reserved routes never changes', () => {
    expect(createHash('sha256').update(reservedRoutes.toSorted().join()).digest('hex')).to.equal(
      '01dbfe45c8033bbe18c43d6575b10fee5dc89b10ee6d4017d18dc7482c531995',
    );
  });
});
