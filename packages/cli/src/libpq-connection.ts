// The shop's driver and libpq, which PostgreSQL's own programs use, read the same URL differently. libpq refuses parameters that it does not
// know, and with `sslmode=require` only the driver checks the certificate. So the driver reads the URL, and libpq is told the result.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import tls, { type ConnectionOptions } from 'node:tls';
import type { Environment } from '@ordermill/service-kit';
import pg from 'pg';

export interface LibpqConnection {
  /** A URL without the password, because other users of this machine can see a program's arguments. */
  readonly dbname: string;
  readonly env: Environment;
}

/** These keep their meaning in libpq. Other parameters would make it refuse a server that the shop accepts. */
const passedOn =
  /^(options|application_name|connect_timeout|keepalives(_idle|_interval|_count)?|tcp_user_timeout|hostaddr|passfile|service|sslcrl)$/;

/** Runs `work` with the settings that make libpq connect as the shop does. They name files that exist only until `work` ends. */
export const withLibpqConnection = async (
  url: string,
  env: Environment,
  work: (connection: LibpqConnection) => Promise<void>,
): Promise<void> => {
  const { host, port, user = '', database = '', password, ssl } = new pg.Client(url);
  const { searchParams } = new URL(url);
  const directory = await mkdtemp(join(tmpdir(), 'ordermill-tls-'));
  try {
    const parameters = {
      ...Object.fromEntries([...searchParams].filter(([name]) => passedOn.test(name))),
      host,
      port: String(port),
      ...(ssl
        ? await writeTlsFiles(typeof ssl === 'object' ? ssl : {}, env, directory)
        : { sslmode: (searchParams.get('sslmode') ?? env['PGSSLMODE']) === 'disable' ? 'disable' : 'prefer' }),
    };
    // `URLSearchParams` would write a space as +, which libpq does not decode.
    const query = Object.entries(parameters).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    // libpq before version 17 ignores this variable, but would refuse the parameter.
    const negotiation = searchParams.get('sslnegotiation');
    await work({
      dbname: `postgres://${encodeURIComponent(user)}@/${encodeURIComponent(database)}?${query.join('&')}`,
      env: { ...env, ...(password && { PGPASSWORD: password }), ...(negotiation && { PGSSLNEGOTIATION: negotiation }) },
    });
  } finally {
    await rm(directory, { recursive: true });
  }
};

/** Resolves with libpq's parameters. The key is copied too, because libpq refuses a file that others may read. */
const writeTlsFiles = async (ssl: ConnectionOptions, env: Environment, directory: string): Promise<Record<string, string>> => {
  const write = async (name: string, pem: unknown): Promise<string> => {
    await writeFile(join(directory, name), String(pem), { mode: 0o600 });
    return join(directory, name);
  };
  const identity =
    ssl.cert && ssl.key ? { sslcert: await write('cert.pem', ssl.cert), sslkey: await write('key.pem', ssl.key) } : {};

  const isChecked = ssl.rejectUnauthorized ?? env['NODE_TLS_REJECT_UNAUTHORIZED'] !== '0';
  // If libpq finds a CA file, such as the one in the home directory, it checks the certificate even with `require`.
  if (!isChecked) return { ...identity, sslmode: 'require', sslrootcert: join(directory, 'none') };
  const sslmode = ssl.checkServerIdentity ? 'verify-ca' : 'verify-full';
  // libpq then trusts only the CA that this variable names.
  if (!ssl.ca && env['PGSSLROOTCERT']) return { ...identity, sslmode };
  return { ...identity, sslmode, sslrootcert: await write('ca.pem', ssl.ca ?? (await readTrustedCertificates(env))) };
};

/** libpq trusts no CA by default. Like Node.js, this skips a file that it cannot read. */
const readTrustedCertificates = async ({ NODE_EXTRA_CA_CERTS }: Environment): Promise<string> => {
  const extra = NODE_EXTRA_CA_CERTS ? await readFile(NODE_EXTRA_CA_CERTS, 'utf8').catch(() => '') : '';
  // Since Node.js 22.15, this includes the system's certificates if Node.js was told to use them.
  const { getCACertificates } = tls as { readonly getCACertificates?: () => readonly string[] };
  return [...(getCACertificates?.() ?? tls.rootCertificates), extra].join('\n');
};
