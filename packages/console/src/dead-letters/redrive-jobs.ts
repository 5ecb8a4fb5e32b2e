import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  maxLettersAtOnce,
  type RedriveJob,
  type RedriveJobBody,
  type RedriveManyBody,
  type RedriveManyResponse,
} from '@ordermill/contracts/library';
import { DomainError, isError } from '@ordermill/kernel';
import type { DeadLetterActions } from './actions.js';
import type { DeadLetter } from './dead-letters.js';

type Selection = Omit<RedriveManyBody, 'dryRun'>;

const maxJobs = 20;
const recountIntervalMs = 2_000;
const retryDelayMs = 1_000;
const stopTimeoutMs = 3_000;

/** Jobs that redrive any number of dead letters. They are kept in memory, so when the process ends, unsent letters stay dead. */
export class RedriveJobs {
  private jobs: readonly Job[] = [];

  constructor(private readonly actions: DeadLetterActions) {}

  /** Sends all letters that match now. By default later failures are left out, or a job could resend one message forever. */
  async start(body: RedriveJobBody, actor: string): Promise<RedriveJob> {
    const startedAt = new Date().toISOString();
    const selection = { ...body, failedBefore: body.failedBefore ?? startedAt, limit: maxLettersAtOnce };
    const { matched: total, tooOld } = await this.actions.redriveMany({ ...selection, dryRun: true }, actor);
    const job = new Job(this.actions, selection, {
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
    });
    // A running job is never forgotten, because nobody could follow or stop it then.
    this.jobs = [job, ...this.jobs].filter(({ state }, index) => index < maxJobs || state.status === 'running');
    job.start();
    return job.state;
  }

  list(): readonly RedriveJob[] {
    return this.jobs.map(({ state }) => state);
  }

  async find(id: string): Promise<RedriveJob> {
    const job = this.getJob(id);
    // When the letters cannot be read, the job keeps its last count.
    if (job.needsRecount()) await job.recountFailedAgain().catch(() => undefined);
    return job.state;
  }

  /** Waits up to three seconds for the batch in flight, so that the answer counts its letters. */
  async stop(id: string): Promise<RedriveJob> {
    const job = this.getJob(id);
    job.end('stopped');
    await Promise.race([job.sending, sleep(stopTimeoutMs, undefined, { ref: false })]);
    return job.state;
  }

  close(): void {
    for (const job of this.jobs) job.end('stopped');
  }

  private getJob(id: string): Job {
    const job = this.jobs.find(({ state }) => state.id === id);
    if (!job)
      throw new DomainError('not-found', 'redrive_not_found', 'There is no redrive job with this id since the process started.');
    return job;
  }
}

/** Sends the selected letters batch by batch, and counts the messages that come back as new dead letters. */
class Job {
  /** Resolves when no more letters are sent. */
  sending = Promise.resolve();
  private readonly ending = new AbortController();
  private readonly sentMessages = new Set<string>();
  /** A message stays in this set when its new dead letter is discarded or redriven. */
  private readonly failedMessages = new Set<string>();
  private recountedAt = 0;

  constructor(
    private readonly actions: DeadLetterActions,
    private readonly selection: Selection,
    public state: RedriveJob,
  ) {}

  start(): void {
    this.sending = this.sendAll();
  }

  /** The first call decides the status, so a stopped job stays stopped however its last batch ends. */
  end(status: 'done' | 'stopped' | 'failed'): void {
    if (this.state.status === 'running') this.state = { ...this.state, status, finishedAt: new Date().toISOString() };
    this.ending.abort();
  }

  /** A running job counts with each batch, but its messages can still fail after it has ended. */
  needsRecount(): boolean {
    return this.state.status !== 'running' && this.sentMessages.size > 0 && Date.now() - this.recountedAt >= recountIntervalMs;
  }

  async recountFailedAgain(): Promise<void> {
    this.recountedAt = Date.now();
    await this.actions.read(this.selection.service, {}, (letter) => this.countIfFailedAgain(letter));
  }

  private async sendAll(): Promise<void> {
    const { signal } = this.ending;
    let sentAtLastRecheck: number | undefined;
    while (!signal.aborted) {
      let step: NextStep;
      try {
        const batch = await this.sendBatch();
        step = chooseNextStep(batch, this.state, sentAtLastRecheck);
      } catch (error) {
        this.state = { ...this.state, error: isError(error) ? error.message : String(error) };
        step = isTemporary(error) ? 'retry' : 'failed';
      }
      if (step === 'done' || step === 'failed') return this.end(step);
      if (step === 'recheck') sentAtLastRecheck = this.state.sent;
      if (step === 'recheck' || step === 'retry') await sleep(retryDelayMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Choosing a batch reads all dead letters anyway, so the same pass counts those that failed again. */
  private async sendBatch(): Promise<RedriveManyResponse> {
    const batch = await this.actions.redriveMany({ ...this.selection, dryRun: false }, this.state.actor, {
      onLetter: (letter) => this.countIfFailedAgain(letter),
      onChosen: (letters) => {
        for (const letter of letters) this.sentMessages.add(identifyMessage(letter));
      },
    });
    this.state = { ...this.state, sent: this.state.sent + batch.redriven, error: describeProblem(batch) };
    return batch;
  }

  private countIfFailedAgain(letter: DeadLetter): void {
    if (letter.failedAt < new Date(this.state.startedAt) || !this.sentMessages.has(identifyMessage(letter))) return;
    this.failedMessages.add(`${letter.service} ${identifyMessage(letter)}`);
    this.state = { ...this.state, failedAgain: this.failedMessages.size };
  }
}

type NextStep = 'next-batch' | 'retry' | 'recheck' | 'done' | 'failed';

const chooseNextStep = (batch: RedriveManyResponse, job: RedriveJob, sentAtLastRecheck: number | undefined): NextStep => {
  if (job.error !== null) return 'retry';
  if (batch.redriven > 0 && batch.remaining > 0) return 'next-batch';
  if (job.sent >= job.total) return 'done';
  // Some letters are missing. RabbitMQ hides letters for a moment after a restart, so only give up when a recheck finds none.
  return job.sent === sentAtLastRecheck ? 'done' : 'recheck';
};

const describeProblem = ({ refused, unavailable }: RedriveManyResponse): string | null => {
  if (refused[0]) return refused[0].detail;
  return unavailable.length > 0 ? `No answer from ${unavailable.join(', ')}.` : null;
};

const isTemporary = (error: unknown): boolean =>
  error instanceof DomainError && (error.kind === 'unavailable' || error.code === 'dead_letters_busy');

/** A message that fails again gets a dead letter with a new id, so it is recognized by its event id or its content. */
const identifyMessage = ({ eventId, body }: DeadLetter): string => eventId ?? createHash('sha256').update(body).digest('hex');
