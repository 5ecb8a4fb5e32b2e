import type { OrderResponse } from '@ordermill/contracts';

type Address = NonNullable<OrderResponse['shippingAddress']>;

/** Countries that write `Washington DC 20500`. */
const codeEndsLine: ReadonlySet<string> = new Set(['AU', 'CA', 'IN', 'JP', 'KR', 'NZ', 'PR', 'SG', 'TH', 'TW', 'US']);

/** Countries that write the postal code on a line of its own. Most others write `50667 Köln`. */
const codeHasLine: ReadonlySet<string> = new Set(['GB', 'GG', 'IE', 'IM', 'JE', 'ZA']);

/** Joins the lines of a field with commas. A text input would drop the line breaks, and so turn `Flat 2` and `14 Mill Lane` into `Flat 214`. */
export const oneLine = (text: string | null | undefined): string =>
  (text ?? '')
    .split(/[\n\v\f\r\u0085\u2028\u2029]/)
    .map((line) => line.replaceAll('\t', ' ').trim())
    .filter(Boolean)
    .map((line, index, lines) => (index === lines.length - 1 || /[,;，、،]$/.test(line) ? line : `${line},`))
    .join(' ');

/** The lines of an address, with the postal code where its country expects it. */
export const addressText = (address: Address, locale?: string): string => {
  const { name, company, line1, line2, country } = address;
  const countryName = new Intl.DisplayNames(locale, { type: 'region' }).of(country);
  return [[name], [company], [line1], [line2], ...placeOf(address), [countryName]]
    .map((line) => line.map(oneLine).filter(Boolean).join(' '))
    .filter(Boolean)
    .join('\n');
};

const placeOf = ({ postalCode, city, region, country }: Address): readonly (readonly (string | null)[])[] => {
  if (codeEndsLine.has(country)) return [[city, region, postalCode]];
  return codeHasLine.has(country) ? [[city], [region], [postalCode]] : [[postalCode, city], [region]];
};
