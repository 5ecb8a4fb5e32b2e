import { catalog } from '@ordermill/contracts';
import { defineTypeOrmService } from '@ordermill/service-kit';
import { webhookQueue } from '@ordermill/service-kit/internal';
import { z } from 'zod';
import { Receiver } from './receiver.js';
import { webhookSettings } from './settings.js';

/** Growing pauses, then every hour. The last two hours cover the jitter of the pauses, so that retries go on for three days. */
const delays = [1, 10, 60, 300, 900, ...Array<number>(74).fill(3_600)].map((seconds) => seconds * 1_000);
const deliveries = {
  ordered: true,
  transaction: false,
  concurrency: 20,
  timeoutMs: 15_000,
  retry: { attempts: 1, delays },
} as const;

abstract class WantedTypes {
  abstract readonly has: (type: string) => boolean;
}

/** Posts events to WEBHOOK_URL, which must be set. */
export const webhookService = defineTypeOrmService({
  name: webhookQueue.service,
  settings: webhookSettings.transform((settings, context) => {
    if (settings) return settings;
    context.addIssue({ code: 'custom', path: ['WEBHOOK_URL'], message: 'must be set to run the webhook service' });
    return z.NEVER;
  }),
  // Events are posted as they were published. The shop's schemas would remove the fields that a newer release has added.
  events: Object.fromEntries(Object.keys(catalog).map((type) => [type, z.unknown()])),

  wire: ({ value }, { url, secret, isWanted }) => {
    value(Receiver, new Receiver(url, secret));
    value(WantedTypes, { has: isWanted });
  },

  adapters: (get, eventing) => {
    const receiver = get(Receiver);
    const wantedTypes = get(WantedTypes);
    eventing.consumer(webhookQueue.consumer, deliveries).on(webhookQueue.pattern, async (event, { signal }) => {
      if (wantedTypes.has(event.type)) await receiver.post(event, signal);
    });
  },
});
