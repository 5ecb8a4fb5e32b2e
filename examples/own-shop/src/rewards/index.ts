import { defineEvent } from '@ordermill/contracts';
import { IdGenerator } from '@ordermill/kernel';
import { defineTypeOrmService, extendService, type ServiceModule, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { GrantVoucher } from '@ordermill/voucher-core';
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { z } from 'zod';

const dayMs = 86_400_000;

const rewardEarned = defineEvent('rewards.earned', z.object({ userId: z.string() }), {
  description: "A customer's third order was delivered. The subject is the id of the voucher.",
});

class CreateDeliveries1770000000000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table deliveries (user_id text, order_id uuid, primary key (user_id, order_id))');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table deliveries');
  }
}

/** Decides who has earned a reward. */
export const rewards = defineTypeOrmService({
  name: 'rewards',
  migrations: [CreateDeliveries1770000000000],
  events: { [rewardEarned.type]: rewardEarned },

  adapters: (get, eventing) => {
    const ids = get(IdGenerator);
    eventing.on('order.delivered', async ({ subject: orderId, data: { userId } }, tx) => {
      // Two orders of a customer can be delivered at the same time, and only one of them may count as the third.
      await tx.query('select pg_advisory_xact_lock(hashtext($1))', [userId]);
      const earlier = await tx.query<{ order_id: string }[]>('select order_id from deliveries where user_id = $1', [userId]);
      if (earlier.length === 3 || earlier.some((row) => row.order_id === orderId)) return;
      await tx.query('insert into deliveries (user_id, order_id) values ($1, $2)', [userId, orderId]);
      if (earlier.length === 2) await eventing.publish(tx, { type: rewardEarned.type, subject: ids.next(), data: { userId } });
    });
    const unitOfWork = get(TypeOrmUnitOfWork);
    return {
      personalData: {
        export: ({ userId }) =>
          unitOfWork.manager.query('select order_id as "orderId" from deliveries where user_id = $1', [userId]),
        erase: ({ userId }) => unitOfWork.manager.query('delete from deliveries where user_id = $1', [userId]),
      },
    };
  },
});

/** Lets the voucher service issue the rewards. Every delivery of the event has the same subject, so it cannot issue a second voucher. */
export const withRewards = (vouchers: ServiceModule): ServiceModule =>
  extendService(vouchers, {
    catalog: { [rewardEarned.type]: rewardEarned },
    adapters: (get) => {
      const grantVoucher = get(GrantVoucher);
      return {
        handlers: {
          [rewardEarned.type]: ({ subject: id, data: { userId } }) =>
            grantVoucher.execute({ id, userId, value: '10.00', currency: 'EUR', timeToLive: 90 * dayMs }),
        },
      };
    },
  });
