import { readFile } from 'node:fs/promises';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import { type ChannelModel, connect, credentials, type SocketOptions } from 'amqplib';
import { addressOf, type BrokerAddress } from './urls.js';

export interface ConnectOptions {
  /** Shown in the broker's list of connections. */
  readonly name: string;
  /** For `amqps://`. These options win over the parameters of the URL. */
  readonly tls?: TlsOptions | undefined;
  /** Unless the URL has `connection_timeout`. Default 10,000. */
  readonly timeoutMs?: number;
  /** Destroys the socket, also after the connection has opened. */
  readonly signal?: AbortSignal;
}

const defaults = { timeoutMs: 10_000, heartbeatSeconds: 10, frameBytes: 131_072 };

/**
 * Opens one connection. Takes the URL parameters of amqplib and of RabbitMQ: https://www.rabbitmq.com/docs/uri-query-parameters
 * Rejects with an error that names the server and the setting to check, and never the password.
 */
export const connectToBroker = async (url: string, options: ConnectOptions): Promise<ChannelModel> => {
  const address = addressOf(url);
  try {
    return await open(address, options);
  } catch (error) {
    const { hostname, port } = address;
    const server = `${hostname.includes(':') ? `[${hostname}]` : hostname}:${port}`;
    const explained = new Error(`cannot connect to RabbitMQ at ${server}: ${explain(error, address)}`, { cause: error });
    throw Object.assign(explained, { code: (error as NodeJS.ErrnoException).code });
  }
};

const open = async (address: BrokerAddress, { name, tls, timeoutMs, signal }: ConnectOptions): Promise<ChannelModel> => {
  const { parameters, vhost, ...server } = address;
  const numberOf = (parameter: string): number | undefined =>
    parameters.has(parameter) ? Number.parseInt(parameters.get(parameter) ?? '', 10) : undefined;
  const maxFrameSize = numberOf('maxFrameSize');
  const target = {
    ...server,
    vhost: encodeURIComponent(vhost), // amqplib decodes it
    locale: parameters.get('locale') ?? 'en_US',
    heartbeat: numberOf('heartbeat') ?? defaults.heartbeatSeconds,
    channelMax: numberOf('channel_max') ?? numberOf('channelMax') ?? 0,
    frameMax: numberOf('frame_max') ?? numberOf('frameMax') ?? defaults.frameBytes,
    ...(maxFrameSize === undefined ? {} : { maxFrameSize }),
  };
  const socketOptions = {
    ...(server.protocol === 'amqps' ? { ...(await readTlsParameters(parameters)), ...tls } : {}),
    credentials: credentialsOf(address),
    timeout: numberOf('connection_timeout') ?? timeoutMs ?? defaults.timeoutMs,
    noDelay: true,
    keepAlive: true,
    clientProperties: { connection_name: name },
    signal,
  };
  return connect(target, socketOptions as SocketOptions);
};

const mechanismOf = ({ parameters }: BrokerAddress): string | undefined => parameters.get('auth_mechanism')?.toLowerCase();

const credentialsOf = (address: BrokerAddress): SocketOptions['credentials'] => {
  const mechanism = mechanismOf(address);
  if (mechanism === 'external') return credentials.external();
  return credentials[mechanism === 'amqplain' ? mechanism : 'plain'](address.username, address.password);
};

/** The files are read for each connection, so a renewed certificate needs no restart. */
const readTlsParameters = async (parameters: URLSearchParams): Promise<TlsOptions> => {
  const read = async (parameter: string): Promise<Buffer | undefined> => {
    const path = parameters.get(parameter);
    if (!path) return undefined;
    return readFile(path).catch((error: unknown) => {
      throw new Error(`the ${parameter} of the URL cannot be read: ${messageOf(error)}`);
    });
  };
  const [ca, cert, key] = await Promise.all(['cacertfile', 'certfile', 'keyfile'].map(read));
  const servername = parameters.get('server_name_indication');
  return {
    ca,
    cert,
    // Without a keyfile, the certfile may hold the key too.
    key: key ?? cert,
    passphrase: parameters.get('password') ?? undefined,
    ...(servername && servername !== 'disable' ? { servername } : {}),
    ...(parameters.get('verify') === 'verify_none' ? { rejectUnauthorized: false } : {}),
  };
};

/** A host with several addresses fails with an AggregateError that has no message. */
export const messageOf = (error: unknown): string => {
  const { message, errors } = error as Partial<AggregateError>;
  return (errors?.map(messageOf).join(', ') ?? message ?? String(error)).trim();
};

const explain = (error: unknown, address: BrokerAddress): string => {
  const message = messageOf(error);
  const user = mechanismOf(address) === 'external' ? 'the user of the client certificate' : `the user "${address.username}"`;
  // amqplib drops the broker's reason for this error.
  if (message.includes('Expected ConnectionOpenOk'))
    return `the virtual host "${address.vhost}" does not exist, ${user} has no permissions in it, or a limit of connections is reached`;
  if (message.includes('ACCESS_REFUSED')) return `${user} does not exist, or the password is wrong (${message})`;
  const hint = hints.find(([symptom]) => symptom.test(message))?.[1];
  return hint ? `${hint} (${message})` : message;
};

// A load balancer accepts a connection even if it has no working node, and then closes it.
const mayBeDown = 'if it is behind a load balancer, no node may be up. Otherwise,';

const hints: readonly (readonly [symptom: RegExp, hint: string])[] = [
  [/self.signed|unable to (verify|get)/, 'its certificate is not trusted: name the CA in the URL parameter cacertfile'],
  [
    /alert (certificate|bad cert|unknown ca|handshake)/,
    'it needs a client certificate that it trusts: check certfile and keyfile',
  ],
  [/PEM routines|DECODER routines|bad decrypt|key values mismatch/, 'certfile, keyfile or the password of the key is wrong'],
  [/wrong version number|packet length too long/, 'check that this port uses TLS, as amqps:// says'],
  [/before secure TLS/, `${mayBeDown} check that this port uses TLS, as amqps:// says`],
  [
    /closed abruptly|ECONNRESET|EPIPE|frame/i,
    `${mayBeDown} check that this is the port for AMQP, and whether it needs amqps:// or a client certificate`,
  ],
];
