import { Injectable } from '@nestjs/common';
import type { CloudEvent } from '@ordermill/eventing';
import { Consumer, Handle } from '@ordermill/nest';
import { tenants } from './tenants.js';

@Injectable()
export class Mailer {
  async send(text: string) {
    console.log(text);
  }
}

@Injectable()
@Consumer('mail', { transaction: false, rateLimit: { max: 10, perMs: 1_000 } })
export class Mail {
  constructor(private readonly mailer: Mailer) {}

  @Handle('signup.requested')
  async askToConfirm(event: CloudEvent) {
    await this.mailer.send(`${tenants.getStore()} asks ${event.subject} to confirm`);
  }
}
