import type { ReplayBody, ReplayResponse } from '@ordermill/contracts';
import type {
  AcceptLossBody,
  ActivityResponse,
  AuditEntry,
  CancelJobBody,
  ConsoleResponse,
  ConsumerReplay,
  ConsumerReplayBody,
  ConsumerResponse,
  CrashTest,
  DeadLetterConditions,
  DeadLetterGroup,
  DeadLetterResponse,
  DeadLetterSummaryResponse,
  DiscardManyResponse,
  ErasureCheck,
  EventPage,
  HeldSubjectResponse,
  JobList,
  JourneyResponse,
  LostEventList,
  Page,
  ProjectionResponse,
  QueueResponse,
  RedriveJob,
  RedriveManyResponse,
  RedriveOneBody,
  RefusedEventResponse,
  RelayResponse,
  RetryResponse,
  SagaCount,
  SagaResponse,
  SagaSummary,
  ScheduleResponse,
  StatusResponse,
  TimerResponse,
  TimerTotals,
} from '@ordermill/contracts/internal';
import { keepPreviousData, queryOptions, useQueryClient } from '@tanstack/react-query';
import { isNotFound, queryOf, postTo, request, useAction, withQuery } from './request.js';

/** What services answered, and the names of those that could not be read. */
export interface Answers<Item> {
  readonly data: readonly Item[];
  readonly unavailable: readonly string[];
}
type AnswersPage<Item> = Answers<Item> & Page<Item>;

type Parameters = Readonly<Record<string, string | undefined>>;
export type LetterFilter = { readonly [Name in keyof DeadLetterConditions]?: string | undefined };

export const opsKey = ['ops'] as const;

const read = <Body>(path: string, parameters: Parameters = {}, refetchInterval = 3_000) =>
  queryOptions({
    ...queryOf<Body>([...opsKey, path, parameters], withQuery(path, parameters)),
    refetchInterval,
    placeholderData: keepPreviousData,
  });

// Each reads all dead letters from the broker.
const deadLettersEvery = 10_000;

export const consoleQuery = queryOptions({
  ...queryOf<ConsoleResponse>([...opsKey, 'console'], '/api/ops'),
  staleTime: Infinity,
});

export const queuesQuery = read<Answers<QueueResponse>>('/api/ops/queues');
export const relaysQuery = read<Answers<RelayResponse>>('/api/ops/relay');
export const statusQuery = read<StatusResponse>('/api/ops/status');
export const consumersQuery = read<Answers<ConsumerResponse>>('/api/ops/consumers');
export const schedulesQuery = read<Answers<ScheduleResponse>>('/api/ops/schedules');
export const mostHeld = 100;
export const heldSubjectsQuery = read<Answers<HeldSubjectResponse>>('/api/ops/held-subjects', { limit: String(mostHeld) });
export const refusedEventsQuery = read<Answers<RefusedEventResponse>>('/api/ops/refused-events', { limit: String(mostHeld) });
export const lostEventsQuery = read<LostEventList>('/api/ops/lost-events', { limit: '100' });
export const timersQuery = (parameters: Parameters) =>
  read<AnswersPage<TimerResponse> & { readonly totals: readonly TimerTotals[] }>('/api/ops/timers', parameters);
export const retriesQuery = (parameters: Parameters) => read<AnswersPage<RetryResponse>>('/api/ops/retries', parameters, 10_000);
export const mostJobs = 100;
/** Each request reads the consumer's whole backlog, so the page asks less often. */
export const jobsQuery = (consumer: string, search: string | undefined) =>
  read<JobList>(`/api/ops/consumers/${encodeURIComponent(consumer)}/jobs`, { search, limit: String(mostJobs) }, 10_000);
export const auditQuery = (parameters: Parameters) => read<AnswersPage<AuditEntry>>('/api/ops/audit', parameters);
export const activityQuery = (minutes: string) => read<Answers<ActivityResponse>>('/api/ops/activity', { minutes }, 5_000);
const journeyPath = (name: string): string => `/api/ops/journeys/${encodeURIComponent(name)}`;
export const journeyQuery = (orderId: string) => read<JourneyResponse>(journeyPath(orderId), {}, deadLettersEvery);

/** Lists show the number of an order, such as `#CBF837C7`, but the API filters by its id. Any other subject stays as it is. */
export const subjectQuery = (name = '') =>
  queryOptions({
    queryKey: ['subject', name],
    queryFn: async ({ signal }) => {
      if (!/^#?[\da-f]{8}$/i.test(name)) return name;
      const journey = await request<JourneyResponse>(journeyPath(name), { signal }).catch(ignoreMissing);
      return journey?.order ? journey.orderId : name;
    },
  });

export const userPath = (userId: string): string => `/api/ops/users/${encodeURIComponent(userId)}`;
export const erasureCheckQuery = (userId: string) =>
  queryOptions({ ...read<ErasureCheck>(`${userPath(userId)}/erasure`, {}, deadLettersEvery), gcTime: 0 });

export const isRebuilding = ({ rebuild }: ProjectionResponse): boolean => rebuild?.finishedAt === null;

export const projectionsQuery = queryOptions({
  ...read<Answers<ProjectionResponse>>('/api/ops/projections'),
  refetchInterval: ({ state }) => (state.data?.data.some(isRebuilding) ? 500 : 3_000),
});

export const letterGroupsQuery = (filter: LetterFilter) =>
  read<Answers<DeadLetterGroup>>('/api/ops/dead-letters/groups', filter, deadLettersEvery);
export const lettersQuery = (filter: LetterFilter, cursor?: string) =>
  read<AnswersPage<DeadLetterSummaryResponse>>('/api/ops/dead-letters', { ...filter, cursor }, deadLettersEvery);
export const letterQuery = (id: string) =>
  queryOptions({
    ...queryOf<DeadLetterResponse>(['dead-letter', id], `/api/ops/dead-letters/${encodeURIComponent(id)}`),
    // A letter never changes, but it may be gone when its page opens again.
    staleTime: Infinity,
    gcTime: 0,
  });

export const redrivesQuery = read<{ readonly data: readonly RedriveJob[] }>('/api/ops/dead-letters/redrives');
/** Counts the letters that have failed again, which the list of jobs does not. */
export const redriveQuery = (id: string) =>
  queryOptions({
    ...read<RedriveJob>(`/api/ops/dead-letters/redrives/${id}`),
    refetchInterval: ({ state }) => (state.data?.status === 'running' ? 500 : 3_000),
  });

export const eventsQuery = (parameters: Parameters) => read<EventPage>('/api/events', parameters);
export const replaysQuery = read<Page<ReplayResponse>>('/api/events/replays', { limit: '5' }, 1_000);
export const consumerReplaysQuery = queryOptions({
  ...read<Answers<ConsumerReplay>>('/api/ops/replays'),
  refetchInterval: ({ state }) => (state.data?.data.some(({ finishedAt }) => finishedAt === null) ? 1_000 : 3_000),
});

type CrashTestState = CrashTest | { readonly status: 'not started' | 'not offered' };

/** The crash test exists in development only. */
export const crashTestQuery = queryOptions({
  queryKey: [...opsKey, 'crash test'],
  queryFn: ({ signal }) =>
    request<CrashTestState>('/api/ops/crash-test', { signal }).catch((error: unknown): CrashTestState => {
      if (!isNotFound(error)) throw error;
      return { status: error.code === 'crash_test_not_found' ? 'not started' : 'not offered' };
    }),
  refetchInterval: ({ state }) => (state.data?.status === 'running' ? 300 : false),
});

/** Sends a change at most once, then reads everything that the pages show again. */
export const useOpsAction = <Input, Answer>(act: (input: Input, key: string) => Promise<Answer>) => {
  const client = useQueryClient();
  return useAction(act, { onSettled: () => void client.invalidateQueries({ queryKey: opsKey }) });
};

const post = <Answer>(path: string, body: object, idempotencyKey: string): Promise<Answer> =>
  request(path, { method: 'POST', body, idempotencyKey });
const remove = <Answer>(path: string): Promise<Answer> => request(path, { method: 'DELETE' });

export const eraseUser = (userId: string) => remove(userPath(userId));

const lettersPath = '/api/ops/dead-letters';
const letterPath = (id: string): string => `${lettersPath}/${encodeURIComponent(id)}`;

export const redriveLetter = (id: string, body: Partial<RedriveOneBody>, key: string) =>
  post(`${letterPath(id)}/redrive`, body, key);
export const discardLetter = (id: string) => remove(letterPath(id));

export const discardRefusedEvent = ({ service, eventId }: RefusedEventResponse): Promise<void> =>
  remove(`/api/ops/refused-events/${service}/${encodeURIComponent(eventId)}`);

type Settlement = AcceptLossBody & { readonly action: 'resend' | 'accept' };

export const settleLoss = async ({ action, ...body }: Settlement, key: string): Promise<void> => {
  const { unavailable } = await post<Pick<LostEventList, 'unavailable'>>(`/api/ops/lost-events/${action}`, body, key);
  if (unavailable.length > 0) throw new Error(`No answer from ${unavailable.join(', ')}. Try again in a moment.`);
};

export const pauseConsumer = ({ consumer, ...body }: { readonly consumer: string; readonly forMs?: number }, key: string) =>
  post(`/api/ops/consumers/${consumer}/pause`, body, key);
export const resumeConsumer = (consumer: string, key: string) => post(`/api/ops/consumers/${consumer}/resume`, {}, key);
export const runSchedule = ({ consumer, name }: ScheduleResponse, key: string) =>
  post('/api/ops/schedules/run', { consumer, name }, key);
const nameTimer = ({ service, consumer = service, key }: TimerResponse) => ({ consumer, key });
export const runTimer = (timer: TimerResponse, key: string) => post('/api/ops/timers/run', nameTimer(timer), key);
export const cancelTimer = (timer: TimerResponse, key: string) => post('/api/ops/timers/cancel', nameTimer(timer), key);
export const cancelJob = postTo<CancelJobBody, void>('/api/ops/jobs/cancel');

/** Chosen one by one, or all that match a filter. */
export type Letters = { readonly ids: readonly string[] } | { readonly filter: LetterFilter };

/** Counts letters, and separately those older than the redrive window. Those that fail later do not belong to the result. */
export const selectLetters = async (letters: Letters) => {
  if ('ids' in letters) return { letters, count: letters.ids.length, tooOld: 0 };
  const page = await request<Page<DeadLetterSummaryResponse>>(withQuery(lettersPath, { ...letters.filter, limit: '1' }));
  const [newest] = page.data;
  if (!newest) return { ...page, letters, count: 0, tooOld: 0 };
  const filter = { ...letters.filter, failedBefore: new Date(Date.parse(newest.failedAt) + 1).toISOString() };
  const counted = await request<RedriveManyResponse>(`${lettersPath}/redrive`, {
    method: 'POST',
    body: { ...filter, dryRun: true },
  });
  return { letters: { filter }, count: counted.matched, tooOld: counted.tooOld, unavailable: counted.unavailable };
};

const ignoreMissing = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
};

/** Resolves with the number of letters that were still there. Another operator, or an earlier attempt, has handled the others. */
const actOnEach = async (ids: readonly string[], act: (id: string) => Promise<unknown>): Promise<number> => {
  let done = 0;
  for (const id of ids) if (await act(id).then(() => true, ignoreMissing)) done += 1;
  return done;
};

/** Resolves with the job for a filter, or else with the number of sent letters. `force`: also those older than the redrive window. */
export const redriveLetters = (letters: Letters, force: boolean, key: string): Promise<RedriveJob | number> => {
  if ('filter' in letters) return post<RedriveJob>(`${lettersPath}/redrives`, { ...letters.filter, force }, key);
  return actOnEach(letters.ids, (id) => redriveLetter(id, { force }, `${key}-${id}`));
};

export const stopRedrive = (id: string) => remove<RedriveJob>(`${lettersPath}/redrives/${id}`);

/** Resolves with the number of discarded letters. A request discards up to 1,000 letters of a filter, so this repeats until none is left. */
export const discardLetters = async (letters: Letters, key: string): Promise<number> => {
  if ('ids' in letters) return actOnEach(letters.ids, discardLetter);
  let done = 0;
  for (;;) {
    const batch = await post<DiscardManyResponse>(`${lettersPath}/discard`, letters.filter, `${key}-${done}`);
    const { discarded, remaining, refused, unavailable } = batch;
    if (unavailable[0]) throw new Error(`No answer from ${unavailable.join(', ')}. Its dead letters were not discarded.`);
    if (refused[0]) throw new Error(`${refused[0].detail} Not discarded yet: ${remaining}.`);
    done += discarded;
    if (discarded === 0 || remaining === 0) return done;
  }
};

const rebuildPath = ({ service, name }: ProjectionResponse): string =>
  withQuery(`/api/ops/projections/${encodeURIComponent(name)}/rebuild`, { service });
export const startRebuild = (projection: ProjectionResponse, key: string) => post(rebuildPath(projection), {}, key);
export const cancelRebuild = (projection: ProjectionResponse) => remove(rebuildPath(projection));

export const startReplay = postTo<Partial<ReplayBody>, ReplayResponse>('/api/events/replays');
export const stopReplay = (id: string) => remove<ReplayResponse>(`/api/events/replays/${id}`);
export const startConsumerReplay = postTo<ConsumerReplayBody, ConsumerReplay>('/api/ops/replays');
export const stopConsumerReplay = (id: string): Promise<ConsumerReplay> => remove(`/api/ops/replays/${id}`);

export const startCrashTest = postTo<object, CrashTest>('/api/ops/crash-test');

const sagaPathOf = (consumer: string): string => `/api/ops/sagas/${encodeURIComponent(consumer)}`;

export const sagaCountsQuery = read<Answers<SagaCount>>('/api/ops/sagas');
export const sagasQuery = (consumer: string, filter: Parameters) => read<Page<SagaSummary>>(sagaPathOf(consumer), filter);
export const sagaQuery = (consumer: string, subject: string) =>
  read<SagaResponse>(`${sagaPathOf(consumer)}/details`, { subject });

export const failSaga = ({ consumer, subject, reason }: Pick<SagaSummary, 'consumer' | 'subject' | 'reason'>, key: string) =>
  post(`${sagaPathOf(consumer)}/fail`, { subject, ...(reason && { reason }) }, key);
