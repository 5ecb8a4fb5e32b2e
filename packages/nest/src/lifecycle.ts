import type { LoggerService, OnApplicationBootstrap, OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import { type Eventing, InvalidValue } from '@ordermill/eventing';
import { findHandlerClasses } from './discovery.js';
import { addHandlers } from './handlers.js';

/**
 * Starts the service after all other modules and stops it before them, so that handlers never use a provider that is not ready or already closed.
 */
export class Lifecycle implements OnModuleInit, OnApplicationBootstrap, OnModuleDestroy {
  /** Nest goes on starting an HTTP application that is shut down during its start. */
  private isDestroyed = false;

  constructor(
    private readonly eventing: Eventing<unknown>,
    private readonly modules: ModulesContainer,
    private readonly logger: LoggerService,
    private readonly stopTimeoutMs: number | undefined,
  ) {
    const [own, ...others] = [...modules.values()].filter(({ providers }) => providers.has(Lifecycle));
    if (!own || others.length > 0)
      throw new InvalidValue('Import EventingModule.forRoot or forRootAsync once. It provides Eventing to all modules.');
    // Nest starts the modules furthest from the root first, and stops them in reverse order. It has no other way to order hooks. As a
    // global module, this one would otherwise stop last, after a pool that closes in onModuleDestroy.
    own.distance = -1;
  }

  /** With the schema in place, other modules can publish in their onApplicationBootstrap. */
  async onModuleInit(): Promise<void> {
    addHandlers(this.eventing, findHandlerClasses(this.modules, this.logger));
    await this.eventing.prepare();
  }

  async onApplicationBootstrap(): Promise<void> {
    if (!this.isDestroyed) await this.eventing.start();
  }

  async onModuleDestroy(): Promise<void> {
    this.isDestroyed = true;
    await this.eventing.stop({ timeoutMs: this.stopTimeoutMs });
  }
}
