import { fileURLToPath } from 'node:url';
import Router from '@koa/router';
import {
  type AppMiddleware,
  HttpProblem,
  isAdmin,
  principalOf,
  type PrincipalState,
  readStaticFiles,
  sendFile,
} from '@ordermill/http-kit';

/** The pages at `/ops`, their files, and the session that they ask for. Throws when the portal is not built. */
export const pageRoutes = (): Router<PrincipalState> => {
  const directory = fileURLToPath(new URL('.', import.meta.resolve('@ordermill/portal/web/index.html')));
  const files = readStaticFiles(directory);
  const page = files.get('/index.html');
  if (!page) throw new Error(`The portal is not built in ${directory}`);
  const assets = [...files.keys()].filter((path) => path !== '/index.html');
  return new Router<PrincipalState>()
    .get('/auth/session', (ctx) => {
      const { userId } = principalOf(ctx);
      ctx.body = { mode: 'none', user: { id: userId, name: userId, role: isAdmin(ctx) ? 'admin' : null }, accounts: [] };
    })
    .get(['/ops{/*page}', ...assets], (ctx) => sendFile(ctx, files.get(ctx.path) ?? page));
};

/** Rejects changes that another site requests: browsers may send the cookies of the host application with them. */
export const onlyFromThisSite: AppMiddleware = (ctx, next) => {
  if (ctx.method !== 'GET' && ctx.method !== 'HEAD' && isFromOtherSite(ctx))
    throw new HttpProblem(403, 'csrf', 'Requests that change something must come from a page of this site.');
  return next();
};

const isFromOtherSite = (ctx: Parameters<AppMiddleware>[0]): boolean => {
  const site = ctx.get('Sec-Fetch-Site');
  if (site !== '') return site !== 'same-origin' && site !== 'none';
  const origin = ctx.get('Origin'); // older browsers, and all of them over HTTP, send only this; programs send neither
  return origin !== '' && (!URL.canParse(origin) || new URL(origin).host !== ctx.host);
};
