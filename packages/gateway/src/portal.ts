import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { AppMiddleware, Logger } from '@ordermill/service-kit';
import { methodNotAllowed, readStaticFiles, sendFile } from '@ordermill/service-kit/internal';

const reserved = /^\/(?:api|auth|docs|health|metrics)(?:\/|$)/;
const hashedFile = /^\/assets\//;
const yearSeconds = 31_536_000;

const builtPortal = fileURLToPath(new URL('.', import.meta.resolve('@ordermill/portal/web/index.html')));

/** Serves the files of the portal, and index.html for every page: the browser then shows the right page. */
export const portal = (log: Logger, directory = builtPortal): AppMiddleware => {
  if (!existsSync(`${directory}/index.html`)) {
    log.warn({ directory }, 'the portal is not built, so the gateway does not serve it');
    return (_ctx, next) => next();
  }
  const files = readStaticFiles(directory);
  return (ctx, next) => {
    const { method, path } = ctx;
    if (reserved.test(path)) return next();
    if (method !== 'GET' && method !== 'HEAD') {
      if (path !== '/') return next();
      throw methodNotAllowed(method, 'GET, HEAD');
    }
    const file = files.get(isPage(path, ctx.get('Accept')) ? '/index.html' : path);
    if (!file) return next();
    ctx.set('Cache-Control', hashedFile.test(path) ? `public, max-age=${yearSeconds}, immutable` : 'no-cache');
    return sendFile(ctx, file);
  };
};

const isPage = (path: string, accept: string): boolean =>
  path === '/' || (path.lastIndexOf('.') < path.lastIndexOf('/') && accept.includes('text/html'));
