import { catalog, type ReplayBody, type ReplayResponse } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { invalidField } from '@ordermill/kernel';

export type Replay = ReplayResponse;

/** Archived events for a service; `from` and `to` are positions, both inclusive. */
export type ReplayRange = Pick<Replay, 'service' | 'types' | 'subject' | 'from' | 'to'>;

/** `head` is the newest position of the archive. Throws `invalid_request` for events that the service does not handle. */
export const rangeOf = ({ service, types, subject, from = 0, to }: ReplayBody, head: number): ReplayRange => {
  const handled = typesHandledBy(service);
  if (handled.length === 0) {
    const accepting = serviceNames.filter((name) => typesHandledBy(name).length > 0);
    throw invalidField(
      'service',
      `must be one of the services that accept replays: ${accepting.join(', ')}. ` +
        'To send past events to a service that you added, use "ordermill republish --to CONSUMER"',
    );
  }
  types?.forEach((type, index) => {
    if (handled.includes(type)) return;
    throw invalidField(
      `types.${index}`,
      `must be a type that the service ${service} handles. For a handler that you added, use "ordermill republish --to ${service}"`,
    );
  });
  if (to !== undefined && to < from) throw invalidField('to', 'must not be before "from"');
  return { service, types: types ?? handled, subject, from, to: Math.min(to ?? head, head) };
};

const typesHandledBy = (service: string): readonly string[] =>
  Object.values(catalog).flatMap(({ type, consumers }) => ((consumers as readonly string[]).includes(service) ? [type] : []));
