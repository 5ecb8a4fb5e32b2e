// When a server is down, every service reports it, and so does every check that finds waiting work. This puts each outage into two lines.
import { serviceOf } from '../dead-letters/dead-letters.js';
import { isBrokerDown, parseDatabaseError } from './api-messages.js';

/** A problem or a warning of `status`. */
export interface Finding {
  /** Undefined for a request of `status` that failed. */
  readonly service?: string;
  readonly code: string;
  readonly message: string;
}

export const formatFinding = ({ service, message }: Finding): string => (service ? `${service}: ${message}` : message);

/** A service that has lost a server also shows these problems. They are hidden then, because their advice would not help. */
const consequenceCodes = new Set([
  'approval_overdue',
  'consumer_detached',
  'consumer_missing',
  'events_unchecked',
  'more_approvals',
  'no_consumer',
  'no_relay',
  'queue_stalled',
  'relay_behind',
  'stalled',
  'timers_late',
]);

/** `lines` names each outage once. `others` are the findings that no outage explains. */
export const summarizeOutages = (
  findings: readonly Finding[],
): { readonly lines: readonly string[]; readonly others: readonly Finding[] } => {
  const lines: string[] = [];
  let others = findings;
  for (const causes of groupCauses(findings)) {
    const services = listAffected(causes, others);
    const consequences = others.filter(
      ({ service = '', code }) => consequenceCodes.has(code) && services.has(serviceOf(service)),
    );
    others = others.filter((finding) => !causes.includes(finding) && !consequences.includes(finding));
    // The console's own finding describes the outage best, because it is about the server and not about one service.
    const ofConsole = causes.find(isOfConsole);
    const [first] = causes;
    lines.push(ofConsole ? ofConsole.message : formatFinding(first));
    if (causes.length === 1 && consequences.length === 0) continue;
    const server = first.code.startsWith('broker_') ? 'RabbitMQ' : 'PostgreSQL';
    const advice = `Check ${server} and the connections to it. Waiting work then continues by itself.`;
    if (services.size > 0) lines.push(`  This affects ${[...services].join(', ')}. ${advice}`);
  }
  return { lines, others };
};

/** The API lists the console's own check of RabbitMQ under a service, but it is about the server. */
const isOfConsole = ({ service, code }: Finding): boolean => service === undefined || code === 'broker_unavailable';

/** The findings that report the same outage. */
type Causes = readonly [Finding, ...Finding[]];

const groupCauses = (findings: readonly Finding[]): readonly Causes[] => {
  const isDown = findings.some(isBrokerDown);
  const nameOutage = ({ code, message }: Finding): string | undefined => {
    if (code === 'database_unavailable') return `PostgreSQL: ${parseDatabaseError(message)}`;
    if (!code.startsWith('broker_')) return undefined;
    // All services share the broker, but each can have lost it with another error.
    if (isDown) return 'RabbitMQ is down';
    return code === 'broker_blocked' ? 'RabbitMQ is blocked' : `RabbitMQ: ${message}`;
  };
  const groups = new Map<string, Causes>();
  for (const finding of findings) {
    const name = nameOutage(finding);
    if (name === undefined) continue;
    const earlier = groups.get(name);
    groups.set(name, earlier ? [...earlier, finding] : [finding]);
  }
  return [...groups.values()];
};

/** A service that started while RabbitMQ was down may report only that it is not attached. */
const listAffected = (causes: readonly Finding[], findings: readonly Finding[]): ReadonlySet<string> => {
  const detached = causes.some(isBrokerDown) ? findings.filter(({ code }) => code === 'consumer_detached') : [];
  return new Set([...causes, ...detached].filter((finding) => !isOfConsole(finding)).flatMap(({ service }) => service ?? []));
};
