import type { Eventing } from '@ordermill/eventing';

/** The result of `isHealthy`. The numbers and `paused` come from `eventing.status()`. */
export type EventingHealth = {
  readonly status: 'up' | 'down';
  readonly pending: number;
  readonly lagSeconds: number;
  readonly paused: readonly string[];
  /**
   * The codes of the current problems. Their messages are left out, because they can name hosts and subjects, and health routes are often public.
   */
  readonly problems: readonly string[];
};

/** A health indicator for `HealthCheckService.check` of `@nestjs/terminus`. */
export class EventingHealthIndicator {
  constructor(private readonly eventing: Pick<Eventing<unknown>, 'status'>) {}

  /** Reports `up` while `status().ready` is true. Other problems are listed, but do not take the instance out of service. */
  async isHealthy<Key extends string>(key: Key): Promise<Record<Key, EventingHealth>> {
    const { ready, pending, lagSeconds, paused, problems } = await this.eventing.status();
    const codes = [...new Set(problems.map(({ code }) => code))];
    const health: EventingHealth = { status: ready ? 'up' : 'down', pending, lagSeconds, paused, problems: codes };
    return { [key]: health } as Record<Key, EventingHealth>;
  }
}
