// Names of the first release. tools/releases/c1d40ef/upgrading.md says what replaces those that were removed.
import { principalOf, type PrincipalState } from '@ordermill/http-kit';
import type { Middleware } from 'koa';
import { DomainError } from '@ordermill/kernel';

export {
  /** @deprecated Internal. */
  type AuthSettings,
  /** @deprecated Use `warnAboutStaticTokens`. */
  warnAboutStaticTokens as warnOfStatic,
} from './auth/settings.js';
export {
  /** @deprecated Use `brokerSettings`. */
  brokerSettings as busSettings,
} from './config/settings.js';
export {
  /** @deprecated Use `preventDnsRebinding`. */
  preventDnsRebinding as ownHost,
} from './http/dns-rebinding.js';
export {
  /** @deprecated Use `idempotentId`. */
  idempotentId as repeatableId,
} from '@ordermill/http-kit';
export {
  /** @deprecated Use `parseInput`. */
  parseInput as parseBody,
  /** @deprecated Use `parseRequestBody`. */
  parseRequestBody as requestBody,
} from '@ordermill/http-kit';
export {
  /** @deprecated Internal. */
  type RequestState,
} from '@ordermill/http-kit';
export {
  /** @deprecated Use `rabbitMqBus`. */
  rabbitMqBus as connectBus,
} from './service/bus.js';
export {
  /** @deprecated Internal. */
  changeSchema,
} from './service/database.js';
export {
  /** @deprecated Internal. */
  type ServiceAdapters,
} from './service/module.js';
export {
  /** @deprecated Internal. */
  announce,
  /** @deprecated Internal. */
  type DrainStep,
  /** @deprecated Internal. */
  startingListener,
} from '@ordermill/http-kit';

/** @deprecated Call `requireAnyRole` or `requireAdmin` in the route. */
export const requireRole =
  (role: string): Middleware<PrincipalState> =>
  (ctx, next) => {
    if (!principalOf(ctx).roles.includes(role)) throw new DomainError('forbidden', 'forbidden', `The role "${role}" is needed.`);
    return next();
  };
