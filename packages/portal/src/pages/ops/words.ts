import { type Badge, isUuid, orderName, sentence } from '../../format/words.js';

/** `event-store` → `Event store`, `shipping.labels` → `Shipping › labels`. */
export const serviceTitle = (name: string): string => sentence(name).replace('.', ' › ');

/** The options of a list of services or consumers. */
export const serviceChoices = (names: readonly string[]) => names.map((value) => ({ value, label: serviceTitle(value) }));

const list = new Intl.ListFormat('en');

/** `event store service`, `order service and payment service`: for sentences, after "the". */
export const namedServices = (...services: readonly string[]): string =>
  list.format(
    services.map((service) => (service.includes('.') ? `consumer ${service}` : `${service.replaceAll('-', ' ')} service`)),
  );

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const fine = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

/** `2.5`, `1,204`. */
export const numeral = (value: number): string => (value < 10 ? fine : whole).format(value);

/** `1 dead letter`, `1,204 dead letters`. */
export const counted = (count: number, one: string, many = `${one}s`): string => `${numeral(count)} ${count === 1 ? one : many}`;

/** `4 ms`, `1.2 s`, `12 min`, `3 h`, with a space that does not break. */
export const duration = (ms: number): string => {
  if (ms < 1_000) return `${whole.format(ms)}\u00a0ms`;
  if (ms < 120_000) return `${numeral(ms / 1_000)}\u00a0s`;
  return ms < 7_200_000 ? `${whole.format(ms / 60_000)}\u00a0min` : `${whole.format(ms / 3_600_000)}\u00a0h`;
};

/** The API returns the year 9999 for a timer that is not tried again. */
export const isNeverDue = (due: string): boolean => due.startsWith('9999-');

/** Why a message is a dead letter, and what to do. */
export const letterReasons: Readonly<Record<string, { readonly badge: Badge; readonly advice: string }>> = {
  exhausted: {
    badge: { text: 'Retries failed', tone: 'waiting' },
    advice: 'All retries failed. Check what was down at that time, then redrive.',
  },
  rejected: {
    badge: { text: 'Rejected', tone: 'bad' },
    advice: 'The service rejected the event. Fix the cause or edit the event, then redrive.',
  },
  invalid: {
    badge: { text: 'Invalid', tone: 'bad' },
    advice: 'The event does not match its schema. Fix the sender, then edit the event and redrive it.',
  },
  unparseable: {
    badge: { text: 'Not an event', tone: 'bad' },
    advice: 'The message is not an event. Fix the sender, then discard the message.',
  },
  unknown_type: {
    badge: { text: 'Unknown type', tone: 'waiting' },
    advice: 'This version of the service does not know the event type. Update the service, then redrive.',
  },
  too_large: {
    badge: { text: 'Too large', tone: 'bad' },
    advice: 'The message is larger than a service accepts. Fix the sender, then discard the message.',
  },
  crashed: {
    badge: { text: 'Crashed', tone: 'bad' },
    advice: 'The message crashed the service several times. Fix the service, then redrive.',
  },
  delivery_limit: {
    badge: { text: 'Delivery limit', tone: 'waiting' },
    advice: 'RabbitMQ delivered the message too often without an answer. Check the service, then redrive.',
  },
  expired: {
    badge: { text: 'Expired', tone: 'waiting' },
    advice: 'The message waited longer than its queue allows. Check the service, then redrive.',
  },
  maxlen: {
    badge: { text: 'Queue full', tone: 'waiting' },
    advice: 'The queue was full. Check why the service was slow, then redrive.',
  },
};

export const reasonBadge = (reason: string): Badge => letterReasons[reason]?.badge ?? { text: sentence(reason), tone: 'neutral' };

/** `SERVICE.UUID` is at `SERVICE/UUID`, because servers take the part after a dot for a file extension. */
export const letterAddress = (id: string): string => `/ops/dead-letters/${encodeURIComponent(id).replace(/\.(?=[^.]*$)/, '/')}`;

/** For the same reason, a slash follows a subject with a dot. */
export const journeyAddress = (subject: string): string =>
  `/ops/journeys/${encodeURIComponent(subject)}${subject.includes('.') ? '/' : ''}`;

/** `#CBF837C7`, the short number of an order, or another subject as it is. */
export const subjectName = (subject: string): string => (isUuid(subject) ? orderName({ id: subject }) : subject);
