import { isUtf8 } from 'node:buffer';
import pg from 'pg';
import { translateTlsParameters } from '../clients/pg-connection.js';

/**
 * Rewrites a PostgreSQL URL, as people and hosting providers write it, so that `new URL`, TypeORM, `pg` and `pg_dump` all read it in the
 * same way. It does not validate the URL.
 */
export const normalizeDatabaseUrl = (url: string): string => {
  const escaped = escapeBarePercentSigns(url.trim()).replaceAll(' ', '%20');
  return translateTlsParameters(fillEmptyHost(escapeAtSignsInParameters(escaped)));
};

/** The database that a URL leads to. It asks the driver, because a URL without a path means the database that is named like the user. */
export const databaseOfUrl = (url: string): string => {
  const withoutFiles = new URL(normalizeDatabaseUrl(url));
  // With these parameters, the driver would read certificate files.
  for (const parameter of ['sslcert', 'sslkey', 'sslrootcert', 'sslmode']) withoutFiles.searchParams.delete(parameter);
  return new pg.Client(withoutFiles.href).database ?? '';
};

/** A "%" stands for itself unless it begins the escape of a character. */
const escapeBarePercentSigns = (url: string): string =>
  url.replaceAll(/%[0-7][\da-f]|(?:%[89a-f][\da-f])+|%/gi, (found) => {
    const isEscape = found !== '%' && isUtf8(Buffer.from(found.replaceAll('%', ''), 'hex'));
    return isEscape ? found : found.replaceAll('%', '%25');
  });

/** As in `?user=shop@project.iam`. Only known parameters count, because any other "?" before an "@" may be part of a password. */
const escapeAtSignsInParameters = (url: string): string =>
  url.replace(/\?.*/, (query) =>
    query.replaceAll(/[?&](?:user|password|host|options|application_name|ssl\w+)=[^&]*/g, (pair) => pair.replaceAll('@', '%40')),
  );

/** `new URL` refuses `user:password@/db?host=/path`, the usual form for a socket. Drivers prefer the parameter to the host that we fill in. */
const fillEmptyHost = (url: string): string =>
  /[?&]host=[^&]/.test(url) ? url.replace(/^(\w+:\/\/[^/?#]*@)(?=(?::\d+)?[/?])/, '$1localhost') : url;
