import { z } from 'zod';
import { textLike } from '../events/fields.js';

export const apiKeyPrefix = 'omk_';

export const apiKeyName = z
  .string()
  .regex(
    /^[A-Za-z\d][\w.-]{0,62}$/,
    'must have 1 to 63 letters, digits, dots, dashes or underscores, and begin with a letter or digit',
  );

/** User ids that no sign-in gives: those of API keys, and of customers that only the storefront knows. */
export const userIdPrefixes = { key: 'key:', storefront: 'storefront:' } as const;

/** The settings that decide what a front end may offer. The first value of each is its default. */
export const shopResponse = z.object({
  orderPlacement: z.enum(['customer', 'storefront']),
  fulfilment: z.enum(['timer', 'manual']),
  cardEntry: z.enum(['direct', 'hosted']),
  warnings: z
    .array(z.object({ setting: textLike('FULFILMENT'), message: textLike('FULFILMENT is not set, so …') }))
    .meta({ description: 'For admins: each of these settings that is unset in production.' }),
  name: textLike('Mill Lane Tea').optional().meta({ description: '`SHOP_NAME`, if it is set.' }),
  address: textLike('1 Mill Lane, Leeds')
    .optional()
    .meta({ description: 'For staff: `SHOP_ADDRESS`, if it is set. It can have several lines.' }),
  links: z
    .array(z.object({ on: z.enum(['order', 'menu']), label: textLike('Invoice'), href: textLike('/api/invoices/{orderId}') }))
    .optional()
    .meta({ description: 'The entries of `PORTAL_LINKS` that the signed-in user may see, if there are any.' }),
});

export type ShopSettings = z.infer<typeof shopResponse>;
