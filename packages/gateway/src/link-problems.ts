import { type LinksResponse, linksResponse, readyResponse } from '@ordermill/contracts';
import { judgeStatus, serviceNames, servicePaths } from '@ordermill/contracts/internal';
import { type StatusProblem, statusResponse, type SystemProblem, systemProblemList } from '@ordermill/contracts/library';
import { DomainError, isError } from '@ordermill/kernel';
import type { AppMiddleware } from '@ordermill/service-kit';
import { explainFailure, runChecks } from '@ordermill/service-kit/internal';
import type { AccessControl } from './access-control.js';
import { type Answer, askForClient, get, parseBody, sendAnswer } from './own-requests.js';
import { describeReadiness } from './readiness.js';
import { variableOf } from './settings.js';
import type { Upstream } from './upstream.js';

/** The first two outlast the timeouts behind them, which give better reasons: the proxy's, and the 10 seconds of a service's own check. */
const timeoutsMs = { operations: 60_000, service: 15_000, database: 10_000 };

/**
 * Adds to the operators' list of problems and to the status what the console cannot see: whether the gateway reaches each service, and whether each replica can
 * use its database and its broker right now. Nothing is checked or revealed until the operations API has accepted the caller as an admin.
 */
export const linkProblems =
  (operations: Upstream, services: Readonly<Record<string, Upstream>>, accessControl: AccessControl): AppMiddleware =>
  async (ctx, next) => {
    const [, route] = /^\/api\/ops\/(problems|status)\/?$/.exec(ctx.path) ?? [];
    if (ctx.method !== 'GET' || route === undefined) {
      await next();
      return;
    }
    const answer = await askForClient(ctx, operations, ctx.url, timeoutsMs.operations);
    if (!answer) throw new DomainError('unavailable', 'service_unavailable', 'The operations service did not answer.');
    sendAnswer(ctx, answer);
    if (answer.status !== 200) return;

    const wanted = String(ctx.query['service'] ?? '').toLowerCase();
    const chosen = Object.entries(services).filter(([service]) => wanted === '' || wanted === service);
    const checks = chosen.map(([service, upstream]) => checkService(service, upstream, ctx.get('Authorization')));
    if (wanted === '') checks.push(checkOwnDatabase(accessControl));
    const found = (await Promise.all(checks)).flat();
    if (route === 'status') {
      const status = statusResponse.parse(JSON.parse(answer.body));
      ctx.body = judgeStatus(status.services, addUnlisted(found, status.problems));
    } else {
      const list = systemProblemList.parse(JSON.parse(answer.body));
      ctx.body = { ...list, data: addUnlisted(found, list.data) };
    }
  };

const addUnlisted = (found: readonly SystemProblem[], listed: readonly StatusProblem[]): readonly StatusProblem[] => {
  const added: SystemProblem[] = [];
  for (const problem of found) {
    const isListed = [...listed, ...added].some(({ service, code }) => service === problem.service && code === problem.code);
    if (!isListed) added.push(problem);
  }
  return [...added, ...listed];
};

const checkOwnDatabase = async ({ checkDatabase }: AccessControl): Promise<readonly SystemProblem[]> => {
  if (!checkDatabase) return [];
  const database = (): Promise<string> => checkDatabase().then(() => 'ok', explainFailure);
  const { ok, checks } = await runChecks({ database }, { timeoutMs: timeoutsMs.database });
  if (ok) return [];
  const reason = String(checks['database']).replace(/\.$/, '');
  const message = `It cannot write to its database, so users cannot sign in: ${reason}. Check PostgreSQL and DATABASE_URL.`;
  return [{ service: 'gateway', code: 'database_unavailable', severity: 'error', message, reason }];
};

/** `absent`: the replica is down, starting or stopping, so the others take its work. */
type Finding =
  | { readonly type: 'running'; readonly problems: LinksResponse['problems'] }
  | { readonly type: 'absent'; readonly message: string };

const working: Finding = { type: 'running', problems: [] };
const faulty = (code: string, message: string): Finding => ({ type: 'running', problems: [{ code, message }] });

interface Replica {
  /** For messages, such as `at http://order:8080`. */
  readonly place: string;
  readonly ask: (path: string) => Promise<Pick<Answer, 'status' | 'body'>>;
  /** Absent in the gateway's own process, where all services have the same sign-in settings. */
  readonly askAsAdmin?: Replica['ask'];
}

/** An absent replica is only a warning while another one runs, because that is what every deploy looks like. */
const checkService = async (service: string, upstream: Upstream, authorization: string): Promise<readonly SystemProblem[]> => {
  const replicas = upstream.urls?.map((url) => remoteReplica(url, authorization)) ?? [localReplica(upstream)];
  const findings = await Promise.all(replicas.map((replica) => checkReplica(service, replica)));
  const severity = findings.some(({ type }) => type === 'running') ? 'warning' : 'error';
  return findings.flatMap((finding): SystemProblem[] =>
    finding.type === 'running'
      ? finding.problems.map((problem) => ({ service, severity: 'error', ...problem }))
      : [{ service, severity, code: 'service_unreachable', message: finding.message }],
  );
};

const checkReplica = async (service: string, replica: Replica): Promise<Finding> => {
  const { place, ask } = replica;
  const setting = variableOf(service);
  try {
    const answer = await ask('/health/links');
    const links = answer.status === 200 ? parseBody(linksResponse, answer.body) : undefined;
    if (!links) return judgeReadiness(service, place, await ask('/health/ready'), answer.status === 503);
    if (links.service !== service)
      return faulty('wrong_service', `The gateway finds the ${links.service} service ${place} instead. Correct ${setting}.`);
    return links.problems.length > 0 ? { type: 'running', problems: links.problems } : await checkSignIn(service, replica);
  } catch (error) {
    // A connection that cannot be made fails earlier, so this replica takes requests and leaves them without an answer.
    if (isError(error) && error.name === 'TimeoutError')
      return faulty('service_unready', `It accepts connections ${place}, but does not answer. Check its log, and restart it.`);
    const message = `The gateway cannot reach it ${place}: ${explainFailure(error)}. Check that it runs, and check ${setting}.`;
    return { type: 'absent', message };
  }
};

/** Each service checks tokens itself, so one with wrong settings refuses every customer although all its links work. */
const checkSignIn = async (service: string, { place, askAsAdmin }: Replica): Promise<Finding> => {
  if (!askAsAdmin || (service !== 'order' && service !== 'payment')) return working;
  const { status } = await askAsAdmin(`${servicePaths[service]}?limit=1`);
  if (status !== 401 && status !== 421 && status < 500) return working;
  const advice = status === 401 ? 'Give every program the same API_KEYS and sign-in settings.' : 'Check its log.';
  return faulty('service_unready', `It answers a request with your token ${place} with ${status}. ${advice}`);
};

/**
 * For a replica that does not check its links: it is starting or stopping, or was not built with Ordermill. A replica
 * that `wasUnavailable` for that check counts as starting, because by now it may say only that it has not attached to its queues.
 */
const judgeReadiness = (
  service: string,
  place: string,
  { status, body }: Pick<Answer, 'status' | 'body'>,
  wasUnavailable: boolean,
): Finding => {
  const mayLackHealthRoutes = !serviceNames.some((name) => name === service);
  if (status < 500 && mayLackHealthRoutes) return working;
  const checks = parseBody(readyResponse, body)?.checks ?? { answer: String(status) };
  if (status === 200 && checks['migrations'] === 'ok') return working;
  if (status === 200)
    return faulty('wrong_service', `The gateway finds another program ${place}. Correct ${variableOf(service)}.`);
  const message = `It is not ready ${place}: ${describeReadiness({ ok: false, checks })}. Check its log.`;
  const isStartingOrStopping = wasUnavailable || checks['service'] !== undefined;
  return isStartingOrStopping ? { type: 'absent', message } : faulty('service_unready', message);
};

const remoteReplica = (url: string, authorization: string): Replica => {
  const { origin } = new URL(url);
  const ask = async (path: string, headers: Record<string, string> = {}) => {
    const response = await fetch(origin + path, { headers, redirect: 'manual', signal: AbortSignal.timeout(timeoutsMs.service) });
    return { status: response.status, body: await response.text() };
  };
  return { place: `at ${origin}`, ask, askAsAdmin: (path) => ask(path, { authorization }) };
};

const localReplica = (upstream: Upstream): Replica => ({
  place: 'in its own process',
  ask: async (path) => {
    const answer = await get(upstream, path, {}, timeoutsMs.service);
    if (!answer) throw new Error('no answer in time');
    return answer;
  },
});
