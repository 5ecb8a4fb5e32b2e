import { deadLetterOperations } from '@ordermill/contracts/library';
import { pageOf, parseCursor } from '../http/paging.js';
import type { RouteContext, Routes } from '../http/route-context.js';
import type { DeadLetterActions } from './actions.js';
import { causeFieldOf, type DeadLetter } from './dead-letters.js';
import type { RedriveJobs } from './redrive-jobs.js';

export const deadLetterRoutes = ({ mount }: RouteContext, actions: DeadLetterActions, jobs: RedriveJobs): Routes =>
  mount(deadLetterOperations, {
    listDeadLetters: async ({ query }) => {
      const { letters, ...unread } = await actions.list(query, parseCursor(query.cursor));
      return { ...pageOf(letters, query.limit, ({ failedAt, id }) => ({ time: failedAt, key: id })), ...unread };
    },
    groupDeadLetters: ({ query }) => actions.groups(query),
    getDeadLetter: async ({ params }) => letterResponse(await actions.find(params.id)),
    redriveDeadLetter: async ({ params: { id }, body, user }) => {
      await actions.redrive(id, body, user.userId);
      return { id, status: 'redriven' };
    },
    discardDeadLetter: async ({ params, user }) => {
      await actions.discard(params.id, user.userId);
    },
    redriveDeadLetters: ({ body, user }) => actions.redriveMany(body, user.userId),
    discardDeadLetters: ({ body, user }) => actions.discardMany(body, user.userId),
    startRedrive: async ({ body, user, ctx }) => {
      const job = await jobs.start(body, user.userId);
      ctx.set('Location', `/api/ops/dead-letters/redrives/${job.id}`);
      return job;
    },
    listRedrives: async () => ({ data: jobs.list() }),
    getRedrive: ({ params }) => jobs.find(params.id),
    stopRedrive: ({ params }) => jobs.stop(params.id),
  });

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The body as text, or in Base64 if it is not UTF-8; `event` is the parsed body, if it is JSON. */
const letterResponse = ({ source: _source, ...letter }: DeadLetter) => {
  const { body } = letter;
  const text = orUndefined(() => utf8.decode(body));
  return {
    ...letter,
    ...causeFieldOf(letter),
    body: text ?? Buffer.from(body).toString('base64'),
    bodyEncoding: text === undefined ? 'base64' : 'utf8',
    event: (text === undefined ? undefined : orUndefined(() => JSON.parse(text) as unknown)) ?? null,
  };
};

const orUndefined = <Result>(work: () => Result): Result | undefined => {
  try {
    return work();
  } catch {
    return undefined;
  }
};
