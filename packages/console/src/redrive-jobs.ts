import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { maxLettersAtOnce, type RedriveJob, type RedriveJobBody } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import type { DeadLetterActions } from './dead-letter-actions.js';
import type { DeadLetter } from './dead-letters.js';

interface Job {
  state: RedriveJob;
  readonly service: string | undefined;
  /** What the job has sent, as `messageOf` names it. */
  readonly messages: Set<string>;
  readonly stop: AbortController;
  countedAt: number;
  /** Resolves when no more letters are sent. */
  ended: Promise<void>;
}

const maxJobs = 20;
const milliseconds = { betweenCounts: 2_000, retry: 1_000, stop: 3_000 };

/** Jobs that redrive any number of dead letters. They are kept in memory. When the process ends, unsent messages stay dead letters. */
export class RedriveJobs {
  private readonly jobs: Job[] = [];

  constructor(private readonly actions: DeadLetterActions) {}

  /** Sends all letters that match now. Letters that fail later are not sent again. */
  async start(body: RedriveJobBody, actor: string): Promise<RedriveJob> {
    const startedAt = new Date().toISOString();
    const selection = { ...body, failedBefore: body.failedBefore ?? startedAt, limit: maxLettersAtOnce };
    const { matched: total, tooOld } = await this.actions.redriveMany({ ...selection, dryRun: true }, actor);
    const state: RedriveJob = {
      id: randomUUID(),
      status: 'running',
      startedAt,
      finishedAt: null,
      actor,
      total,
      sent: 0,
      failedAgain: 0,
      tooOld,
      error: null,
    };
    const job: Job = {
      state,
      service: body.service,
      messages: new Set(),
      stop: new AbortController(),
      countedAt: 0,
      ended: Promise.resolve(),
    };
    this.jobs.unshift(job);
    this.jobs.length = Math.min(this.jobs.length, maxJobs);
    const onChosen = (letters: readonly DeadLetter[]): void => {
      for (const letter of letters) job.messages.add(messageOf(letter));
    };
    job.ended = this.run(job, () =>
      countFailedAgain(job, (onLetter) =>
        this.actions.redriveMany({ ...selection, dryRun: false }, actor, { onLetter, onChosen }),
      ),
    );
    return state;
  }

  list(): readonly RedriveJob[] {
    return this.jobs.map(({ state }) => state);
  }

  async find(id: string): Promise<RedriveJob> {
    const job = this.jobOf(id);
    if (job.state.status !== 'running' && job.messages.size > 0 && Date.now() - job.countedAt >= milliseconds.betweenCounts) {
      job.countedAt = Date.now();
      // When the letters cannot be read, the job keeps its last count.
      await countFailedAgain(job, (onLetter) => this.actions.read(job.service, {}, onLetter)).catch(() => undefined);
    }
    return job.state;
  }

  /** Waits for the letters that are being sent, at most three seconds. */
  async stop(id: string): Promise<RedriveJob> {
    const job = this.jobOf(id);
    end(job, 'stopped');
    await Promise.race([job.ended, sleep(milliseconds.stop, undefined, { ref: false })]);
    return job.state;
  }

  close(): void {
    for (const job of this.jobs) end(job, 'stopped');
  }

  private async run(job: Job, sendSome: () => ReturnType<DeadLetterActions['redriveMany']>): Promise<void> {
    let isEmpty = false;
    while (!job.stop.signal.aborted) {
      try {
        const { redriven, remaining, unavailable, refused } = await sendSome();
        const error = refused[0]?.detail ?? (unavailable.length > 0 ? `No answer from ${unavailable.join(', ')}.` : null);
        job.state = { ...job.state, sent: job.state.sent + redriven, error };
        if (redriven > 0) isEmpty = false;
        if (error === null && (remaining === 0 || redriven === 0)) {
          // After a restart, RabbitMQ hides letters for a moment: look again if some are missing.
          if (isEmpty || job.state.sent >= job.state.total) return end(job, 'done');
          isEmpty = true;
        }
        if (error !== null || isEmpty) await this.pause(job);
      } catch (error) {
        job.state = { ...job.state, error: error instanceof Error ? error.message : String(error) };
        const isTemporary = error instanceof DomainError && (error.kind === 'unavailable' || error.code === 'dead_letters_busy');
        if (!isTemporary) return end(job, 'failed');
        await this.pause(job);
      }
    }
  }

  private pause({ stop }: Job): Promise<void> {
    return sleep(milliseconds.retry, undefined, { signal: stop.signal }).catch(() => undefined);
  }

  private jobOf(id: string): Job {
    const job = this.jobs.find(({ state }) => state.id === id);
    if (!job)
      throw new DomainError('not-found', 'redrive_not_found', 'There is no redrive job with this id since the process started.');
    return job;
  }
}

/** Counts the letters that the job has sent and that failed again, while `read` visits all dead letters. */
const countFailedAgain = async <Result>(
  job: Job,
  read: (onLetter: (letter: DeadLetter) => void) => Promise<Result>,
): Promise<Result> => {
  const startedAt = new Date(job.state.startedAt);
  let failedAgain = 0;
  const result = await read((letter) => {
    if (letter.failedAt >= startedAt && job.messages.has(messageOf(letter))) failedAgain += 1;
  });
  job.state = { ...job.state, failedAgain };
  return result;
};

/** The same text for a message that fails again. The id of its dead letter is new then. */
const messageOf = ({ eventId, body }: DeadLetter): string => eventId ?? createHash('sha256').update(body).digest('hex');

const end = (job: Job, status: 'done' | 'stopped' | 'failed'): void => {
  if (job.state.status === 'running') job.state = { ...job.state, status, finishedAt: new Date().toISOString() };
  job.stop.abort();
};
