// An order does not say whether a test card or real money has paid it, so the database remembers which kind of key the shop uses.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { ConfigurationError } from '@ordermill/service-kit/internal';

export const keyModes = ['test', 'live'] as const;
export type KeyMode = (typeof keyModes)[number];

/** Stripe's keys begin with their kind and their mode, as in `sk_live_` and `rk_test_`. */
export const modeOfKey = (key: string | undefined): KeyMode | undefined =>
  keyModes.find((mode) => new RegExp(`^[a-z]+_(org_)?${mode}_`).test(key ?? ''));

/** Records the mode of Stripe's key. Throws ConfigurationError if the shop has payments of the other mode, unless `allowed` equals `mode`. */
export const rememberKeyMode = async (database: Database, mode: KeyMode, allowed: KeyMode | undefined): Promise<void> => {
  const [known] = await database.query<{ readonly mode: KeyMode; readonly hasPayments: boolean }>({
    text: 'select mode, exists (select from payments) as "hasPayments" from gateway_mode',
  });
  if (known?.mode === mode) return;
  if (known?.hasPayments && allowed !== mode) throw new ConfigurationError([refusals[mode]]);
  await database.query({
    text: 'insert into gateway_mode (mode) values ($1) on conflict (is_only_row) do update set mode = excluded.mode',
    values: [mode],
  });
};

/** The simulated gateway counts as a test key. A shop that has payments but no record yet may be live, so it gets no record here. */
export const rememberSimulation = async (database: Database, allowed: KeyMode | undefined): Promise<void> => {
  const [shop] = await database.query<{ readonly isUnknown: boolean }>({
    text: 'select exists (select from payments) and not exists (select from gateway_mode) as "isUnknown"',
  });
  if (!shop?.isUnknown) await rememberKeyMode(database, 'test', allowed);
};

const refusals: Readonly<Record<KeyMode, string>> = {
  live:
    'STRIPE_SECRET_KEY is a live key, but this shop has test payments, whose orders could be sent although nobody has paid. Go live with ' +
    'an empty database. If you have cancelled all test orders, start once with ALLOW_STRIPE_MODE=live.',
  test:
    'This shop has live payments, but with a test key or the simulated gateway, test cards could pay for its orders. Set ' +
    'PAYMENT_GATEWAY=stripe and the live STRIPE_SECRET_KEY. If this is a copy of the shop, start it once with ALLOW_STRIPE_MODE=test.',
};
