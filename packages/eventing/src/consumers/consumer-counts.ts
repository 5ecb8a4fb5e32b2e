import type { CloudEvent } from '../core/event.js';
import { counterOf, type Labels, type Reading, recordDuration } from '../core/metrics.js';
import type { Failed } from '../core/ports.js';
import { isFailed } from '../engine/failures.js';
import type { Work } from '../engine/tasks.js';
import type { Sampler } from '../postgres/samples.js';

/** Counts a consumer's attempts and outcomes for the metrics and the console's charts, and reports its failures. */
export class ConsumerCounts {
  attempts = 0;
  private readonly labels: Labels;

  constructor(
    service: string,
    private readonly consumer: string,
    private readonly sampler: Sampler,
    private readonly onFailure: (outcome: Failed, event: CloudEvent | undefined, consumer: string) => void,
  ) {
    this.labels = consumer === service ? { service } : { service, consumer };
  }

  readonly countAttempt = (seconds: number): void => {
    this.attempts += 1;
    recordDuration(this.labels, seconds);
  };

  outcomeListener(reportsFailures: boolean): Work['onOutcome'] {
    const counter = (outcome: string): Reading => counterOf('ordermill_messages_total', { ...this.labels, outcome });
    const counters = { done: counter('done'), retry: counter('retry'), park: counter('park'), release: counter('release') };
    return (outcome, event) => {
      counters[outcome.type].value += 1;
      if (!reportsFailures || !isFailed(outcome)) return;
      this.sampler.count(this.consumer, 'failed');
      if (outcome.type === 'park') this.sampler.count(this.consumer, 'deadLetters');
      this.onFailure(outcome, event, this.consumer);
    };
  }
}
