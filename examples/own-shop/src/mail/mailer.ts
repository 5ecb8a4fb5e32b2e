import { createTransport, type NodemailerError, type Transporter } from 'nodemailer';
import type { Message } from './messages.js';

export interface Mail extends Message {
  /** The same in every attempt to send this mail. */
  readonly id: string;
  readonly email: string;
  readonly name: string | null;
}

export abstract class Mailer {
  /** Rejects if the mail should be tried again. */
  abstract send(mail: Mail): Promise<void>;
}

export class SmtpMailer implements Mailer {
  private readonly transport: Transporter;

  constructor(
    url: string,
    private readonly from: string,
  ) {
    // Shorter than the handler's timeout, so that a retry does not begin while this attempt is still waiting.
    this.transport = createTransport({ url, connectionTimeout: 10_000, greetingTimeout: 10_000, socketTimeout: 30_000 });
  }

  async send({ id, email, name, subject, text }: Mail): Promise<void> {
    try {
      await this.transport.sendMail({
        from: this.from,
        // Not one string, in which a comma or an angle bracket of the customer's would add another recipient.
        to: { name: name ?? '', address: email },
        subject,
        text: `${name === null ? 'Hello' : `Hello ${name}`},\n\n${text}\n`,
        // Many mail programs show a repeated Message-ID only once.
        messageId: `<${id}@${this.from.split('@')[1]}>`,
      });
    } catch (error) {
      // Neither a retry nor an operator can correct a customer's typing mistake.
      if (!isBadAddress(error as NodemailerError)) throw error;
      console.warn(`mail: "${subject}" was not sent, because the customer's address is wrong`);
    }
  }
}

const isBadAddress = ({ command, rejected = [], response = '' }: NodemailerError): boolean => {
  // Nodemailer itself rejects a malformed address.
  if (command === 'API') return rejected.length > 0;
  // 501 is a syntax error, and 5.1.1 to 5.1.3 name a bad mailbox or domain. Other refusals may be caused by our own settings.
  return command === 'RCPT TO' && /^(?:501|5\d\d[ -]5\.1\.[1-3])\b/.test(response);
};

/** For development. It prints addresses and voucher codes, which do not belong in the logs of a real shop. */
export class ConsoleMailer implements Mailer {
  async send({ email, subject, text }: Mail): Promise<void> {
    console.log(`mail to ${email}: ${subject}\n${text}\n`);
  }
}
