import type { EventType } from '@ordermill/contracts';
import { defineOperation, servicePaths } from '@ordermill/contracts/internal';
import type { CloudEvent } from '@ordermill/eventing/event-sourcing';
import { extendService, mount, type ServiceModule } from '@ordermill/service-kit';
import { z } from 'zod';

const maxRememberedOrders = 1_000;

const handlerState = z.object({
  type: z.string(),
  isBroken: z.boolean(),
  /** By the id of the order, since the start of the process. */
  failedAttempts: z.record(z.string(), z.int()),
});

type HandlerState = z.infer<typeof handlerState>;

/**
 * A service's handler of one type of events, which an admin can break and repair. A broken handler really throws, so its events take the same
 * way through retries and dead letters as after any other error. Only the demo loads this extension, so no other shop has its routes.
 */
export class BreakableHandler {
  private isBroken = false;
  /** These orders fail although the handler works for the others. The samples need that. */
  readonly failingOrders = new Set<string>();
  private readonly failedAttempts = new Map<string, number>();

  /** Run it in place of the given module. */
  readonly module: ServiceModule;

  constructor(
    module: ServiceModule,
    private readonly type: EventType,
  ) {
    this.module = extendService(module, {
      adapters: (_get, base) => ({
        handlers: {
          [type]: async (event: CloudEvent): Promise<void> => {
            this.throwIfBroken(event.subject);
            await base.handlers[type]?.(event);
          },
        },
        router: this.mountAt(`${servicePaths[module.name]}/demo/handler`),
      }),
    });
  }

  private throwIfBroken(orderId: string): void {
    if (!this.isBroken && !this.failingOrders.has(orderId)) return;
    this.failedAttempts.set(orderId, (this.failedAttempts.get(orderId) ?? 0) + 1);
    const [oldest = ''] = this.failedAttempts.keys();
    if (this.failedAttempts.size > maxRememberedOrders) this.failedAttempts.delete(oldest);
    throw new Error(`The demo broke the handler of ${this.type} on purpose`);
  }

  private mountAt(path: `/${string}`): ReturnType<typeof mount> {
    const responses = { 200: { description: 'The state of the handler.', body: handlerState } };
    const common = { path, tag: 'Operations', access: 'admin', responses, examples: {} } as const;
    const operations = {
      read: defineOperation({ ...common, method: 'get', summary: 'Get the state of the handler' }),
      change: defineOperation({
        ...common,
        method: 'post',
        summary: 'Break or repair the handler',
        body: z.strictObject({ isBroken: z.boolean() }),
      }),
    };
    return mount(operations, {
      read: () => Promise.resolve(this.state),
      change: ({ body }) => {
        this.isBroken = body.isBroken;
        return Promise.resolve(this.state);
      },
    });
  }

  private get state(): HandlerState {
    return { type: this.type, isBroken: this.isBroken, failedAttempts: Object.fromEntries(this.failedAttempts) };
  }
}
