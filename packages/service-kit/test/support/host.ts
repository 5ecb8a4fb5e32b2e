import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import Router from '@koa/router';
import { catalog } from '@ordermill/contracts';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import Koa from 'koa';
import { z } from 'zod';
import {
  createLogger,
  type PrincipalState,
  type ServiceModule,
  startServices,
  type StartServicesOptions,
  type TypeOrmService,
} from '../../src/index.js';
import { defineService } from '../../src/internal.js';

/** A service of the shop that does nothing but what the test gives it. */
export const bareService = (name: 'order' | 'payment', adapters: Partial<ReturnType<ServiceModule['adapters']>> = {}) =>
  defineService({
    name,
    catalog,
    settings: z.object({ BASE_MODE: z.enum(['quick', 'slow'], 'must be quick or slow').default('quick') }),
    projections: [],
    migrations: [],
    wire: () => undefined,
    adapters: () => ({ router: new Router<PrincipalState>(), handlers: {}, timers: {}, ...adapters }),
  });

const running: (() => Promise<void>)[] = [];

/** Runs the services in a Koa application. The header `user` signs in. */
export const startHost = async (
  modules: readonly (ServiceModule | TypeOrmService)[],
  options: Partial<StartServicesOptions> = {},
) => {
  const services = [];
  for (const module of modules) services.push({ module, database: await createEmptyDatabase() });
  const shop = await startServices({
    services,
    authenticate: (ctx) => (ctx.get('user') ? { userId: ctx.get('user'), roles: [] } : undefined),
    env: {},
    log: createLogger('silent'),
    ...options,
  });
  const server = new Koa().use(shop.middleware).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const stop = async () => {
    server.close();
    server.closeAllConnections();
    await shop.stop();
  };
  running.push(stop);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const request = async (path: string, init: RequestInit = {}) => {
    const response = await fetch(url + path, init);
    return { status: response.status, text: await response.text() };
  };
  return { get: shop.get, url, request, services };
};

export const stopHosts = async () => {
  await Promise.all(running.splice(0).map((stop) => stop()));
};

export const failureOf = (work: () => unknown): Promise<string> =>
  Promise.resolve()
    .then(work)
    .then(
      () => 'it did not fail',
      (error: unknown) => (error as Error).message,
    );
