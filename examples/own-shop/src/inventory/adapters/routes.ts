import Router from '@koa/router';
import {
  idempotentId,
  parseInput,
  parseRequestBody,
  type PrincipalState,
  requireAnyRole,
  type Resolve,
  TypeOrmUnitOfWork,
} from '@ordermill/service-kit';
import { z } from 'zod';
import { AdjustStock } from '../application/adjust-stock.js';
import { StockRepository } from '../application/ports.js';

const path = z.object({ sku: z.string().min(1).max(100) });
const adjustment = z.strictObject({ quantity: z.int().min(-100_000).max(100_000) });

export const stockRoutes = (get: Resolve): Router<PrincipalState> => {
  const unitOfWork = get(TypeOrmUnitOfWork);
  const stock = get(StockRepository);
  const adjustStock = get(AdjustStock);
  const router = new Router<PrincipalState>();

  router.get('/api/inventory/stock/:sku', async (ctx) => {
    const { sku } = parseInput(path, ctx.params);
    ctx.body = { sku, available: await stock.readAvailable(sku) };
  });

  router.post('/api/inventory/stock/:sku/adjustments', async (ctx) => {
    requireAnyRole(ctx, 'warehouse', 'admin');
    const { sku } = parseInput(path, ctx.params);
    const { quantity } = parseRequestBody(adjustment, ctx);
    const id = idempotentId(ctx);
    const available = await unitOfWork.run(() => adjustStock.execute({ id, sku, quantity }));
    ctx.body = { sku, available };
  });

  return router;
};
