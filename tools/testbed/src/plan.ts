import { serviceNames } from '@ordermill/contracts/internal';
import { mainOf } from './process.js';

export interface PlannedProcess {
  /** Such as `order-2`. */
  readonly name: string;
  /** Such as `order`, `operations` or `gateway`. */
  readonly service: string;
  /** The path of its main file. */
  readonly program: string;
  readonly host: string;
  readonly port: number;
  /** Variables for this process only. */
  readonly env: Readonly<Record<string, string>>;
}

export interface SystemLayout {
  /** Processes of each service. */
  readonly replicas: number;
  /** Returns the port of a replica. Both arguments are indexes from 0. */
  readonly portOf: (service: number, replica: number) => number;
  /** Whether WEBHOOK_URL is set. */
  readonly hasWebhook: boolean;
  readonly gateway: { readonly host: string; readonly port: number };
}

const LOOPBACK = '127.0.0.1';

/** All programs behind the gateway. There is one process of the operations API, because it keeps its jobs in memory. */
const upstreams = [
  ...serviceNames.toSorted().map((name) => ({ program: `${name}-service`, name, isReplicated: true })),
  { program: 'operations', name: 'operations', isReplicated: false },
];

/** Has no API, so the gateway needs no address of it. */
const webhook = { program: 'webhook', name: 'webhook', isReplicated: true };

/** `ORDER_URL`, `EVENT_STORE_URL`, … */
const variableOf = (name: string): string => `${name.replaceAll('-', '_').toUpperCase()}_URL`;

/** Every process of a system, the gateway last. `start:services` and the tests run the same plan. */
export const planProcesses = ({ replicas, portOf, hasWebhook, gateway }: SystemLayout): readonly PlannedProcess[] => {
  const behind = [...upstreams, ...(hasWebhook ? [webhook] : [])].flatMap(({ program, name, isReplicated }, position) =>
    Array.from({ length: isReplicated ? replicas : 1 }, (_, index) => {
      const port = portOf(position, index);
      const env = { HOST: LOOPBACK, PORT: String(port) };
      return {
        name: isReplicated && replicas > 1 ? `${name}-${index + 1}` : name,
        service: name,
        program: mainOf(program),
        host: LOOPBACK,
        port,
        env,
      };
    }),
  );
  const urls = upstreams.map(({ name }) => {
    const own = behind.filter(({ service }) => service === name);
    return [variableOf(name), own.map(({ port }) => `http://${LOOPBACK}:${port}`).join(',')] as const;
  });
  const host = gateway.host === '0.0.0.0' ? LOOPBACK : gateway.host;
  const env = { HOST: gateway.host, PORT: String(gateway.port), ...Object.fromEntries(urls) };
  return [...behind, { name: 'gateway', service: 'gateway', program: mainOf('gateway'), host, port: gateway.port, env }];
};
