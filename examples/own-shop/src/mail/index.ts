import { defineTypeOrmService, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { z } from 'zod';
import { keepAddresses, mailEvents, sendMails, storedAddresses } from './handlers.js';
import { ConsoleMailer, Mailer, SmtpMailer } from './mailer.js';
import {
  AddCancellations1770000000001,
  AddVersions1770000000002,
  CreateRecipients1770000000000,
  RecipientEntity,
} from './recipients.js';

const settings = z
  .object({
    NODE_ENV: z.string().optional(),
    SMTP_URL: z.url({ protocol: /^smtps?$/, error: 'must be a URL such as smtps://user:password@smtp.example.org' }).optional(),
    MAIL_FROM: z.email('must be an email address, such as shop@example.org').optional(),
  })
  .refine(({ NODE_ENV, SMTP_URL }) => NODE_ENV !== 'production' || SMTP_URL !== undefined, {
    path: ['SMTP_URL'],
    message: 'must be set while NODE_ENV is production, or customers would get no mail',
  })
  .refine(({ NODE_ENV, MAIL_FROM }) => NODE_ENV !== 'production' || MAIL_FROM !== undefined, {
    path: ['MAIL_FROM'],
    message: "must be the shop's email address while NODE_ENV is production",
  });

/** Tells customers about their shipments and vouchers. */
export const mail = defineTypeOrmService({
  name: 'mail',
  entities: [RecipientEntity],
  migrations: [CreateRecipients1770000000000, AddCancellations1770000000001, AddVersions1770000000002],
  settings,
  events: mailEvents,

  wire: ({ value }, { SMTP_URL, MAIL_FROM = 'shop@example.org' }) =>
    value(Mailer, SMTP_URL === undefined ? new ConsoleMailer() : new SmtpMailer(SMTP_URL, MAIL_FROM)),

  adapters: (get, eventing) => {
    keepAddresses(eventing);
    const unitOfWork = get(TypeOrmUnitOfWork);
    sendMails(eventing, unitOfWork, get(Mailer));
    return { personalData: storedAddresses(unitOfWork) };
  },
});
