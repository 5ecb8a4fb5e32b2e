import type { Client } from 'pg';
import type { ConnectionEvents, OwnConnection } from '../core/database-client.js';
// oxlint-disable-next-line import/default -- the rule does not know `export =`
import loadPg from './load-pg.cjs';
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

/** For the option `listen`. Throws when `pg` cannot be loaded. */
export const connectorOf = (url: string): ((events: ConnectionEvents) => OwnConnection) => {
  const pg = loadPg() as { readonly Client: typeof Client };
  return (events) => connectionOf(new pg.Client({ connectionString: translateTlsParameters(url) }), events);
};

/**
 * Rewrites two parameters of libpq for `pg`, which would ignore `requiressl=1` and connect without TLS, and would read `sslrootcert=system`
 * as a file name. libpq allows `system` only with `verify-full`, so that mode replaces any other. The CAs are then those of Node.js.
 */
export const translateTlsParameters = (url: string): string => {
  const translated = url.replace(/(?<=[?&])requiressl=1(?=&|$)/, 'ssl=true');
  if (!/[?&]sslrootcert=system(&|$)/.test(url)) return translated;
  return translated.replaceAll(/(?<=[?&])(sslmode|sslrootcert)=[^&]*/g, 'sslmode=verify-full');
};
