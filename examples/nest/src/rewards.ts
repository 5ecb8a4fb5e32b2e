import { randomUUID } from 'node:crypto';
import { ConflictException, Controller, Get, Param, Post } from '@nestjs/common';
import { type CloudEvent, Eventing } from '@ordermill/eventing';
import { Handle } from '@ordermill/nest';
import { Column, DataSource, Entity, type EntityManager, IsNull, PrimaryColumn } from 'typeorm';

@Entity()
export class Reward {
  @PrimaryColumn('text')
  id: string = randomUUID();

  @Column('text')
  customerId!: string;

  @Column('timestamptz', { nullable: true })
  claimedAt!: Date | null;
}

@Controller('rewards')
export class RewardsController {
  constructor(
    private readonly dataSource: DataSource,
    private readonly eventing: Eventing<EntityManager>,
  ) {}

  /** Customers get a reward when they earn 20 points at once. */
  @Handle('points.earned')
  async grant({ subject: customerId, data }: CloudEvent<{ points: number }>, tx: EntityManager) {
    if (data.points >= 20) await tx.save(tx.create(Reward, { customerId }));
  }

  @Get(':customerId')
  list(@Param('customerId') customerId: string) {
    return this.dataSource.manager.findBy(Reward, { customerId });
  }

  @Post(':id/claim')
  async claim(@Param('id') id: string) {
    await this.dataSource.transaction(async (tx) => {
      const { affected } = await tx.update(Reward, { id, claimedAt: IsNull() }, { claimedAt: new Date() });
      if (!affected) throw new ConflictException('There is no such reward, or it was claimed before');
      await this.eventing.publish(tx, { type: 'reward.claimed', subject: id, data: {} });
    });
  }
}
