import { AsyncLocalStorage } from 'node:async_hooks';
import type { Provider, Type } from '@nestjs/common';
import { getRepositoryToken } from '@nestjs/typeorm';
import type { Middleware } from '@ordermill/eventing';
import { DataSource, type EntityManager } from 'typeorm';

const current = new AsyncLocalStorage<EntityManager | undefined>();

export const shareTransaction: Middleware<EntityManager> = (call, next) => current.run(call.tx, next);

export const joining = (entity: Type): Provider => ({
  provide: getRepositoryToken(entity),
  inject: [DataSource],
  useFactory: (dataSource: DataSource) =>
    Object.create(dataSource.getRepository(entity), { manager: { get: () => current.getStore() ?? dataSource.manager } }),
});
