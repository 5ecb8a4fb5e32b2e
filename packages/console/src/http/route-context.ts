import type Router from '@koa/router';
import type { Operation } from '@ordermill/contracts/library';
import type { Handlers, PrincipalState } from '@ordermill/http-kit';
import type { ServiceDatabase } from '../database/service-database.js';

export type Routes = Router<PrincipalState>;

/** What every group of routes needs. */
export interface RouteContext {
  readonly databases: readonly ServiceDatabase[];
  /** Binds handlers to their operations. In a read-only console, it refuses the requests that would change something. */
  readonly mount: <Operations extends Readonly<Record<string, Operation>>>(
    operations: Operations,
    handlers: Handlers<Operations>,
  ) => Routes;
}
