import { AsyncLocalStorage } from 'node:async_hooks';
import { type Middleware, PermanentError } from '@ordermill/eventing';

export const tenants = new AsyncLocalStorage<string | undefined>();

export const restoreTenant: Middleware<unknown> = ({ events: [event] }, next) => {
  if (event.source === '/schedules') return tenants.run(undefined, next);
  if (typeof event.tenant !== 'string') throw new PermanentError('The event has no tenant');
  return tenants.run(event.tenant, next);
};
