import { defineOperation, mount } from '@ordermill/service-kit';
import { z } from 'zod';
import type { CountDeliveries } from '../application/count-deliveries.js';

const operations = {
  countDeliveries: defineOperation({
    method: 'get',
    path: '/api/sample/deliveries',
    tag: 'Sample',
    summary: 'Count your delivered orders',
    access: 'user',
    responses: { 200: { description: 'The number of orders.', body: z.object({ count: z.int() }) } },
  }),
};

export const routes = (counter: CountDeliveries): ReturnType<typeof mount> =>
  mount(operations, {
    countDeliveries: async ({ user }) => ({ count: await counter.countFor(user.userId) }),
  });
