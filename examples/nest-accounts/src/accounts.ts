import { Injectable } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import { type CloudEvent, type CronEvent, Eventing } from '@ordermill/eventing';
import { Handle, Recurring } from '@ordermill/nest';
import { Column, Entity, type EntityManager, PrimaryGeneratedColumn, Repository } from 'typeorm';
import { tenants } from './tenants.js';

@Entity()
export class Account {
  @PrimaryGeneratedColumn() id!: number;
  @Column('text') email!: string;
  @Column('text') tenant!: string;
  @Column('timestamptz', { nullable: true }) billedAt!: Date | null;
}

@Injectable()
export class Accounts {
  constructor(
    @InjectRepository(Account) private readonly accounts: Repository<Account>,
    private readonly eventing: Eventing<EntityManager>,
  ) {}

  @Handle('signup.completed')
  async open(event: CloudEvent) {
    await this.accounts.save({ email: event.subject, tenant: tenants.getStore() });
  }

  // A schedule has no tenant, so it publishes an event for each.
  @Recurring('billing', { pattern: '30 2 * * *', timeZone: 'Europe/Berlin' })
  async startBilling({ time }: CronEvent, tx: EntityManager) {
    const rows: { tenant: string }[] = await tx.query('select distinct tenant from account');
    const events = rows.map(({ tenant }) => ({ type: 'billing.due', subject: tenant, data: { time }, extensions: { tenant } }));
    await this.eventing.publish(tx, events);
  }

  @Handle('billing.due')
  async bill(event: CloudEvent<{ time: string }>) {
    await this.accounts.update({ tenant: tenants.getStore() }, { billedAt: new Date(event.data.time) });
  }
}
