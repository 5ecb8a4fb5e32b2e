import { type ConsoleOptions, OperationsConsole, RabbitMqBroker } from '@ordermill/console';
import { anyApplication, type Extend, mountGuarded, type ServiceDatabase, type Sources } from '@ordermill/console/internal';
import { crashTestOperations, userOperations } from '@ordermill/contracts/internal';
import type { CrashTest, SystemProblem } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import { type AppMiddleware, mount } from '@ordermill/service-kit';
import { measureFailingEvents, measureLosses } from './event-metrics.js';
import { measurePayments } from './payment-problems.js';
import { shopApplication, shopNamespace } from './shop.js';
import { checkErasure, eraseUser } from './user-data.js';
import { exportUser } from './user-export.js';

export interface OperationsOptions extends ConsoleOptions {
  /** Warnings about the settings of the shop, for the overview. */
  readonly warnings?: readonly string[];
  /** Database roles that may use the shop's tables. Any other such role is a problem. */
  readonly allowedRoles?: readonly string[];
  /** The demonstration of a crash, in development only. */
  readonly crashTest?: { start(): CrashTest; last(): CrashTest | undefined };
}

/** The console with the additions for the shop. Outside the namespace `ordermill`, no service is taken for one of the shop. */
export class Operations extends OperationsConsole {
  constructor(options: OperationsOptions) {
    super(options, shopExtension(options));
  }
}

const shopExtension =
  ({ databases: urls, warnings = [], allowedRoles = [], crashTest }: OperationsOptions): Extend =>
  ({ sources, namespace, expectWritable }) => {
    const isShop = namespace === shopNamespace;
    const closing = new AbortController();
    const { databases, broker } = sources;
    const checkBroker = async (orders: ServiceDatabase): Promise<readonly SystemProblem[]> => {
      if (!(broker instanceof RabbitMqBroker)) return [];
      const refusal = await broker.checkPublishing(closing.signal);
      return refusal ? [{ service: orders.service, severity: 'error', ...refusal }] : [];
    };
    measureFailingEvents(databases, closing.signal);
    const stopMeasuring = measurePayments(isShop ? databases : []);
    return {
      application: isShop ? shopApplication(databases, { warnings, allowedRoles }, checkBroker) : anyApplication,
      routes: [
        ...(isShop ? [userRoutes(sources, urls['order'], expectWritable)] : []),
        ...(crashTest ? [crashTestRoutes(crashTest)] : []),
      ],
      onLossChecker: (checker) => measureLosses(checker, closing.signal),
      close: () => {
        closing.abort();
        stopMeasuring();
      },
    };
  };

const userRoutes = (sources: Sources, orderUrl: string | undefined, expectWritable: () => void): AppMiddleware =>
  mountGuarded(
    userOperations,
    {
      exportUser: async ({ params, ctx }) => {
        ctx.body = await exportUser(params.userId, sources.databases);
        ctx.type = 'json';
        ctx.res.setMaxListeners(0); // Koa's pipeline adds several listeners, besides the ones for logs and metrics
      },
      checkErasure: ({ params }) => checkErasure(params.userId, sources, orderUrl),
      eraseUser: ({ params, user }) => eraseUser(params.userId, user.userId, sources, orderUrl),
    },
    expectWritable,
  ).routes();

/** A read-only console allows these routes, because the crash test changes only its own copy of the system. */
const crashTestRoutes = (crashTest: NonNullable<OperationsOptions['crashTest']>): AppMiddleware =>
  mount(crashTestOperations, {
    startCrashTest: () => Promise.resolve(crashTest.start()),
    getCrashTest: () => {
      const last = crashTest.last();
      if (!last) throw new DomainError('not-found', 'crash_test_not_found', 'No crash test was started.');
      return Promise.resolve(last);
    },
  }).routes();
