import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { connect, createServer as createTcpServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';
import { clusterDirectory, nodeAddress } from '../../src/kubernetes.js';
import { loadStripeSupport, serveOpenId } from '../support/providers.js';

// The servers outside a production shop. They listen on the node's address, with HTTPS because production accepts nothing else.

export const certificateFile = join(clusterDirectory, 'node.crt');
const tls = { cert: readFileSync(certificateFile), key: readFileSync(join(clusterDirectory, 'node.key')) };
const closers: (() => unknown)[] = [];

export const stopThirdParties = async (): Promise<void> => {
  for (const close of closers.splice(0)) await close();
};

const listen = async (server: Server, port: number): Promise<string> => {
  await once(server.listen(port, nodeAddress), 'listening');
  closers.push(() => server.close());
  return `https://${nodeAddress}:${port}`;
};

export const startOpenIdProvider = async (shopUrl: string): Promise<string> => {
  const server = createServer(tls);
  const issuer = await listen(server, 8443);
  serveOpenId(server, issuer, shopUrl);
  return issuer;
};

/** Starts the fake Stripe of the payment tests. It listens on loopback, so a relay passes on the connections of pods. */
export const startFakeStripe = async () => {
  const support = await loadStripeSupport();
  const stripe = await support.FakeStripe.listen(tls);
  closers.push(() => stripe.close());
  const relay = createTcpServer((socket) => {
    // Either side may reset an idle connection, and `pipeline` then closes the other side.
    pipeline(socket, connect(Number(stripe.url.port), stripe.url.hostname), socket, () => undefined);
  });
  const { secretKey, webhookSecret } = support;
  return { url: await listen(relay, 8444), webhooks: stripe.webhooks, secretKey, webhookSecret };
};

/** Starts a mail server without TLS. `recipients` has an entry for each message. */
export const startMailServer = async () => {
  const recipients: string[] = [];
  const server = new SMTPServer({
    disabledCommands: ['AUTH', 'STARTTLS'],
    disableReverseLookup: true,
    onData: (stream, { envelope }, done) => {
      recipients.push(...envelope.rcptTo.map(({ address }) => address));
      text(stream).then(() => done(), done);
    },
  });
  await once(server.listen(2525, nodeAddress), 'listening');
  closers.push(() => server.close());
  return { url: `smtp://${nodeAddress}:2525`, recipients };
};

/** Starts a storefront's receiver of webhooks. `received` has an entry such as `order.sent ORDER_ID` for each event. */
export const startWebhookReceiver = async () => {
  const received = new Set<string>();
  const server = createServer(tls, (request, response) => {
    json(request).then(
      (event) => {
        const { type, subject } = event as { readonly type: string; readonly subject: string };
        received.add(`${type} ${subject}`);
        response.writeHead(204).end();
      },
      () => response.writeHead(400).end(),
    );
  });
  return { url: await listen(server, 8445), received };
};
