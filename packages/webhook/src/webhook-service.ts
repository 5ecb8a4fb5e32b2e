import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import {
  type DatabaseSchema,
  dayMs,
  type Environment,
  type Logger,
  openDatabase,
  readEnvironment,
  retentionSettings,
  runChecks,
  type Service,
  webhookQueue,
} from '@ordermill/service-kit';
import { Receiver } from './receiver.js';
import { webhookSettings } from './settings.js';

export interface WebhookServiceOptions {
  readonly env: Environment;
  /** The PostgreSQL server. The service has its own database on it. */
  readonly databaseUrl: string;
  /** Without it, the service receives the events of this process. */
  readonly broker: readonly string[] | undefined;
  readonly log: Logger;
  readonly stopping: AbortSignal;
}

/** Call `attach` before other services of this process publish. To stop it, call `drain`, then `close`. */
export type WebhookService = Pick<Service, 'name' | 'database' | 'ready' | 'attach' | 'drain' | 'close'>;

export const webhookSchema: DatabaseSchema = { name: webhookQueue.service, projections: [], migrations: [] };

/** Growing pauses, then every hour. The last two hours cover the jitter of the pauses, so that retries go on for three days. */
const delays = [1, 10, 60, 300, 900, ...Array<number>(74).fill(3_600)].map((seconds) => seconds * 1_000);
const deliveries = {
  ordered: true,
  transaction: false,
  concurrency: 20,
  timeoutMs: 15_000,
  retry: { attempts: 1, delays },
} as const;

/** A receiver that hangs must not delay the end of the process. */
const longestDrainMs = 2_000;

/** Resolves with undefined when WEBHOOK_URL is not set. Waits for a database that cannot be reached yet. */
export const createWebhookService = async (options: WebhookServiceOptions): Promise<WebhookService | undefined> => {
  const { env, broker, log } = options;
  const settings = readEnvironment(env, webhookSettings);
  if (!settings) return undefined;
  const receiver = new Receiver(settings.url, settings.secret);
  const database = await openDatabase(webhookSchema, options);

  const eventing = createEventing({
    service: webhookQueue.service,
    database: fromPg(database.pool),
    ...(broker && { broker }),
    retention: { inboxMs: Math.round(readEnvironment(env, retentionSettings).INBOX_RETENTION_DAYS * dayMs) },
    onError: (err) => log.warn({ err }, 'webhooks are delayed'),
  });
  eventing.consumer(webhookQueue.consumer, deliveries).on(webhookQueue.pattern, async (event, { signal }) => {
    if (settings.isWanted(event.type)) await receiver.post(event, signal);
  });

  return {
    name: webhookQueue.service,
    database,
    // The receiver is no part of it: a restart would not help.
    ready: () =>
      runChecks({
        database: () => database.query({ text: 'select 1' }).then(() => 'ok'),
        consumer: async () => ((await eventing.status()).attached ? 'ok' : 'not attached'),
      }),
    attach: async () => void (await eventing.start()),
    drain: () => eventing.stop({ timeoutMs: longestDrainMs }),
    close: () => database.close(),
  };
};
