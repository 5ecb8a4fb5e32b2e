import { defineOperation, idempotentId, mount, type Resolve, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { z } from 'zod';
import { AdjustStock } from '../application/adjust-stock.js';
import { StockRepository } from '../application/ports.js';

const common = {
  tag: 'Inventory',
  params: z.object({ sku: z.string().min(1).max(100) }),
  responses: { 200: { description: 'The stock.', body: z.object({ sku: z.string(), available: z.int() }) } },
};

const operations = {
  getStock: defineOperation({
    ...common,
    method: 'get',
    path: '/api/inventory/stock/{sku}',
    summary: 'Get the stock',
    access: 'user',
  }),
  adjustStock: defineOperation({
    ...common,
    method: 'post',
    path: '/api/inventory/stock/{sku}/adjustments',
    summary: 'Add pieces to the stock, or write them off',
    access: 'admin',
    alsoFor: ['warehouse'],
    body: z.strictObject({ quantity: z.int().min(-100_000).max(100_000) }),
  }),
};

export const stockRoutes = (get: Resolve): ReturnType<typeof mount> => {
  const unitOfWork = get(TypeOrmUnitOfWork);
  const stock = get(StockRepository);
  const adjustStock = get(AdjustStock);
  return mount(operations, {
    getStock: async ({ params: { sku } }) => ({ sku, available: await stock.readAvailable(sku) }),
    adjustStock: async ({ params: { sku }, body: { quantity }, ctx }) => {
      const available = await unitOfWork.run(() => adjustStock.execute({ id: idempotentId(ctx), sku, quantity }));
      return { sku, available };
    },
  });
};
