import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import PostalMime, { type Email } from 'postal-mime';
import { SMTPServer } from 'smtp-server';

export interface ReceivedMail extends Email {
  /** The addresses that the server would deliver to, whatever the headers say. */
  readonly recipients: readonly string[];
}

/** A real SMTP server on this machine, which keeps the mails that it receives. */
export class TestSmtpServer {
  readonly mails: ReceivedMail[] = [];
  /** While it is set, the server refuses every recipient with this reply. */
  refusal: { code: number; text: string } | undefined;

  private readonly server = new SMTPServer({
    disabledCommands: ['AUTH', 'STARTTLS'],
    disableReverseLookup: true,
    onRcptTo: (_address, _session, done) =>
      done(this.refusal && Object.assign(new Error(this.refusal.text), { responseCode: this.refusal.code })),
    onData: (stream, { envelope }, done) => {
      const recipients = envelope.rcptTo.map(({ address }) => address);
      this.receive(stream, recipients).then(() => done(), done);
    },
  });

  /** Resolves with the server's URL. */
  async start(): Promise<string> {
    const socket = this.server.listen(0, '127.0.0.1');
    await once(socket, 'listening');
    return `smtp://127.0.0.1:${(socket.address() as AddressInfo).port}`;
  }

  stop(): Promise<void> {
    return new Promise((resolve) => this.server.close(resolve));
  }

  reset(): void {
    this.mails.length = 0;
    this.refusal = undefined;
  }

  private async receive(stream: NodeJS.ReadableStream, recipients: readonly string[]): Promise<void> {
    this.mails.push({ ...(await PostalMime.parse(await buffer(stream))), recipients });
  }
}
