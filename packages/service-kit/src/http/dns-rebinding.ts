import { type AppMiddleware, type Environment, HttpProblem, isLoopback, readEnvironment } from '@ordermill/http-kit';
import { z } from 'zod';
import { authSettings } from '../auth/settings.js';
import { listenSettings } from '../config/settings.js';

const settings = z.object({ ...listenSettings.shape, PUBLIC_URL: z.string().optional() });

/**
 * Protects static tokens from DNS rebinding. These tokens are public, so a foreign page could use them if its host name resolved to
 * this machine. Rejects requests whose `Host` is neither a loopback address nor the host of PUBLIC_URL.
 * Does nothing when HOST is not a loopback address and PUBLIC_URL is not set, because then the allowed hosts are unknown.
 */
export const preventDnsRebinding = (env: Environment): readonly AppMiddleware[] => {
  const { HOST, PUBLIC_URL } = readEnvironment(env, settings);
  if (readEnvironment(env, authSettings).mode !== 'static' || !(isLoopback(HOST) || PUBLIC_URL)) return [];
  const publicHost = PUBLIC_URL !== undefined && URL.canParse(PUBLIC_URL) ? new URL(PUBLIC_URL).host : undefined;
  const checkHost: AppMiddleware = (ctx, next) => {
    const host = ctx.get('Host');
    if (host === publicHost || isLoopback(host)) return next();
    throw new HttpProblem(421, 'unknown_host', 'With AUTH_MODE=static, use http://localhost or the address in PUBLIC_URL.');
  };
  return [checkHost];
};

/**
 * As `preventDnsRebinding`, for a service behind the gateway. PUBLIC_URL names the gateway, which calls the service by another name. So this
 * checks `Host` only when HOST is a loopback address.
 */
export const preventDnsRebindingBehindGateway = (env: Environment): readonly AppMiddleware[] =>
  isLoopback(readEnvironment(env, settings).HOST) ? preventDnsRebinding(env) : [];
