import { setTimeout as sleep } from 'node:timers/promises';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import type pg from 'pg';
import type { Random } from '../random.js';
import { namespace } from './broker.js';
import { consumerService } from './faults.js';
import { defaultConsumer } from './instance/settings.js';
import type { Version } from './versions.js';

export interface PlannedPause {
  readonly consumer: string;
  /** Milliseconds after the start of the load. */
  readonly at: number;
  readonly lastingMs: number;
  /** Otherwise it ends by `forMs`. */
  readonly isResumed: boolean;
}

/** Times are milliseconds since 1970. The pause was certainly stored between them. */
export interface PastPause {
  readonly consumer: string;
  readonly began: number;
  readonly ended: number;
}

const eachMs = 20_000;

/** One pause at a time, of a consumer that all versions have. */
export const planPauses = (random: Random, durationMs: number, versions: readonly Version[]): readonly PlannedPause[] => {
  const lasting = (versions[0]?.consumers ?? [])
    .map(({ name }) => name)
    .filter((name) => name !== defaultConsumer && versions.every(({ consumers }) => consumers.some((one) => one.name === name)));
  return Array.from({ length: Math.floor(durationMs / eachMs) }, (_, index) => ({
    consumer: random.pick([defaultConsumer, ...lasting]),
    at: Math.round(index * eachMs + random.between(0, 6_000)),
    lastingMs: Math.round(random.between(6_000, 14_000)),
    isResumed: random.chance(0.5),
  }));
};

interface PauseOptions {
  readonly began: number;
  readonly onPause: (pause: PastPause) => void;
  readonly signal: AbortSignal;
}

/** Acts as an operator's program that has no handlers, and that no fault hits. */
export const runPauses = async (
  pool: pg.Pool,
  pauses: readonly PlannedPause[],
  { began: start, onPause, signal }: PauseOptions,
): Promise<void> => {
  const eventing = createEventing({ service: consumerService, namespace, database: fromPg(pool), broker: 'postgres' });
  for (const { consumer, at, lastingMs, isResumed } of pauses) {
    await sleep(Math.max(0, start + at - Date.now()), undefined, { signal });
    const name = consumer === defaultConsumer ? undefined : consumer;
    const ended = Date.now() + lastingMs;
    await eventing.pause(name, isResumed ? {} : { forMs: lastingMs });
    const began = Date.now();
    await sleep(lastingMs, undefined, { signal });
    if (isResumed) await eventing.resume(name);
    onPause({ consumer, began, ended });
  }
};
