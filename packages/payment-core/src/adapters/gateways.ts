import { Database } from '@ordermill/eventing/event-sourcing';
import { Clock } from '@ordermill/kernel';
import {
  type Background,
  ConfigurationError,
  ReplacedBindings,
  type Resolve,
  type ServiceModule,
  type Wiring,
} from '@ordermill/service-kit';
import { Stripe } from 'stripe';
import type { z } from 'zod';
import { PaymentGateway } from '../application/ports.js';
import { PaymentHttpSettings } from './http.js';
import type { paymentSettings } from './settings.js';
import { SimulatedGateway, SimulatedGatewaySettings } from './simulated/gateway.js';
import { simulatedPageRoutes } from './simulated/page-routes.js';
import { stripeClient, StripeGateway } from './stripe/gateway.js';
import { forgetKeyRefusals, StripeKeyWatch } from './stripe/key-watch.js';
import { StripeSweep } from './stripe/sweep.js';
import { eventHandler, stripeWebhook, StripeWebhookSettings } from './stripe/webhook.js';

type GatewayAdapters = Pick<ReturnType<ServiceModule['adapters']>, 'openRouter' | 'background'>;

/** What PAYMENT_GATEWAY has chosen. */
abstract class GatewayChoice {
  /** A gateway that an extension binds replaces the simulated one, as any later binding does, so development needs no setting. */
  abstract readonly setting: string | undefined;
  /** The class that `wireGateway` has bound. An extension may have replaced it. */
  abstract readonly type: abstract new (...parameters: never[]) => object;
  abstract adapters(get: Resolve): GatewayAdapters;
}

/** Binds the gateway that the settings choose. Like a team's own provider, each has a class, and may have routes and background work. */
export const wireGateway = (
  { provide, value }: Wiring,
  { gateway, simulation, stripe }: z.output<typeof paymentSettings>,
): void => {
  if (stripe) {
    value(Stripe, stripeClient(stripe));
    value(StripeWebhookSettings, { secret: stripe.webhookSecret });
    provide(PaymentGateway, StripeGateway, Stripe, Clock);
    value(GatewayChoice, { setting: 'stripe', type: StripeGateway, adapters: (get) => stripeAdapters(get, stripe.secretKey) });
  } else if (gateway === 'custom') {
    provide(PaymentGateway, MissingGateway);
    value(GatewayChoice, { setting: gateway, type: MissingGateway, adapters: customAdapters });
  } else {
    value(SimulatedGatewaySettings, simulation);
    provide(PaymentGateway, SimulatedGateway, Database, Clock, SimulatedGatewaySettings);
    value(GatewayChoice, { setting: gateway, type: SimulatedGateway, adapters: simulatedAdapters });
  }
};

/** The routes and background work of the chosen gateway. Throws ConfigurationError if the bound gateway does not suit the settings. */
export const gatewayAdapters = (get: Resolve): GatewayAdapters => {
  const choice = get(GatewayChoice);
  const gateway = get(PaymentGateway);
  // Before `custom` existed, a program could only swap the gateway by intercepting the calls of `wire`, under any setting.
  const isIntercepted =
    choice.setting !== 'custom' && !(gateway instanceof choice.type) && !get(ReplacedBindings).has(PaymentGateway);
  if (isIntercepted) return choice.setting === 'stripe' ? { openRouter: stripeWebhook(get) } : {};
  const problem = findProblem(gateway, choice, get(PaymentHttpSettings));
  if (problem !== undefined) throw new ConfigurationError([problem]);
  return choice.adapters(get);
};

const stripeAdapters = (get: Resolve, secretKey: string): GatewayAdapters => {
  const sweep = new StripeSweep(get(Stripe), get(Database), secretKey, eventHandler(get));
  const keyWatch = new StripeKeyWatch(get(Stripe), get(Database), get(Clock));
  const background: Background = {
    start: (onError) => {
      keyWatch.start(onError);
      sweep.start(onError);
    },
    drain: () => sweep.drain().then(() => keyWatch.drain()),
  };
  return { openRouter: stripeWebhook(get), background };
};

const simulatedAdapters = (get: Resolve): GatewayAdapters => ({ openRouter: simulatedPageRoutes(get) });

const customAdapters = (get: Resolve): GatewayAdapters => ({ background: forgetKeyRefusals(get(Database)) });

/** Stands in until an extension binds its gateway. */
class MissingGateway extends PaymentGateway {
  override refund(): never {
    throw new TypeError('No PaymentGateway is bound');
  }
}

const findProblem = (
  gateway: PaymentGateway,
  { setting, type }: GatewayChoice,
  { cardEntry }: PaymentHttpSettings,
): string | undefined => {
  const isReplaced = !(gateway instanceof type);
  if (setting === 'custom' && !isReplaced)
    return 'PAYMENT_GATEWAY is custom, but no PaymentGateway is bound. Bind yours in the wire() of extendService(paymentModule, …), and run the module that it returns.';
  if (!isReplaced) return undefined;
  if (setting === 'stripe')
    return 'PAYMENT_GATEWAY is stripe, but your own PaymentGateway is bound. Set PAYMENT_GATEWAY=custom, or remove the binding.';
  return findMissingMethod(gateway, cardEntry);
};

const findMissingMethod = (gateway: PaymentGateway, cardEntry: PaymentHttpSettings['cardEntry']): string | undefined => {
  const missing = (['charge', 'resolve', 'refund', 'supportsAmount'] as const).filter(
    (name) => typeof gateway[name] !== 'function',
  );
  if (missing.length > 0)
    return `Your PaymentGateway lacks ${missing.join(', ')}. Write it as a class that extends PaymentGateway and implements refund().`;
  const chargesCards = gateway.charge !== PaymentGateway.prototype.charge;
  if (chargesCards && gateway.resolve === PaymentGateway.prototype.resolve)
    return 'Your PaymentGateway implements charge() but not resolve(). Implement resolve(), or a charge whose answer is lost would count as declined.';
  if (!chargesCards && !gateway.pages)
    return 'Your PaymentGateway cannot take payments. Implement pages, or charge() and resolve().';
  if (cardEntry === 'direct' && !chargesCards)
    return 'CARD_ENTRY must be hosted, because your PaymentGateway has payment pages but does not implement charge().';
  if (cardEntry === 'hosted' && !gateway.pages) return 'CARD_ENTRY must be direct, because your PaymentGateway has no pages.';
  return undefined;
};
