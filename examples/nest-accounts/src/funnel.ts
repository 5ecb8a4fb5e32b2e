import { Injectable } from '@nestjs/common';
import { type CloudEvent, Eventing } from '@ordermill/eventing';
import { Consumer, Handle } from '@ordermill/nest';
import type { EntityManager } from 'typeorm';
import { tenants } from './tenants.js';

@Injectable()
@Consumer('funnel')
export class Funnel {
  constructor(private readonly eventing: Eventing<EntityManager>) {}

  @Handle('signup.requested')
  async count(event: CloudEvent) {
    console.log(`${tenants.getStore()} had a sign-up at ${event.time}`);
  }

  catchUp() {
    const since = new Date(this.eventing.now().getTime() - 7 * 86_400_000);
    return this.eventing.replay({ to: 'accounts.funnel', since, types: ['signup.requested'] });
  }
}
