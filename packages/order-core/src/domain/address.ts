import type { ShippingAddress } from '@ordermill/contracts';

// Shipping and billing addresses have the same fields.

type OptionalAddress = ShippingAddress | null | undefined;

/** Leaves out `company` and `phone` without a value, because they are optional in events. */
export const givenAddress = (address: ShippingAddress): ShippingAddress => {
  if (address.company !== null && address.phone !== null) return address;
  const { company, phone, ...rest } = address;
  return { ...rest, ...(company && { company }), ...(phone && { phone }) };
};

/** A field that is absent equals one that is null. */
export const isSameAddress = (one: OptionalAddress, other: OptionalAddress): boolean => {
  const fields = Object.keys({ ...one, ...other }) as (keyof ShippingAddress)[];
  return fields.every((field) => (one?.[field] ?? null) === (other?.[field] ?? null));
};
