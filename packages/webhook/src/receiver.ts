import { createHash } from 'node:crypto';
import { uuidRegex } from '@ordermill/contracts/internal';
import type { CloudEvent } from '@ordermill/eventing';
import { explainFailure } from '@ordermill/service-kit/internal';
import { Webhook } from 'standardwebhooks';

/** The server at WEBHOOK_URL. Errors leave out the URL, because it may contain a secret. */
export class Receiver {
  private readonly signer: Webhook;

  constructor(
    private readonly url: string,
    secret: string,
  ) {
    this.signer = new Webhook(secret);
  }

  /** Rejects unless the status of the response is 2xx. */
  async post(event: CloudEvent, signal: AbortSignal): Promise<void> {
    const status = await this.send(event, signal);
    if (status >= 400) throw new Error(`WEBHOOK_URL answered ${status}`);
    if (status >= 300) throw new Error(`WEBHOOK_URL answered ${status}. Redirects are not followed: set the final address`);
  }

  private async send(event: CloudEvent, signal: AbortSignal): Promise<number> {
    const [id, now, body] = [messageIdOf(event), new Date(), JSON.stringify(event)];
    const headers = {
      'Content-Type': 'application/cloudevents+json',
      'User-Agent': 'Ordermill',
      'webhook-id': id,
      'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
      'webhook-signature': this.signer.sign(id, now, body),
    };
    try {
      const response = await fetch(this.url, { method: 'POST', headers, body, redirect: 'manual', signal });
      await response.body?.cancel();
      return response.status;
    } catch (cause) {
      throw new Error(`WEBHOOK_URL did not answer: ${explainFailure(cause)}`, { cause });
    }
  }
}

/** A UUID is used as it is. Other ids are unique only within their source, and may not fit into a header. */
const messageIdOf = ({ id, source }: CloudEvent): string =>
  uuidRegex.test(id.toLowerCase())
    ? id
    : createHash('sha256')
        .update(JSON.stringify([source, id]))
        .digest('hex');
