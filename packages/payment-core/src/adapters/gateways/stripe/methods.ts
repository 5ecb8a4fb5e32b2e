import { z } from 'zod';

// The values of `allowed_payment_method_types` in our version of Stripe's API, without `customer_balance`, which needs a customer
// at Stripe. They are checked at the start, because a misspelt name would otherwise show only when customers try to pay.
const knownMethods = `acss_debit affirm afterpay_clearpay alipay alma amazon_pay au_becs_debit bacs_debit bancontact billie bizum
  blik boleto card cashapp crypto eps fpx giropay grabpay ideal kakao_pay klarna konbini kr_card link mb_way mobilepay multibanco
  naver_pay nz_bank_account oxxo p24 pay_by_bank payco paynow paypal paypay payto pix promptpay revolut_pay samsung_pay satispay
  scalapay sepa_debit sequra sofort sunbit swish twint upi us_bank_account wechat_pay zip`.split(/\s+/);

/** The setting STRIPE_PAYMENT_METHODS. */
export const stripeMethodsSetting = z.string().transform((list, context): readonly string[] => {
  const methods = list.split(',').map((method) => method.trim().toLowerCase());
  const unknown = methods.find((method) => !knownMethods.includes(method));
  if (unknown === undefined) return [...new Set(methods)];
  context.addIssue({ code: 'custom', message: `names "${unknown}", which is not one of ${knownMethods.join(', ')}` });
  return z.NEVER;
});

export abstract class StripePageSettings {
  /** The payment methods that a page may offer, by default only cards. */
  abstract readonly methods?: readonly string[] | undefined;
}
