import {
  createService,
  type Environment,
  inProcessBus,
  type Logger,
  readEnvironment,
  type Service,
} from '@ordermill/service-kit';
import { webhookSettings } from './settings.js';
import { webhookService } from './webhook-service.js';

interface WebhookServiceOptions {
  readonly env: Environment;
  /** The PostgreSQL server. The service has its own database on it. */
  readonly databaseUrl: string;
  /** Without it, the service receives the events of this process. */
  readonly broker: readonly string[] | undefined;
  readonly log: Logger;
  readonly stopping: AbortSignal;
}

type RunningWebhooks = Pick<Service, 'name' | 'database' | 'ready' | 'attach' | 'drain' | 'close'>;

/** @deprecated Use `Service` of `@ordermill/service-kit`. */
export type WebhookService = RunningWebhooks;

/** @deprecated Pass `webhookService` to `startServices` or `runService`. */
export const createWebhookService = async (options: WebhookServiceOptions): Promise<RunningWebhooks | undefined> => {
  if (!readEnvironment(options.env, webhookSettings)) return undefined;
  const bus = inProcessBus(() => service.database, options.log);
  const service: Service = await createService(webhookService, { ...options, bus });
  const attach = async (): Promise<void> => {
    await service.attach();
    service.start();
  };
  return { ...service, attach };
};
