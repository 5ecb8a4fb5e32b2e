import Router from '@koa/router';
import { z } from 'zod';
import { runService } from '../../src/index.js';
import { defineService } from '../../src/internal.js';

/** A service without a database. */
await runService(
  defineService({
    name: 'order',
    catalog: {},
    settings: z.object({ SOME_NUMBER: z.string().regex(/^\d+$/, 'must be a number').default('1') }),
    projections: [],
    migrations: [],
    wire: () => undefined,
    adapters: () => ({ router: new Router(), handlers: {}, timers: {} }),
  }),
);
