// Programs written for earlier releases get, subclass and replace the released classes, which are those that the package exports. This file
// binds them in place of the plain classes that the module lists. The subclasses and wrappers only supply what such a program leaves out, so
// they change nothing for a shop that replaces nothing.
import { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { ReplacedBindings, type Resolve, type ServiceModule, type Token, type Wiring } from '@ordermill/service-kit';
import { CancelOrder as PlainCancelOrder } from '../../application/cancel-order.js';
import { FulfilOrder as PlainFulfilOrder } from '../../application/fulfil-order.js';
import { CancelOrder, FulfilOrder, ManageOrder, PlaceOrder } from '../../application/legacy/use-cases.js';
import { ManageOrder as PlainManageOrder } from '../../application/manage-order.js';
import { PlaceOrder as PlainPlaceOrder } from '../../application/place-order.js';
import { PaymentSummaries, Timeline, TimelineRecorder } from '../../application/ports/history.js';
import type { OrderChanges } from '../../application/ports/order-changes.js';
import { OrderRepository } from '../../application/ports/repositories.js';
import { Approvers, ShopRules } from '../../domain/rules.js';
import { LiveUpdates as PlainLiveUpdates } from '../http/live/live-updates.js';
import { GuardedOrderPolicy } from '../policy/guarded-order-policy.js';
import { ForwardedTimeline, LiveUpdates, WithSafeguards } from './released-adapters.js';
import { checkSafeguards } from './safeguards.js';

export const withReleasedClasses = <Settings>(module: ServiceModule<Settings>): ServiceModule<Settings> => ({
  ...module,
  wire: (wiring, settings) => {
    module.wire({ use: useReleased(wiring), provide: provideWrapped(wiring), value: wiring.value }, settings);
  },
  adapters: (get) => {
    checkSafeguards(get);
    return module.adapters(getReleased(get));
  },
});

const releasedSubclasses = new Map<Token<unknown>, Token<unknown>>([
  [PlainPlaceOrder, PlaceOrder],
  [PlainCancelOrder, CancelOrder],
  [PlainManageOrder, ManageOrder],
  [PlainFulfilOrder, FulfilOrder],
  [PlainLiveUpdates, LiveUpdates],
]);

const toReleased = <Class extends Token<unknown>>(type: Class): Class => (releasedSubclasses.get(type) ?? type) as Class;

/** Wherever the module names a plain class, its released subclass is bound or injected. */
const useReleased =
  ({ use }: Wiring): Wiring['use'] =>
  (type, ...tokens) => {
    const releasedTokens = tokens.map(toReleased) as typeof tokens;
    // The released constructor of `LiveUpdates` begins with a parameter that the plain one lacks.
    if ((type as Token<unknown>) === PlainLiveUpdates)
      use(LiveUpdates, PostgresUnitOfWork, releasedTokens[0] as Token<OrderChanges>);
    else use(toReleased(type), ...releasedTokens);
  };

/** Three ports are bound to a wrapper. The adapter that the module names is bound under its own class, and injected into that wrapper. */
const provideWrapped =
  ({ use, provide }: Wiring): Wiring['provide'] =>
  (port, adapter, ...tokens) => {
    // The compiler has checked the module's line already, but does not learn from a `case` which port it is for.
    const innerAdapter = adapter as unknown as new (...parameters: unknown[]) => OrderRepository & Timeline & TimelineRecorder;
    switch (port as Token<unknown>) {
      // A team may construct a use case on `get(OrderRepository)` without binding anything, so every shop needs the safeguards.
      case OrderRepository:
        use(innerAdapter, ...tokens);
        provide(OrderRepository, WithSafeguards, innerAdapter, ShopRules, Approvers, PaymentSummaries, GuardedOrderPolicy);
        break;
      case Timeline:
        use(innerAdapter, ...tokens);
        provide(Timeline, ForwardedTimeline, innerAdapter);
        break;
      // The module names the same adapter for `Timeline`, so the case above binds it, and it needs no second `use`.
      case TimelineRecorder:
        provide(TimelineRecorder, ForwardedTimeline, innerAdapter);
        break;
      default:
        provide(port, adapter, ...(tokens.map(toReleased) as typeof tokens));
    }
  };

/** The routes ask for the plain classes, but a team replaces the released ones. */
const getReleased = (get: Resolve): Resolve => {
  const replaced: ReplacedBindings = { has: (token) => get(ReplacedBindings).has(toReleased(token)) };
  return <Instance>(token: Token<Instance>): Instance =>
    (token as Token<unknown>) === ReplacedBindings ? (replaced as Instance) : get(toReleased(token));
};
