import { lostEventOperations } from '@ordermill/contracts/library';
import type { RouteContext, Routes } from '../http/route-context.js';
import { acceptLoss, resendLostEvents } from './actions.js';
import { listLostEvents } from './findings.js';
import type { LossChecker } from './loss-checker.js';

export const lostEventRoutes = ({ mount }: RouteContext, checker: LossChecker): Routes =>
  mount(lostEventOperations, {
    listLostEvents: ({ query }) => listLostEvents(checker, query),
    resendLostEvents: ({ body, user }) => resendLostEvents(checker, body, user.userId),
    acceptLoss: ({ body, user }) => acceptLoss(checker, body, user.userId),
  });
