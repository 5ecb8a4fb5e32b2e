import { DomainError } from '@ordermill/kernel';
import { ConfigurationError } from '@ordermill/service-kit/internal';
import { z } from 'zod';
import type { PaymentGateway } from '../../application/ports/payment-gateway.js';
import type { PaymentProvider, PaymentProviders, ProviderDirectory } from '../../application/ports/providers.js';
import type { AtProvider } from '../../domain/payment.js';
import { CheckedGateway } from './checks/checked-gateway.js';
import { findMissingMethod, MissingGateway } from './checks/startup-checks.js';

export abstract class ProviderSettings {
  /** The value of PAYMENT_GATEWAY. */
  abstract readonly main: string;
  /** What customers see for the main provider, by default "Card". */
  abstract readonly mainLabel?: string;
  /** From PAYMENT_PROVIDERS. By default, all are offered. */
  abstract readonly offered: readonly string[] | undefined;
  /** How long a call of a gateway may take. */
  abstract readonly timeoutMs: number;
}

type BoundProvider = PaymentProvider & { readonly gateway: PaymentGateway };

/** The main provider and those of `PaymentProviders`, each behind a `CheckedGateway`. */
export class ProviderList implements ProviderDirectory {
  readonly main: string;
  readonly offered: ProviderDirectory['offered'];
  readonly hasFurtherProviders: boolean;
  private readonly ownerOfEarlier: string;
  private readonly gateways = new Map<string, PaymentGateway>();

  /** Throws ConfigurationError for a fault in the list or in PAYMENT_PROVIDERS. */
  constructor(mainGateway: PaymentGateway, further: PaymentProviders, { main, mainLabel, offered, timeoutMs }: ProviderSettings) {
    const hasMain = !(mainGateway instanceof MissingGateway);
    const list = checkList(further, hasMain ? main : undefined);
    const mainProvider = { name: main, label: mainLabel ?? 'Card', gateway: hasMain ? mainGateway : null };
    const all = [mainProvider, ...list].filter((provider): provider is BoundProvider => provider.gateway !== null);
    for (const { name, gateway } of all) {
      this.gateways.set(name, new CheckedGateway(gateway, { name: name === main ? 'PaymentGateway' : name, timeoutMs }));
    }
    this.main = main;
    this.offered = chooseOffered(all, offered).map(({ name, label }) => ({ name, label }));
    this.hasFurtherProviders = list.length > 0;
    this.ownerOfEarlier = list.find(({ ownsEarlierPayments }) => ownsEarlierPayments)?.name ?? main;
  }

  findGateway(name: string): PaymentGateway | undefined {
    return this.gateways.get(name);
  }

  getGateway(stored: AtProvider): PaymentGateway {
    const name = this.ownerOf(stored);
    const gateway = this.findGateway(name);
    if (gateway) return gateway;
    const message = `The shop no longer has the payment provider ${name}, which may still take money for this order.`;
    throw new DomainError('unavailable', 'gateway_unavailable', message);
  }

  ownerOf({ provider }: AtProvider): string {
    return provider ?? this.ownerOfEarlier;
  }

  toStored(name: string): AtProvider {
    return this.hasFurtherProviders ? { provider: name } : {};
  }
}

const aName = 'must begin with a lower-case letter, and have at most 40 lower-case letters, digits, - and _';

const entry = z.strictObject(
  {
    name: z.string(aName).regex(/^[a-z][a-z0-9_-]{0,39}$/, aName),
    label: z.string('must be the text that customers see').trim().min(1, 'must not be empty'),
    gateway: z.custom<PaymentGateway | null>((value) => typeof value === 'object', 'must be an instance of your gateway'),
    ownsEarlierPayments: z.boolean('must be true or false').optional(),
  },
  'must be an object with only name, label, gateway and ownsEarlierPayments',
);

const providers = z.object({ list: z.array(entry, 'must be an array') }, 'must be an object with a list');

/** Without a main provider, an entry may have its name, and so take over the payments that were stored under it. */
const checkList = (further: PaymentProviders, main: string | undefined): readonly PaymentProvider[] => {
  const parsed = providers.safeParse(further);
  if (!parsed.success)
    throw new ConfigurationError(
      parsed.error.issues.map(({ path, message }) => `${['PaymentProviders', ...path].join('.')} ${message}.`),
    );
  const { list } = parsed.data;
  const problems: string[] = [];
  const names = new Set<string>();
  for (const { name, gateway } of list) {
    if (name === main)
      problems.push(`PaymentProviders must not list ${name}, because PAYMENT_GATEWAY gives that name to the main provider.`);
    if (names.has(name)) problems.push(`PaymentProviders lists ${name} twice. Give each provider a name of its own.`);
    names.add(name);
    if (gateway === null) continue;
    const subject = `The gateway of the provider ${name}`;
    const problem = gateway.pages
      ? findMissingMethod(subject, gateway)
      : `${subject} has no pages, which every provider beside the main one needs.`;
    if (problem !== undefined) problems.push(problem);
  }
  if (list.filter(({ ownsEarlierPayments }) => ownsEarlierPayments).length > 1)
    problems.push('Only one entry of PaymentProviders may have ownsEarlierPayments.');
  if (problems.length > 0) throw new ConfigurationError(problems);
  return list;
};

/** A main provider without pages takes cards only directly, so nobody can choose it for a checkout. */
const chooseOffered = (all: readonly BoundProvider[], names: readonly string[] | undefined): readonly PaymentProvider[] => {
  const chosen = names?.map((name) => {
    const provider = all.find((each) => each.name === name);
    if (provider) return provider;
    const known = all.map((each) => each.name).join(', ') || 'none';
    throw new ConfigurationError([
      `PAYMENT_PROVIDERS names ${name}, which is not bound. The providers of this shop are: ${known}.`,
    ]);
  });
  return (chosen ?? all).filter(({ gateway }) => gateway.pages);
};
