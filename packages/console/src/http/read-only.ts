import type Router from '@koa/router';
import { deadLetterOperations, type Operation } from '@ordermill/contracts/library';
import { type Handlers, mount, type OperationRequest, type PrincipalState } from '@ordermill/http-kit';

type Handler = (request: OperationRequest) => Promise<unknown>;

/**
 * Mounts operations of a console, and calls `expectWritable` before every request that can change something. That is every request but a GET
 * or a known dry run, so a read-only console refuses a new route without its handler having to ask.
 */
export const mountGuarded = <Operations extends Readonly<Record<string, Operation>>>(
  operations: Operations,
  handlers: Handlers<Operations>,
  expectWritable: () => void,
): Router<PrincipalState> => {
  const guarded: Record<string, Handler> = {};
  for (const [name, operation] of Object.entries(operations)) {
    const handle = handlers[name] as Handler;
    guarded[name] = (request) => {
      if (!onlyReads(operation, request.body)) expectWritable();
      return handle(request);
    };
  }
  return mount(operations, guarded as Handlers<Operations>);
};

const operationsWithDryRun = new Set<Operation>([
  deadLetterOperations.redriveDeadLetters,
  deadLetterOperations.discardDeadLetters,
]);

const onlyReads = (operation: Operation, body: unknown): boolean => {
  if (operation.method === 'get') return true;
  return operationsWithDryRun.has(operation) && (body as { readonly dryRun?: boolean }).dryRun === true;
};
