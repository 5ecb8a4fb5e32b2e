import type Router from '@koa/router';
import { operations } from '@ordermill/contracts';
import { createAccessControl, createGateway } from '@ordermill/gateway';
import { databasesOn, Operations } from '@ordermill/operations';
import { InProcessBroker, operationsOptions } from '@ordermill/operations/internal';
import { createLogger, type Environment } from '@ordermill/service-kit';
import { inProcessBus } from '@ordermill/service-kit/internal';
import { layoutSettings } from '@ordermill/testbed';
import { expect } from 'chai';
import Koa from 'koa';
import { CrashTestRunner } from '../../src/crash-test.js';
import { createServices } from '../../src/services.js';
import { withDevelopmentTokens } from '../../src/standalone.js';
import { oidcSettings } from './support/oidc-settings.js';
import { theShop } from './support/shop.js';

// The documents themselves, the page that shows them, and a service's part of them, which only the gateway asks for.
const isOfDocuments = (route: string): boolean => /^GET \/(?:docs|description|openapi\.json|asyncapi\.json)(?:\/|$)/.test(route);

describe('The routes of the system', () => {
  /** Creates all services, the operations API and the gateway, as the standalone does. */
  const compose = async (databaseUrl: string, settings: Environment): Promise<void> => {
    const env = { ...layoutSettings, ...settings };
    const log = createLogger('silent');
    const stopping = new AbortController().signal;
    const unused = (): never => {
      throw new Error('No message is sent.');
    };
    const bus = inProcessBus(unused, log);
    const services = await createServices({ env, databaseUrl, bus, log, stopping });
    const operationsApi = new Operations({
      databases: databasesOn(databaseUrl, env),
      broker: new InProcessBroker({ bus, databaseOf: unused, onError: unused }),
      authenticate: unused,
      log,
      crashTest: new CrashTestRunner(),
      ...operationsOptions(env),
    });
    const accessControl = createAccessControl({ env, databaseUrl, log, stopping });
    createGateway({ upstreams: { ...services, operations: operationsApi }, log, stopping, accessControl });
    await accessControl.connected;
    await accessControl.close();
    await operationsApi.close();
    await bus.close();
    for (const service of Object.values(services)) await service.close();
  };

  it('are those that are documented', async () => {
    const { databaseUrl } = await theShop();
    const routes = await routesMountedWhile(async () => {
      await compose(databaseUrl, withDevelopmentTokens({}));
      await compose(databaseUrl, await oidcSettings());
    });
    const documented = Object.values(operations).map(({ method, path }) => `${method.toUpperCase()} ${path}`);
    expect([...routes].filter((route) => !isOfDocuments(route)).sort()).to.deep.equal(documented.sort());
  });
});

interface Routed {
  readonly router: Pick<Router, 'stack'>;
}

const isRouted = (middleware: unknown): middleware is Routed => typeof middleware === 'function' && 'router' in middleware;

const asDocumented = (path: string): string => path.replaceAll(/:(\w+)/g, '{$1}').replace(/(?<=.)\/$/, '');

const routesOf = ({ router }: Routed): readonly string[] =>
  router.stack.flatMap(({ methods, path, regexp }) =>
    methods
      .filter((method) => method !== 'HEAD')
      .map((method) => `${method} ${asDocumented(String(path))}${regexp.ignoreCase ? ' (in capitals too)' : ''}`),
  );

/** Returns the routes of all applications that `work` creates, such as `GET /api/orders/{id}`, with a note if they ignore case. */
const routesMountedWhile = async (work: () => Promise<void>): Promise<ReadonlySet<string>> => {
  const mounted = new Set<string>();
  const { prototype } = Koa;
  const use = Object.getOwnPropertyDescriptor(prototype, 'use');
  if (!use) throw new Error('Koa has no use');
  const original = use.value as (middleware: unknown) => unknown;
  prototype.use = function (this: Koa, middleware: unknown) {
    if (isRouted(middleware)) for (const route of routesOf(middleware)) mounted.add(route);
    return original.call(this, middleware) as never;
  };
  try {
    await work();
    return mounted;
  } finally {
    Object.defineProperty(prototype, 'use', use);
  }
};
