#!/usr/bin/env node
import {
  checkEnvironment,
  createApp,
  createLogger,
  readEnvironment,
  retentionSettings,
  runChecks,
  runnerSettings,
  runProgram,
  serve,
  unlessStopping,
} from '@ordermill/service-kit';
import { webhookSettings } from './settings.js';
import { createWebhookService, webhookSchema, type WebhookService } from './webhook-service.js';

await runProgram(webhookSchema, async (env, stopping) => {
  checkEnvironment(env, [runnerSettings, retentionSettings, webhookSettings]);
  const { HOST: host, PORT: port, DATABASE_URL, AMQP_URL, LOG_LEVEL } = readEnvironment(env, runnerSettings);
  const log = createLogger(LOG_LEVEL, { service: webhookSchema.name });
  let service: WebhookService | undefined;
  const steps = [
    ['service', () => service?.drain()],
    ['database', () => service?.close()],
  ] as const;

  await serve({ host, port, log, stopping, steps }, async (answerWith) => {
    service = await createWebhookService({ env, databaseUrl: DATABASE_URL, broker: AMQP_URL, log, stopping });
    if (service) await unlessStopping(service.attach(), stopping);
    // Docker Compose cannot start a container on a condition, and would restart one that ends.
    else log.warn('WEBHOOK_URL is not set, so this program does nothing');
    answerWith(createApp({ service: webhookSchema.name, log, ready: () => service?.ready() ?? runChecks({}), middleware: [] }));
  });
});
