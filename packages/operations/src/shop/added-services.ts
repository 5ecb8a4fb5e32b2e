// An added service exports and erases the personal data in its own tables. It answers requests that are stored in its database.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceDatabase } from '@ordermill/console/internal';
import { serviceNames } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';
import {
  type PersonalDataAnswer,
  type PersonalDataCoverage,
  type PersonalDataRequest,
  personalDataTimeoutMs,
  webhookQueue,
} from '@ordermill/service-kit/internal';

/** Returns the added services that have `personalData`, and the names of those whose tables are left out, including removed services. */
export const findAddedServices = async (databases: readonly ServiceDatabase[]) => {
  const builtIn = new Set<string>([...serviceNames, webhookQueue.service]);
  const added = databases.filter(({ service }) => !builtIn.has(service));
  const rows = (await Promise.all(databases.map(readCoverages))).flat();
  const coverages = new Map(rows.map(({ service, coverage }) => [service, coverage]));
  const answering = added.filter(({ service }) => coverages.get(service) === 'answers');
  const names = new Set([...added, ...rows].map(({ service }) => service));
  for (const { service } of answering) names.delete(service);
  return { answering, uncovered: [...names].filter((name) => coverages.get(name) !== 'no tables') };
};

/** A service that uses only the library, or that still runs 0.11.0, has recorded nothing. */
const readCoverages = async (database: ServiceDatabase): Promise<{ service: string; coverage: PersonalDataCoverage }[]> => {
  const tables = await database.query({ text: `select where to_regclass('eventing.personal_data') is not null` });
  return tables.length === 0 ? [] : database.query({ text: 'select service, coverage from eventing.personal_data' });
};

const milliseconds = { answer: personalDataTimeoutMs, poll: 100 };

/** Resolves with the result of each service. If one fails, this rejects once all have answered. */
export const askServices = async (
  databases: readonly ServiceDatabase[],
  request: PersonalDataRequest,
): Promise<readonly (readonly [service: string, result: unknown])[]> => {
  const answers = await Promise.all(
    databases.map(async (database) => ({ service: database.service, ...(await ask(database, request)) })),
  );
  const action = 'erase' in request ? 'erased' : 'exported';
  const failures = answers.flatMap(({ service, error }) =>
    error === undefined ? [] : `The service ${service} has not ${action} the user's data: ${error}.`,
  );
  if (failures.length > 0)
    throw new DomainError('unavailable', 'service_unavailable', `${failures.join(' ')} Fix that, and repeat the request.`);
  return answers.map(({ service, result = null }) => [service, result]);
};

const ask = async (database: ServiceDatabase, request: PersonalDataRequest): Promise<PersonalDataAnswer> => {
  const id = randomUUID();
  await database.query({
    text: `insert into eventing.personal_data_requests (id, service, request, expires_at) values ($1, $2, $3, now() + interval '1 minute')`,
    values: [id, database.service, JSON.stringify(request)],
  });
  try {
    const deadline = performance.now() + milliseconds.answer;
    while (performance.now() < deadline) {
      await sleep(milliseconds.poll);
      const text = 'select answer from eventing.personal_data_requests where id = $1 and answer is not null';
      const [row] = await database.query<{ answer: string }>({ text, values: [id] });
      if (row) return JSON.parse(row.answer) as PersonalDataAnswer;
    }
    return { error: `it is not running, or did not answer within ${milliseconds.answer / 1_000} seconds` };
  } finally {
    // A request that the service is still working on is locked. The service deletes it when it has expired.
    const text = `delete from eventing.personal_data_requests
                  where id in (select id from eventing.personal_data_requests where id = $1 for update skip locked)`;
    await database.query({ text, values: [id] });
  }
};
