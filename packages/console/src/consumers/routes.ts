import {
  consumerOperations,
  consumerReplayOperations,
  controlOperations,
  jobOperations,
  sagaOperations,
} from '@ordermill/contracts/library';
import { databasesOf, listFrom } from '../database/services.js';
import type { RouteContext, Routes } from '../http/route-context.js';
import { type Controls, readSchedules } from './controls.js';
import { discardRefused, readConsumers, readHeldSubjects, readRefusedEvents } from './held-events.js';
import { readReplays, type Replays } from './replays.js';
import { readSagaCounts, type Sagas } from './sagas.js';

export const consumerRoutes = ({ databases, mount }: RouteContext): Routes =>
  mount(consumerOperations, {
    listConsumers: ({ query }) => listFrom(databases, query, readConsumers),
    listHeldSubjects: ({ query }) => listFrom(databases, query, (database) => readHeldSubjects(database, query.limit)),
    listRefusedEvents: ({ query }) => listFrom(databases, query, (database) => readRefusedEvents(database, query.limit)),
    discardRefusedEvent: async ({ params, user }) => {
      for (const database of databasesOf(databases, params.service)) await discardRefused(database, params.eventId, user.userId);
    },
  });

export const controlRoutes = ({ databases, mount }: RouteContext, controls: Controls): Routes => {
  const operations = { ...controlOperations, ...jobOperations };
  return mount(operations, {
    listSchedules: ({ query }) => listFrom(databases, query, readSchedules),
    pauseConsumer: ({ params, body, user }) => controls.pause(params.consumer, body.forMs, user.userId),
    resumeConsumer: ({ params, user }) => controls.resume(params.consumer, user.userId),
    runSchedule: ({ body, user }) => controls.runSchedule(body.consumer, body.name, user.userId),
    runTimer: ({ body, user }) => controls.changeTimer('run-timer', body.consumer, body.key, user.userId),
    cancelTimer: ({ body, user }) => controls.changeTimer('cancel-timer', body.consumer, body.key, user.userId),
    listJobs: ({ params, query }) => controls.listJobs(params.consumer, query),
    cancelJob: ({ body, user }) => controls.cancelJob(body, user.userId),
  });
};

export const replayRoutes = ({ databases, mount }: RouteContext, replays: Replays): Routes =>
  mount(consumerReplayOperations, {
    startConsumerReplay: async ({ body, user, ctx }) => {
      const replay = await replays.start(body, user.userId);
      ctx.set('Location', `/api/ops/replays/${replay.id}`);
      return replay;
    },
    listConsumerReplays: ({ query }) => listFrom(databases, query, readReplays),
    getConsumerReplay: ({ params }) => replays.find(params.id),
    cancelConsumerReplay: ({ params, user }) => replays.cancel(params.id, user.userId),
  });

export const sagaRoutes = ({ databases, mount }: RouteContext, sagas: Sagas): Routes =>
  mount(sagaOperations, {
    countSagas: ({ query }) => listFrom(databases, query, readSagaCounts),
    listSagas: ({ params, query }) => sagas.list(params.consumer, query),
    getSaga: ({ params, query }) => sagas.find(params.consumer, query.subject),
    failSaga: ({ params, body, user }) => sagas.fail(params.consumer, body.subject, body.reason, user.userId),
  });
