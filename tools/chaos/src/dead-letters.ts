import { catalog } from '@ordermill/contracts';
import { archiveService, serviceNames } from '@ordermill/contracts/internal';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/testbed/eventing';
import { z } from 'zod';
import type { Finding } from './checks.js';
import type { PoisonMessage } from './poison-messages.js';

export interface DeadLetter {
  readonly queue: string;
  readonly reason: string;
  readonly error: string;
  readonly body: string;
}

/** Reads the dead letters of all services. They return to their queues when the connection closes. */
export const readDeadLetters = (brokerUrl: string): Promise<readonly DeadLetter[]> =>
  withChannel(brokerUrl, async (channel) => {
    const letters: DeadLetter[] = [];
    for (const service of serviceNames) {
      const { deadLetters: queue } = namesOf('ordermill', service);
      for (let message = await channel.get(queue); message; message = await channel.get(queue)) {
        const headers: Readonly<Record<string, unknown>> = message.properties.headers ?? {};
        letters.push({
          queue,
          reason: String(headers['x-ordermill-reason'] ?? headers['x-first-death-reason']),
          error: String(headers['x-ordermill-error']),
          body: message.content.toString(),
        });
      }
    }
    return letters;
  });

/** The dead letters are exactly the poison messages, each in every service that received it. */
export const checkDeadLetters = (letters: readonly DeadLetter[], poison: readonly PoisonMessage[]): readonly Finding[] => {
  const expected = poison.flatMap(({ routingKey, body }) =>
    [...catalog[routingKey].consumers, archiveService].map((service) => ({
      queue: namesOf('ordermill', service).deadLetters,
      body,
    })),
  );
  const keyOf = ({ queue, body }: Pick<DeadLetter, 'queue' | 'body'>): string => `${queue} ${body}`;
  const found = new Set(letters.map(keyOf));
  const explained = new Set(expected.map(keyOf));
  const unexplained = letters
    .filter((letter) => !explained.has(keyOf(letter)))
    .map(({ queue, reason, error, body }): Finding => {
      const problem = `is in ${queue}: ${reason}, ${error}`;
      return { kind: 'dead letter', about: subjectOf(body) ?? 'a message', problem };
    });
  const lost = expected
    .filter((letter) => !found.has(keyOf(letter)))
    .map(({ queue, body }): Finding => ({ kind: 'lost', about: body, problem: `was published, but is not in ${queue}` }));
  return [...unexplained, ...lost];
};

/** No message waits for a service, also not for another attempt. */
export const checkQueues = (brokerUrl: string): Promise<readonly Finding[]> =>
  withChannel(brokerUrl, async (channel) => {
    const findings: Finding[] = [];
    for (const service of serviceNames) {
      const { queue, retryQueue } = namesOf('ordermill', service);
      for (const about of [queue, ...defaultRetryPolicy.delays.map(retryQueue)]) {
        const { messageCount } = await channel.checkQueue(about);
        if (messageCount > 0) findings.push({ kind: 'unfinished', about, problem: `has ${messageCount} messages` });
      }
    }
    return findings;
  });

const withSubject = z.object({ subject: z.string() });

const subjectOf = (body: string): string | undefined => {
  try {
    return withSubject.safeParse(JSON.parse(body)).data?.subject;
  } catch {
    return undefined;
  }
};
