import type { SystemProblem } from '@ordermill/contracts/library';
import { messageOf } from '@ordermill/eventing/internal';
import { OutdatedSchema } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { isOfService } from '../database/tables.js';
import type { Broker } from '../queues/broker.js';

/** The log and the inbox have no index on the service, so only their newest rows are searched. */
const maxSearchedRows = 10_000;

/** Finds names and URLs that lead nowhere. Never rejects. */
export const listStartWarnings = async (
  databases: readonly ServiceDatabase[],
  broker: Broker | undefined,
): Promise<readonly string[]> => {
  const checkDatabase = async (database: ServiceDatabase): Promise<readonly string[]> => {
    try {
      return (await unknownService(database)).map(({ service, message }) => `${service}: ${message}`);
    } catch (error) {
      if (error instanceof OutdatedSchema) return [error.message];
      return [`${database.service}: Check the URL of its database: ${messageOf(error)}`];
    }
  };
  const checkBroker = async (): Promise<readonly string[]> => {
    try {
      await broker?.queues([]);
      return [];
    } catch (error) {
      return [`Check the URL of the broker: ${messageOf(error)}`];
    }
  };
  return (await Promise.all([...databases.map(checkDatabase), checkBroker()])).flat();
};

/** Warns when the database has no rows of the service, which usually means that its name or its URL has a typo. */
export const unknownService = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  // A service gets a row for its relay when it first starts.
  const relays = await database.query<{ service: string }>({ text: 'select service from eventing.relays order by 1' });
  const started = relays.map((relay) => relay.service);
  if (started.includes(service) || (await hasOtherRows(database))) return [];
  const others = started.length > 0 ? ` It has rows of: ${started.join(', ')}.` : '';
  const message = `Its database has no rows of a service with this name.${others} Check the name and the URL, or start the service.`;
  return [{ service, code: 'service_unknown', severity: 'warning', message }];
};

/** A process can publish events and set timers without ever calling `start()`. */
const hasOtherRows = async (database: ServiceDatabase): Promise<boolean> => {
  const [row] = await database.query<{ found: boolean }>({
    text: `select exists (select from (select service from eventing.event_log order by position desc limit $2) newest where service = $1)
             or exists (select from (select service from eventing.inbox order by handled_at desc limit $2) newest where ${isOfService('$1')})
             or exists (select from eventing.timers where service = $1) as found`,
    values: [database.service, maxSearchedRows],
  });
  return row?.found === true || (await database.consumers()).length > 0;
};
