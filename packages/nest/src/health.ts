import type { Eventing } from '@ordermill/eventing';

export type EventingHealth = {
  readonly status: 'up' | 'down';
  readonly pending: number;
  readonly lagSeconds: number;
  readonly paused: readonly string[];
  /** Only the codes: the texts can name hosts and subjects, and health routes are often public. */
  readonly problems: readonly string[];
};

/** For `HealthCheckService.check` of Terminus. */
export class EventingHealthIndicator {
  constructor(private readonly eventing: Pick<Eventing<unknown>, 'status'>) {}

  /** Up while `status().ready` holds. Other problems are listed, but do not take the instance out of service. */
  async isHealthy<Key extends string>(key: Key): Promise<Record<Key, EventingHealth>> {
    const { ready, pending, lagSeconds, paused, problems } = await this.eventing.status();
    const codes = [...new Set(problems.map(({ code }) => code))];
    const health: EventingHealth = { status: ready ? 'up' : 'down', pending, lagSeconds, paused, problems: codes };
    return { [key]: health } as Record<Key, EventingHealth>;
  }
}
