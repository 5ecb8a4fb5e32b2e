import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { CloudEvent } from '@ordermill/eventing';
import { freePort, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { Webhook } from 'standardwebhooks';
import { atEnd } from '../support/clean-up.js';

type Answer = number | 'hang';

export interface Received {
  readonly event: CloudEvent;
  readonly id: string | undefined;
  readonly path: string | undefined;
  readonly answer: Answer;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Receives webhooks until the suite ends. A wrong signature fails the running test. */
export const startStorefront = async () => {
  const [port, secret] = [await freePort(), `whsec_${randomBytes(32).toString('base64')}`];
  const received: Received[] = [];
  let answerOf = (_event: CloudEvent): Answer => 204;

  const receive = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const headers = request.headers as Record<string, string>;
    // Tests kill the sender at any moment.
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const event = new Webhook(secret).verify(body, headers) as CloudEvent;
    const answer = answerOf(event);
    received.push({ event, id: headers['webhook-id'], path: request.url, answer, headers, body });
    if (answer !== 'hang') response.writeHead(answer, { Location: '/moved' }).end();
  };
  const server = createServer((request, response) => void receive(request, response)).listen(port, '127.0.0.1');
  await once(server, 'listening');
  atEnd(async () => {
    server.close().closeAllConnections();
    await once(server, 'close');
  });

  const about = (subject: string): readonly Received[] => received.filter(({ event }) => event.subject === subject);
  return {
    env: { WEBHOOK_URL: `http://127.0.0.1:${port}/webhooks`, WEBHOOK_SECRET: secret },
    answer: (next: typeof answerOf): void => void (answerOf = next),
    about,
    /** Waits for an event of this type and answer. Resolves with all requests for its source and subject. */
    until: async (subject: string, type: string, answer: Answer = 204): Promise<readonly Received[]> => {
      const last = await until(() => about(subject).find((each) => each.event.type === type && each.answer === answer), Boolean, {
        goal: `the storefront has answered ${type} of ${subject} with ${answer}`,
      });
      return about(subject).filter(({ event }) => event.source === last?.event.source);
    },
  };
};

export type Storefront = Awaited<ReturnType<typeof startStorefront>>;

export const steps = ['order.created', 'order.confirmed', 'order.sent', 'order.delivered'];

/** A crash may repeat a webhook, but not after a later one. */
export const expectInOrder = async (storefront: Storefront, id: string): Promise<void> => {
  const types = (await storefront.until(id, 'order.delivered'))
    .filter(({ answer }) => answer === 204)
    .map(({ event }) => event.type);
  expect(types.filter((type, index) => type !== types[index - 1])).to.deep.equal(steps);
};
