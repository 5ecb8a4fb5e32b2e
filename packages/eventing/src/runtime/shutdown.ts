import { withDeadline } from '../core/background.js';
import type { EventBus } from '../core/ports.js';
import type { Runtime } from './runtime.js';

/** What `start` has opened. */
export interface Running<Kind extends Runtime = Runtime> {
  readonly bus: EventBus;
  readonly runtime: Kind;
  readonly statements: { close(): void };
}

const milliseconds = { cleanUp: 3_000, broker: 2_000, close: 10_000 };

/** Stops a service in stages. Each deadline gives up on one thing: first on handlers, then on an unresponsive database, then on the broker. */
export const shutDown = async (
  { runtime, bus, statements }: Running,
  timeoutMs: number,
  onError: (error: unknown) => void,
): Promise<void> => {
  const finish = async (): Promise<void> => {
    await runtime.drain().catch(onError);
    await bus.close();
    await runtime.relay.drain();
  };
  const finished = finish();
  await withDeadline(finished, timeoutMs, () => {
    const aborted = runtime.abandon();
    if (aborted > 0)
      onError(
        new Error(`stop() timed out after ${timeoutMs} ms. Aborted handlers: ${aborted}. Their events will be delivered again.`),
      );
  });
  await withDeadline(finished, milliseconds.cleanUp, () => undefined);
  statements.close();
  await withDeadline(finished, milliseconds.broker, () => bus.destroy?.());
  await withDeadline(finished, milliseconds.close, () =>
    onError(new Error('stop() could not close the connections to the broker')),
  );
};
