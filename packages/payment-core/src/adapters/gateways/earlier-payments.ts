// A shop without a list of providers stores its payments without a provider, so only its configuration says who took them.
// The database remembers that owner, because a changed configuration would send their refunds to another provider.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { ConfigurationError } from '@ordermill/service-kit/internal';

interface Owner {
  readonly name: string;
  /** Whether it has `ownsEarlierPayments`, rather than being the main provider. */
  readonly isDeclared: boolean;
}

/** Throws ConfigurationError if payments would pass to another provider although nobody has declared it their owner. */
export const rememberOwnerOfEarlierPayments = async (database: Database, { name, isDeclared }: Owner): Promise<void> => {
  // The simulated gateway has no money and never runs in production, so developers can switch to it and back.
  if (name === 'simulated') return;
  const [known] = await database.query<{ readonly provider: string }>({ text: 'select provider from earlier_payments_owner' });
  if (known?.provider === name) return;
  if (known && !isDeclared && (await hasEarlierPayments(database)))
    throw new ConfigurationError([explainChange(known.provider, name)]);
  await database.query({
    text: `insert into earlier_payments_owner (provider) values ($1)
           on conflict (is_only_row) do update set provider = excluded.provider`,
    values: [name],
  });
};

const hasEarlierPayments = async (database: Database): Promise<boolean> => {
  const found = await database.query({
    text: `select from eventing.event_log
           where service = $1 and type in ('payment.attempted', 'payment.checkout-requested') and not data ? 'provider' limit 1`,
    values: [database.service],
  });
  return found.length > 0;
};

const explainChange = (known: string, main: string): string =>
  `The provider ${known} took earlier payments, whose refunds would now go to ${main}, which PAYMENT_GATEWAY names. ` +
  `List ${known} in PaymentProviders with ownsEarlierPayments: true, and with gateway: null if it is gone. ` +
  `If ${main} is the same provider under another name, run "delete from earlier_payments_owner" in the payment service's database.`;
