import { z } from 'zod';
import { text } from '../library/fields.js';
import { withAtMost } from './fields.js';
import { userIdPrefixes } from './shop.js';

export const mostItems = 1_000;

export const noteText = text(2_000).trim();

export const noteInput = noteText.nullish().meta({ description: 'Only admins see it, in the history.' });

/** The header with which a caller makes sure that the order has not changed since they read it. */
export const ifMatch = (action: string) =>
  z.object({
    'If-Match': z
      .string()
      .optional()
      .meta({ description: `${action} only if the order has one of these ETags, quotes included; \`*\` for any.` }),
  });

const required = (max: number): z.ZodString => text(max).trim().min(1, 'must not be empty');

/** Forms send an empty text for a field that was left out. */
const optional = (schema: z.ZodString) => schema.nullish().transform((value) => (value === '' ? null : (value ?? null)));

/** A field that is left out keeps its value, while null or an empty text removes the value. */
const correctable = (schema: z.ZodString) =>
  schema
    .nullable()
    .transform((value) => (value === '' ? null : value))
    .optional();

const email = text(254)
  .trim()
  .refine((value) => /^(?:[^\s@]+@[^\s@]+)?$/.test(value), 'must be an email address, such as ada@example.org');

export const customerInput = z.strictObject({
  id: z
    .string()
    .trim()
    .min(1, 'must not be empty')
    .max(255)
    .refine((id) => !/\p{Cc}/u.test(id), 'must not contain control characters')
    .refine((id) => !id.startsWith(userIdPrefixes.key), `must not begin with "${userIdPrefixes.key}", which is for API keys`)
    .refine((id) => id !== userIdPrefixes.storefront, `must have an id after "${userIdPrefixes.storefront}"`)
    .meta({
      description: 'The id at the OpenID provider. For other customers: `storefront:` and an id that is unique for each person.',
    }),
  email: optional(email),
  name: optional(text(200).trim()),
});

/** ISO 3166-1 alpha-2, and XK, which carriers use for Kosovo. */
const countries: ReadonlySet<string> = new Set(
  `AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BV BW BY BZ CA CC CD
   CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF
   GG GH GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN
   KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ NA
   NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI
   SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI
   VN VU WF WS XK YE YT ZA ZM ZW`.split(/\s+/),
);

export const addressInput = z.strictObject({
  name: required(200),
  line1: required(200),
  line2: optional(text(200).trim()),
  city: required(200),
  region: optional(text(200).trim()),
  postalCode: optional(text(32).trim()),
  country: z
    .string()
    .trim()
    .refine(
      (code) => /^[a-z]{2}$/i.test(code) && countries.has(code.toUpperCase()),
      'must be an ISO 3166-1 alpha-2 code, such as DE or GB',
    )
    .toUpperCase()
    .meta({ description: 'ISO 3166-1 alpha-2, in any letter case.' }),
  company: optional(text(200).trim()).optional(),
  phone: optional(text(50).trim()).optional(),
});

export const customerCorrection = z
  .strictObject({ email: correctable(email), name: correctable(text(200).trim()), billingAddress: addressInput.nullish() })
  .refine(
    (given) => given.email !== undefined || given.name !== undefined || given.billingAddress !== undefined,
    'must have email, name or billingAddress',
  );

export const metadataInput = withAtMost(
  20,
  z
    .record(z.string(), text(500))
    .refine(
      (entries) => Object.keys(entries).every((name) => name !== '' && name.length <= 100),
      'must have names of 1 to 100 characters',
    )
    .meta({ maxProperties: 20, description: 'Your own texts, by name.' }),
);

const isWebUrl = (value: string): boolean => /^https?:\/\/[^\s\p{Cc}]+$/iu.test(value) && z.url().safeParse(value).success;

export const shipmentInput = z.strictObject({
  carrier: optional(text(200).trim()),
  trackingNumber: optional(text(200).trim()),
  trackingUrl: optional(
    text(2_000)
      .trim()
      .refine((value) => value === '' || isWebUrl(value), 'must be a URL that begins with https:// or http://, without spaces'),
  ),
});
