// Prisma has no public way to tell in which transaction an operation runs. This file is the only one that uses its private members. They were
// checked against Prisma 7, and each function does nothing with a client that lacks them.

/** How Prisma names the transaction of a request. An interactive one has the kind `itx`. */
export interface PrismaTransaction {
  readonly kind: string;
  readonly id: unknown;
}

/** An operation on its way to the database, after all extensions have changed it. */
export interface PrismaRequest {
  readonly action: string;
  readonly modelName?: string;
  readonly transaction?: PrismaTransaction;
}

interface Internals {
  readonly _createPrismaPromise?: (begin: (transaction?: PrismaTransaction) => Promise<void>) => PromiseLike<void>;
  readonly _extensions?: { readonly isEmpty?: () => boolean };
  readonly _requestHandler?: { request?: (request: PrismaRequest) => unknown };
}

/** The transaction in which the operations of `tx` are meant to run. */
export const transactionOf = (tx: object): PrismaTransaction | undefined => {
  let found: PrismaTransaction | undefined;
  const { _createPrismaPromise: create } = tx as Internals;
  // `then` calls the function at once.
  void create?.((transaction) => Promise.resolve(void (found = transaction))).then();
  return found;
};

/** Begins an operation in this transaction, whichever client has made it. Prisma does the same with the elements of a list. */
export const beginIn = (transaction: PrismaTransaction | undefined, operation: PromiseLike<unknown>): PromiseLike<unknown> => {
  const joining = operation as { requestTransaction?: (transaction: PrismaTransaction) => PromiseLike<unknown> };
  return (transaction && joining.requestTransaction?.(transaction)) ?? operation;
};

const observed = new WeakSet<object>();

/** Shows `observe` the requests of a client with extensions, and of all clients that share its connections. A second call does nothing. */
export const observeRequests = (client: object, observe: (request: PrismaRequest) => void): void => {
  const { _extensions: extensions, _requestHandler: handler } = client as Internals;
  if (!handler?.request || observed.has(handler) || extensions?.isEmpty?.()) return;
  observed.add(handler);
  const send = handler.request.bind(handler);
  handler.request = (request) => {
    observe(request);
    return send(request);
  };
};
