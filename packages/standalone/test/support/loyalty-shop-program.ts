// The shop with a service that has documented routes, events and personal data, and one that has tables but no personalData.
import { defineEvent } from '@ordermill/contracts';
import { defineOperation, defineTypeOrmService, mount, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { z } from 'zod';
import { runStandalone } from '../../src/index.js';

const createTable = (table: string) =>
  class Create1770000000000 implements MigrationInterface {
    up = (runner: QueryRunner) => runner.query(`create table ${table} (user_id text, order_id text)`) as Promise<unknown>;
    down = (runner: QueryRunner) => runner.query(`drop table ${table}`) as Promise<unknown>;
  };

const tier: z.ZodType = z.object({ name: z.string(), next: z.lazy(() => tier).optional() });

const common = { tag: 'Loyalty', summary: 'Points' } as const;
const operations = {
  setTier: defineOperation({
    ...common,
    method: 'put',
    path: '/api/loyalty/tiers/{name}',
    access: 'admin',
    alsoFor: ['marketing'],
    params: z.object({ name: z.string().max(10) }),
    body: tier,
    responses: {
      200: { description: 'Stored.', body: z.object({ name: z.string(), since: z.date() }) },
      404: { description: 'Unknown.' },
    },
  }),
  join: defineOperation({
    ...common,
    method: 'post',
    path: '/api/loyalty/members',
    access: 'user',
    responses: { 204: { description: 'Joined.' } },
  }),
  search: defineOperation({
    ...common,
    method: 'get',
    path: '/api/loyalty/members',
    access: 'user',
    query: z.object({ tier: z.string() }).meta({ id: 'Search' }),
    responses: {
      200: { description: 'A name and its points.', body: z.tuple([z.string(), z.int()]) },
      404: {
        description: 'Two schemas share an id.',
        body: z.union([z.string().meta({ id: 'Id' }), z.int().meta({ id: 'Id' })]),
      },
    },
    problems: ['out_of_points' as never],
  }),
};
const openOperations = {
  ask: defineOperation({
    ...common,
    method: 'patch',
    path: '/api/loyalty/questions',
    access: 'anyone',
    body: z.object({ text: z.string() }),
    responses: { 202: { description: 'Received.' } },
  }),
};

const loyalty = defineTypeOrmService({
  name: 'loyalty',
  migrations: [createTable('points')],
  events: {
    'loyalty.earned': defineEvent('loyalty.earned', z.object({ points: z.int() }), { description: 'Points <b>were</b> earned.' }),
    'erp.synced': z.object({ at: z.string() }),
  },
  adapters: (get, eventing) => {
    const unitOfWork = get(TypeOrmUnitOfWork);
    const query = (text: string, ...values: unknown[]) => unitOfWork.manager.query<unknown[]>(text, values);
    eventing.on('erp.synced', () => undefined);
    eventing.on('order.created', async ({ subject, data }) => {
      await query('select pg_advisory_xact_lock(7)'); // lets a test hold up the handler
      await query('insert into points values ($1, $2)', data.userId, subject);
    });
    return {
      router: mount(operations, {
        setTier: ({ params, ctx }) => {
          if (params.name === 'unknown') ctx.status = 404;
          return params;
        },
        search: () => ['ada', 1],
        join: async ({ user }) => void (await query('insert into points values ($1, null)', user.userId)),
      }),
      openRouter: mount(openOperations, { ask: ({ body }) => body }),
      personalData: {
        export: async ({ userId, orderIds }) => ({
          orderIds,
          rows: await query('select * from points where user_id = $1', userId),
        }),
        erase: async ({ userId, pseudonym }) => {
          await query('update points set user_id = $2 where user_id = $1', userId, pseudonym);
          if ((await query(`select from points where user_id = 'broken'`)).length > 0) throw new Error('the table is broken');
        },
      },
    };
  },
});

const forgetful = defineTypeOrmService({ name: 'forgetful', migrations: [createTable('wishes')], adapters: () => undefined });
const stateless = defineTypeOrmService({ name: 'stateless', adapters: () => undefined });

await runStandalone({ services: [loyalty, forgetful, stateless] });
