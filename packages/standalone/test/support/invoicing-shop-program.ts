// The shop with a service whose route answers in plain text, and says who has asked.
import Router from '@koa/router';
import { defineTypeOrmService, principalOf, type PrincipalState } from '@ordermill/service-kit';
import { runStandalone } from '../../src/index.js';

const invoices = defineTypeOrmService({
  name: 'invoices',
  adapters: () => ({
    router: new Router<PrincipalState>().get('/api/invoices/:orderId', (ctx) => {
      ctx.body = `Invoice ${ctx.params['orderId']} for ${principalOf(ctx).userId}`;
    }),
  }),
});

await runStandalone({ services: [invoices] });
