import type { ConsumerDefinition } from './consumers/sources.js';
import type { DatabaseClient } from './core/database-client.js';
import type { OnError } from './core/errors.js';
import { repeatingTimersFeature } from './features/cron/repeating-timers.js';
import { type DeclaredSchedule, Schedules } from './features/cron/schedules.js';
import { jobsFeatures, type JobsOfConsumer, removeJobs } from './features/jobs/feature.js';
import { cancelReplaysTo } from './features/replays/replay-rows.js';
import { Replayer } from './features/replays/replayer.js';
import { Runtime, type RuntimeOptions } from './runtime/runtime.js';
import { removeSubscription } from './runtime/subscriptions.js';
import { sagasFeature } from './features/sagas/feature.js';
import { removeSagas } from './features/sagas/stored-sagas.js';

// The one place that registers the features with the runtime.

export interface ServiceRuntimeOptions extends Omit<RuntimeOptions, 'consumers'> {
  /** `schedules` need a consumer with slots (`places`). */
  readonly consumers: readonly (ConsumerDefinition & JobsOfConsumer & { readonly schedules?: readonly DeclaredSchedule[] })[];
  /** Receives the errors of sagas and tracked jobs. If it is absent, the service supports neither. */
  readonly onSagaError?: OnError;
}

/** A runtime with the features of the library. */
export class ServiceRuntime extends Runtime {
  readonly replays: Replayer;

  constructor(options: ServiceRuntimeOptions) {
    const { consumers, encode, inboxMs, onSagaError } = options;
    super(options, [
      (context) => new Schedules(context, consumers),
      ({ log, ...context }) => new Replayer({ ...log, ...context, encode, onError: (error) => options.onError(error, 'relay') }),
      repeatingTimersFeature,
      ...(onSagaError ? [sagasFeature(inboxMs, onSagaError), ...jobsFeatures(consumers, inboxMs, onSagaError)] : []),
    ]);
    this.replays = this.parts.find((part) => part instanceof Replayer) as Replayer;
  }
}

/** Like `removeSubscription`. With the whole queue, it also removes the consumer's sagas and job results, and cancels the replays to it. */
export const removeConsumer = <Tx>(
  client: DatabaseClient<Tx>,
  consumer: string,
  options: { readonly pattern?: string | undefined; readonly force?: boolean | undefined },
): Promise<number> =>
  removeSubscription(client, consumer, {
    ...options,
    removeFeatureRows: async (database) => {
      await cancelReplaysTo(database, consumer);
      await removeJobs(database, consumer);
      return removeSagas(database, consumer, options.force);
    },
  });
