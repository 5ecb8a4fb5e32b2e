// Before `extendService` existed, programs called `paymentModule.wire` themselves, with their own settings or their own `Wiring`.
import { ReplacedBindings, type Resolve } from '@ordermill/service-kit';
import { PaymentGateway } from '../../application/ports/payment-gateway.js';
import type { PaymentHttpSettings } from '../../application/ports/settings.js';
import type { ProviderSettings } from '../gateways/provider-list.js';
import { stripeWebhook } from '../gateways/stripe/webhook.js';

/** The groups of settings that such a program may leave out. */
export interface OptionalSettings {
  readonly http?: PaymentHttpSettings;
  readonly gateway?: 'simulated' | 'stripe' | 'custom' | undefined;
  readonly stripeMethods?: readonly string[];
  readonly providers?: Omit<ProviderSettings, 'main'>;
}

export const completeSettings = <Settings extends OptionalSettings & { readonly stripe: unknown }>(settings: Settings) => {
  const gateway: string = settings.stripe ? 'stripe' : (settings.gateway ?? 'simulated');
  const http: PaymentHttpSettings = settings.http ?? { cardEntry: 'direct', publicUrl: undefined, trustsHost: !settings.stripe };
  return { ...settings, gateway, http, providers: settings.providers ?? { offered: undefined, timeoutMs: undefined } };
};

/** Undefined unless a program has swapped the gateway by intercepting `wire`. That worked under any setting, so nothing is checked. */
export const adaptersOfInterceptedGateway = (get: Resolve, setting: string, isReplaced: boolean) => {
  const isIntercepted = isReplaced && setting !== 'custom' && !get(ReplacedBindings).has(PaymentGateway);
  if (!isIntercepted) return undefined;
  return setting === 'stripe' ? { openRouter: stripeWebhook(get) } : {};
};
