import { Injectable } from '@nestjs/common';
import { Eventing } from '@ordermill/eventing';
import { DataSource, type EntityManager } from 'typeorm';

@Injectable()
export class Signups {
  readonly saga;

  constructor(
    private readonly eventing: Eventing<EntityManager>,
    private readonly dataSource: DataSource,
  ) {
    this.saga = eventing
      .saga('signup', { steps: ['confirming'] })
      .start('signup.requested', (_, begin) => begin('confirming', {}).deadline(3 * 86_400_000))
      .on('confirming', 'signup.confirmed', (_, saga) => saga.publish('signup.completed', {}).done())
      .onDeadline((saga) => saga.fail('not confirmed'))
      // A late confirmation leaves nothing to undo.
      .on('failed', 'signup.confirmed', () => undefined);
  }

  record(type: 'signup.requested' | 'signup.confirmed', email: string) {
    return this.dataSource.transaction((tx) => this.eventing.publish(tx, { type, subject: email, data: {} }));
  }
}
