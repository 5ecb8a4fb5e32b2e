import { Database } from '@ordermill/eventing/event-sourcing';
import { Clock, Warnings } from '@ordermill/kernel';
import type { Background, Resolve, ServiceModule, Wiring } from '@ordermill/service-kit';
import { ConfigurationError } from '@ordermill/service-kit/internal';
import { Stripe } from 'stripe';
import { PaymentGateway } from '../../application/ports/payment-gateway.js';
import { PaymentProviders, ProviderDirectory } from '../../application/ports/providers.js';
import { PaymentHttpSettings } from '../../application/ports/settings.js';
import type { ServiceSettings } from '../../settings.js';
import { findCardEntryProblem, findMissingMethod, MissingGateway } from './checks/startup-checks.js';
import { rememberOwnerOfEarlierPayments } from './earlier-payments.js';
import { type KeyMode, modeOfKey, rememberKeyMode, rememberSimulation } from './key-mode.js';
import { ProviderSettings } from './provider-list.js';
import { SimulatedGateway, SimulatedGatewaySettings } from './simulated/gateway.js';
import { simulatedPageRoutes } from './simulated/page-routes.js';
import { stripeClient, StripeGateway } from './stripe/gateway.js';
import { StripePageSettings } from './stripe/methods.js';
import { forgetRefusals, StripeRefusalWatch } from './stripe/refusal-watch.js';
import { StripeSweep } from './stripe/sweep.js';
import { eventHandler, stripeWebhook, StripeWebhookSettings } from './stripe/webhook.js';

type GatewayAdapters = Pick<ReturnType<ServiceModule['adapters']>, 'openRouter' | 'background' | 'prepare'>;

/** What PAYMENT_GATEWAY has chosen. */
abstract class GatewayChoice {
  /** A gateway that an extension binds replaces the simulated one, as any later binding does, so development needs no setting. */
  abstract readonly setting: string;
  /** The class that `wireGateway` has bound. An extension may have replaced it. */
  abstract readonly type: abstract new (...parameters: never[]) => object;
  abstract adapters(get: Resolve): GatewayAdapters;
}

/** Binds the gateway that the settings choose. Like a team's own provider, each has a class, and may have routes and background work. */
export const wireGateway = ({ use, provide, value }: Wiring, settings: ServiceSettings): void => {
  const { gateway, providers, simulation, stripe, stripeMethods, allowedKeyMode } = settings;
  const takesMoreThanCards = stripe && stripeMethods.some((method) => method !== 'card');
  value(ProviderSettings, { ...providers, main: gateway, ...(takesMoreThanCards && { mainLabel: 'Stripe' }) });
  if (stripe) {
    value(Stripe, stripeClient(stripe));
    value(StripeWebhookSettings, { secret: stripe.webhookSecret });
    value(StripePageSettings, { methods: stripeMethods });
    use(StripeRefusalWatch, Stripe, Database, Clock, Warnings);
    provide(PaymentGateway, StripeGateway, Stripe, Clock, StripePageSettings, StripeRefusalWatch);
    value(GatewayChoice, {
      setting: 'stripe',
      type: StripeGateway,
      adapters: (get) => stripeAdapters(get, stripe.secretKey, allowedKeyMode),
    });
  } else if (gateway === 'custom') {
    provide(PaymentGateway, MissingGateway);
    value(GatewayChoice, { setting: gateway, type: MissingGateway, adapters: customAdapters });
  } else {
    value(SimulatedGatewaySettings, simulation);
    provide(PaymentGateway, SimulatedGateway, Database, Clock, SimulatedGatewaySettings);
    value(GatewayChoice, { setting: gateway, type: SimulatedGateway, adapters: (get) => simulatedAdapters(get, allowedKeyMode) });
  }
};

/** The routes and background work of the chosen gateway. Throws ConfigurationError if the bound gateway does not suit the settings. */
export const gatewayAdapters = (get: Resolve): GatewayAdapters => {
  const choice = get(GatewayChoice);
  const isReplaced = !(get(PaymentGateway) instanceof choice.type);
  const problem = findProblem(get, choice.setting, isReplaced);
  if (problem !== undefined) throw new ConfigurationError([problem]);
  const owner = {
    name: get(ProviderDirectory).ownerOf({}),
    isDeclared: get(PaymentProviders).list.some(({ ownsEarlierPayments }) => ownsEarlierPayments),
  };
  const adapters = choice.adapters(get);
  const prepare = async (): Promise<void> => {
    await rememberOwnerOfEarlierPayments(get(Database), owner);
    await adapters.prepare?.();
  };
  return { ...adapters, prepare };
};

const stripeAdapters = (get: Resolve, secretKey: string, allowedKeyMode: KeyMode | undefined): GatewayAdapters => {
  if (secretKey.startsWith('pk_'))
    get(Warnings).warn('STRIPE_SECRET_KEY is a publishable key, so every payment will fail. Set a secret key, sk_… or rk_….');
  const sweep = new StripeSweep(get(Stripe), get(Database), secretKey, eventHandler(get));
  const watch = get(StripeRefusalWatch);
  const background: Background = {
    start: (onError) => {
      watch.start(onError);
      sweep.start(onError);
    },
    drain: () => sweep.drain().then(() => watch.drain()),
  };
  const mode = modeOfKey(secretKey);
  const prepare = async (): Promise<void> => {
    if (mode) await rememberKeyMode(get(Database), mode, allowedKeyMode);
  };
  return { openRouter: stripeWebhook(get), background, prepare };
};

const simulatedAdapters = (get: Resolve, allowedKeyMode: KeyMode | undefined): GatewayAdapters => ({
  openRouter: simulatedPageRoutes(get),
  prepare: () => rememberSimulation(get(Database), allowedKeyMode),
});

const customAdapters = (get: Resolve): GatewayAdapters => ({ background: forgetRefusals(get(Database)) });

const findProblem = (get: Resolve, setting: string, isReplaced: boolean): string | undefined => {
  const gateway = get(PaymentGateway);
  const { cardEntry } = get(PaymentHttpSettings);
  const { main, offered } = get(ProviderSettings);
  const providers = get(ProviderDirectory);
  if (setting === 'custom' && !isReplaced && !providers.hasFurtherProviders)
    return 'PAYMENT_GATEWAY is custom, but no PaymentGateway is bound. Bind yours in the wire() of extendService(paymentModule, …), and run the module that it returns.';
  const offersMain = !(gateway instanceof MissingGateway) && (offered?.includes(main) ?? true);
  if (cardEntry === 'direct' && !offersMain)
    return `CARD_ENTRY must be hosted, because card numbers go to the main provider, ${main}, which customers are not offered.`;
  if (!isReplaced) return undefined;
  if (setting === 'stripe')
    return 'PAYMENT_GATEWAY is stripe, but your own PaymentGateway is bound. Set PAYMENT_GATEWAY=custom, or list your gateway in PaymentProviders to have both.';
  return findMissingMethod('Your PaymentGateway', gateway) ?? findCardEntryProblem(gateway, cardEntry);
};
