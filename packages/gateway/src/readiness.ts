import { serviceNames } from '@ordermill/contracts/internal';
import type { Readiness } from '@ordermill/service-kit';
import { runChecks } from '@ordermill/service-kit/internal';
import type { AccessControl } from './access-control.js';
import { acceptsRequests } from './replicas.js';
import type { UpstreamName } from './settings.js';
import type { Upstream } from './upstream.js';

/** Probes often wait only a second, so a service that does not decide the answer must not delay it for long. */
const othersTimeoutMs = 500;

/**
 * The gateway is ready while it can accept orders, which takes its sessions, and an order service with a database. The other services and the
 * broker catch up later, so their state is only listed.
 */
export const checkReadiness = async (
  upstreams: Readonly<Record<UpstreamName, Upstream>>,
  accessControl: AccessControl,
): Promise<Readiness> => {
  const checkOrders = async (): Promise<string> => {
    const readiness = await upstreams.order.ready();
    return acceptsRequests(readiness) ? 'ok' : describeReadiness(readiness);
  };
  const checkOther = (name: UpstreamName) => () => upstreams[name].ready().then(describeReadiness);
  const otherNames = serviceNames.filter((name) => name !== 'order');
  const [needed, others] = await Promise.all([
    runChecks({ order: checkOrders, ...accessControl.checks }),
    runChecks(Object.fromEntries(otherNames.map((name) => [name, checkOther(name)])), { timeoutMs: othersTimeoutMs }),
  ]);
  return { ok: needed.ok, checks: { ...needed.checks, ...others.checks } };
};

export const describeReadiness = ({ ok, checks }: Readiness): string => {
  const failed = Object.entries(checks).filter(([, result]) => result !== 'ok');
  return ok ? 'ok' : failed.map(([name, result]) => `${name} ${result}`).join(', ');
};
