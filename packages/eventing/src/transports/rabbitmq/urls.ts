import { isUtf8 } from 'node:buffer';
import { isIPv6 } from 'node:net';
import { InvalidValue } from '../../core/validation.js';

/** The parts of an AMQP URL, decoded and with their defaults. */
export interface BrokerAddress {
  readonly protocol: 'amqp' | 'amqps';
  readonly hostname: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
  readonly vhost: string;
  readonly parameters: URLSearchParams;
}

/** Splits the setting `broker` into its URLs. Throws InvalidValue, whose message never repeats a URL: it may hold a password. */
export const parseBrokerUrls = (broker: string | readonly string[]): readonly string[] => {
  const entries: readonly unknown[] = [broker].flat();
  if (entries.length === 0 || !entries.every((entry) => typeof entry === 'string'))
    throw invalidBroker('it is neither text nor a list of at least one URL');
  // A password or a virtual host may contain a comma.
  const urls = entries.flatMap((entry) => entry.split(/,(?=\s*[a-z]+:\/\/)/i)).map((url) => url.trim());
  for (const [index, url] of urls.entries()) {
    try {
      addressOf(url);
    } catch (error) {
      throw invalidBroker(`${urls.length > 1 ? `in URL ${index + 1}, ` : ''}${(error as TypeError).message}`);
    }
  }
  return urls;
};

const invalidBroker = (fault: string): InvalidValue =>
  new InvalidValue(
    `broker: must be 'postgres', 'memory' or a URL such as amqp://user:password@host, with special characters encoded: ${fault}`,
    {
      cause: fault,
    },
  );

// Not `new URL`: in AMQP every part is optional, also the host. https://www.rabbitmq.com/docs/uri-spec
const urlPattern = /^(amqps?):\/\/(?:([^/?#]*)@)?(\[[^\]]*\]|[^:/?#]*)(?::([^/?#]*))?(?:\/([^?#]*))?(?:\?([^#]*))?(#.*)?$/is;

/** Throws TypeError when the URL is not valid. */
export const addressOf = (url: string): BrokerAddress => {
  const [, scheme, account = '', host = '', port = '', vhost = '', query = '', fragment] = urlPattern.exec(url.trim()) ?? [];
  if (!scheme) throw new TypeError('it does not begin with amqp:// or amqps://');
  if (fragment?.includes('@')) throw new TypeError('"#" in a password must be written as %23');
  if (`${host}${port}`.includes(',')) throw new TypeError('a comma after the host must be followed by a whole URL');
  const protocol = scheme.toLowerCase() === 'amqps' ? 'amqps' : 'amqp';
  return {
    protocol,
    hostname: hostnameOf(host),
    port: port === '' ? defaultPorts[protocol] : portOf(port),
    ...accountOf(account),
    vhost: decode(vhost) || '/',
    parameters: parametersOf(query),
  };
};

const defaultPorts = { amqp: 5672, amqps: 5671 };

const hostnameOf = (host: string): string => {
  const name = decode(host.replace(/^\[(.*)\]$/, '$1'));
  if (!isIPv6(name) && !/^[\p{L}\p{N}._~-]*$/u.test(name)) throw new TypeError('the host is neither a name nor an IP address');
  return name || 'localhost';
};

const portOf = (text: string): number => {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535) return Number(text);
  throw new TypeError('the port is not a number from 1 to 65535, or the password has a "/" or "?" that is not encoded');
};

const accountOf = (account: string): Pick<BrokerAddress, 'username' | 'password'> => {
  if (account === '' || account === ':') return { username: 'guest', password: 'guest' };
  const [username = '', ...rest] = account.split(':');
  return { username: decode(username), password: decode(rest.join(':')) };
};

const numeric = ['heartbeat', 'connection_timeout', 'channel_max', 'channelMax', 'frame_max', 'frameMax', 'maxFrameSize'];

const parametersOf = (query: string): URLSearchParams => {
  // "+" means a space only in HTML forms. Here it can be part of a path.
  const parameters = new URLSearchParams(query.replaceAll('+', '%2B'));
  const wrong = numeric.find((name) => !/^\d/.test(parameters.get(name) ?? '0'));
  if (wrong) throw new TypeError(`the parameter ${wrong} is not a number`);
  return parameters;
};

/** Reads escapes as UTF-8, or as Latin-1 where they are not UTF-8. A "%" that begins no escape stays. */
const decode = (text: string): string =>
  text.replaceAll(/(?:%[\da-f]{2})+/gi, (escapes) => {
    const bytes = Buffer.from(escapes.replaceAll('%', ''), 'hex');
    return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
  });
