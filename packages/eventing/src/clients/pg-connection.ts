import type { Client } from 'pg';
import type { ConnectionEvents, OwnConnection } from '../core/database-client.js';
import { InvalidValue } from '../core/validation.js';
import { closeConnection } from './pg-session.js';

/** Connects a new client of `pg`. */
export const connectionOf = (client: Client, { onNotification, onError }: ConnectionEvents): OwnConnection => {
  client.on('notification', ({ payload = '' }) => onNotification(payload)).on('error', onError);
  const connected = client.connect();
  connected.catch(onError);
  return {
    query: async ({ text, values }) => {
      await connected;
      return (await client.query(text, values as unknown[])).rows as never[];
    },
    get processId() {
      return (client as { readonly processID?: number | null }).processID ?? undefined;
    },
    close: () => closeConnection(client),
  };
};

/** For the option `listen`. Rejects with InvalidValue when `pg` cannot be loaded. */
export const connectorOf = async (connectionString: string): Promise<(events: ConnectionEvents) => OwnConnection> => {
  try {
    // Bundlers take an import within `try` as optional. In CommonJS the module has no `default`.
    const loaded = await import('pg');
    const pg = 'Client' in loaded ? loaded : (loaded as { default: typeof loaded }).default;
    return (events) => connectionOf(new pg.Client({ connectionString }), events);
  } catch (cause) {
    throw Object.assign(new InvalidValue('listen: needs the package pg. Run: npm install pg'), { cause });
  }
};
