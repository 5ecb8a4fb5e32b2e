// The gateway tells each service the address and protocol of the client. It signs them, because a client may also reach a service directly.
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { type AppMiddleware, cleanEnvironment, type Environment } from '@ordermill/http-kit';

export interface Client {
  readonly ip: string;
  readonly protocol: string;
}

/** Its value is `IP PROTOCOL SIGNATURE`. */
export const clientHeader = 'x-ordermill-client';

const keyOfProcess = randomBytes(32);

/** Returns a function that writes the header. The key is a secret that the programs of a shop already share. */
export const createClientSigner = (env: Environment): ((client: Client) => string) => {
  const { IDEMPOTENCY_SECRET, NODE_ENV, DATABASE_URL } = cleanEnvironment(env);
  const key = IDEMPOTENCY_SECRET ?? (NODE_ENV === 'production' ? undefined : DATABASE_URL) ?? keyOfProcess;
  return ({ ip, protocol }) => {
    const text = `${ip} ${protocol}`;
    return `${text} ${createHmac('sha256', key).update(`${clientHeader} ${text}`).digest('base64url')}`;
  };
};

/** Sets `ctx.ip` and `ctx.protocol` to what the gateway has signed. Without a valid signature, they describe the connection. */
export const trustGateway = (env: Environment): AppMiddleware => {
  const sign = createClientSigner(env);
  return (ctx, next) => {
    const header = ctx.get(clientHeader);
    delete ctx.req.headers[clientHeader]; // a route that echoes or forwards its headers must not reveal the signature
    const [ip = '', protocol = ''] = header.split(' ');
    if (header !== '' && isEqual(Buffer.from(header), Buffer.from(sign({ ip, protocol }))))
      Object.defineProperties(ctx.request, { ip: { value: ip, writable: true }, protocol: { value: protocol } });
    return next();
  };
};

const isEqual = (first: Buffer, second: Buffer): boolean => first.length === second.length && timingSafeEqual(first, second);
