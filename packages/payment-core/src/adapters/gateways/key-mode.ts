// An order does not say whether a test card or real money has paid it, so the database remembers which kind of key the shop uses.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { ConfigurationError } from '@ordermill/service-kit';

export const keyModes = ['test', 'live'] as const;
export type KeyMode = (typeof keyModes)[number];

/** Stripe's keys begin with their kind and their mode, as in `sk_live_` and `rk_test_`. */
export const modeOfKey = (key: string | undefined): KeyMode | undefined =>
  keyModes.find((mode) => new RegExp(`^[a-z]+_(org_)?${mode}_`).test(key ?? ''));

/** Records the mode of Stripe's key. Throws ConfigurationError if the shop has payments of the other mode, unless `allowed` names this one. */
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

/** A shop that begins with the simulated gateway has test payments too. One that already has payments may be a copy of a live shop. */
export const rememberSimulation = async (database: Database): Promise<void> => {
  await database.query({
    text: `insert into gateway_mode (mode) select 'test' where not exists (select from payments) on conflict do nothing`,
  });
};

const refusals: Readonly<Record<KeyMode, string>> = {
  live:
    'STRIPE_SECRET_KEY is a live key, but this shop has test payments, whose orders could be sent although nobody has paid. Go live with ' +
    'an empty database. If you have cancelled all test orders, start once with ALLOW_STRIPE_MODE=live.',
  test:
    'STRIPE_SECRET_KEY is a test key, but this shop has live payments, and test cards could pay for its orders. Set the live key. If this ' +
    'is a copy of the shop, start it once with ALLOW_STRIPE_MODE=test.',
};
