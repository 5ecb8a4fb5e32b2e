// `alter role … set search_path` affects only new sessions, but a pooler keeps its older server connections for an hour or more. A program
// behind it would then find and create its tables now in one schema and now in another.
import type pg from 'pg';
import { isDirectConnection } from '../clients/pg-plans.js';
import { longestQuery } from './database-errors.js';

interface Session {
  readonly pid: number;
  readonly path: string;
  readonly source: string;
  readonly builtIn: string;
  /** What `alter role` or `alter database` has set, in PostgreSQL's order of precedence. */
  readonly configured: string | null;
}

const selectSession = `
  select pg_backend_pid() as pid, setting as path, source, boot_val as "builtIn",
         (select substring(config from '=(.*)') from pg_db_role_setting, unnest(setconfig) config
          where starts_with(config, 'search_path=')
            and setrole in (0, (select oid from pg_roles where rolname = session_user))
            and setdatabase in (0, (select oid from pg_database where datname = current_database()))
          order by setrole = 0, setdatabase = 0 limit 1) as configured
  from pg_settings where name = 'search_path'`;

/** Resolves with the `search_path` that a new server connection would have, or with undefined if the client needs none to be set. */
export const readSearchPath = async (client: pg.Client): Promise<string | undefined> => {
  const [session] = (await client.query<Session>({ text: selectSession, query_timeout: longestQuery } as pg.QueryConfig)).rows;
  if (!session || isDirectConnection(client, session.pid)) return undefined;
  const { path, source, builtIn, configured } = session;
  // The pooler may choose the path itself, as with `connect_query` in PgBouncer.
  if (source === 'client' || source === 'session') return path === configured ? path : undefined;
  // If the session's path came from an `alter role` or `alter database` that has since been reset, the built-in default applies again.
  const wasConfigured = ['global', 'database', 'user', 'database user'].includes(source);
  return configured ?? (wasConfigured ? builtIn : path);
};

/** SET takes one literal for each schema, whereas the setting's text is a list of identifiers. */
export const setSearchPathLocally = (path: string): string => {
  const schemas = [...path.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g)].map(
    ([bare, quoted]) => quoted?.replaceAll('""', '"') ?? bare.toLowerCase(),
  );
  return `set local search_path = '${schemas.map((schema) => schema.replaceAll("'", "''")).join("', '")}'`;
};
