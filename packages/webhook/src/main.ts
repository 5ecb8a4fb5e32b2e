#!/usr/bin/env node
import { createApp, createLogger, readEnvironment, runService, serve } from '@ordermill/service-kit';
import { cleanEnvironment, runChecks, runnerSettings, runProgram } from '@ordermill/service-kit/internal';
import { webhookService } from './webhook-service.js';

if (cleanEnvironment(process.env)['WEBHOOK_URL'] !== undefined) await runService(webhookService);

// Docker Compose cannot start a container on a condition, and would restart one that ends.
await runProgram(webhookService, async (env, stopping) => {
  const { HOST: host, PORT: port, LOG_LEVEL } = readEnvironment(env, runnerSettings);
  const log = createLogger(LOG_LEVEL, { service: webhookService.name });
  await serve({ host, port, log, stopping, steps: [] }, (answerWith) => {
    log.warn('WEBHOOK_URL is not set, so this program does nothing');
    answerWith(createApp({ service: webhookService.name, log, ready: () => runChecks({}), middleware: [] }));
    return Promise.resolve();
  });
});
