import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import Router from '@koa/router';
import type { PrincipalState } from '@ordermill/service-kit';
import { sendFile, staticFile } from '@ordermill/service-kit/internal';
import { asyncApi } from './asyncapi.js';
import { openApi } from './openapi.js';
import { apiPage, contentSecurityPolicy, eventsPage, script, style } from './pages.js';

const require = createRequire(import.meta.url);
const file = (path: string) => () => readFile(path);

type Read = (paymentGateway: string | undefined) => string | Promise<Buffer>;

const files: readonly (readonly [path: string, type: string, read: Read])[] = [
  ['/docs', 'html', apiPage],
  ['/docs/events', 'html', eventsPage],
  ['/docs/page.css', 'css', () => style],
  ['/docs/page.js', 'js', () => script],
  ['/docs/swagger-ui.css', 'css', file(require.resolve('swagger-ui-dist/swagger-ui.css'))],
  ['/docs/swagger-ui-bundle.js', 'js', file(require.resolve('swagger-ui-dist/swagger-ui-bundle.js'))],
  ['/docs/favicon-32x32.png', 'png', file(require.resolve('swagger-ui-dist/favicon-32x32.png'))],
  ['/openapi.json', 'json', (paymentGateway) => JSON.stringify(openApi(paymentGateway))],
  ['/asyncapi.json', 'json', () => JSON.stringify(asyncApi())],
];

/** The API documents and the pages that show them. They need no token. */
export const docsRoutes = (paymentGateway?: string) => {
  const router = new Router<PrincipalState>({ sensitive: true });
  for (const [path, type, read] of files) {
    let loaded: ReturnType<typeof load> | undefined;
    router.get(path, async (ctx) => {
      ctx.set('Cache-Control', 'no-cache');
      if (type === 'html') ctx.set('Content-Security-Policy', contentSecurityPolicy);
      sendFile(ctx, await (loaded ??= load(type, () => read(paymentGateway))));
    });
  }
  return router.routes();
};

const load = async (type: string, read: () => ReturnType<Read>) => {
  const content = Buffer.from(await read());
  return staticFile(type, content, { gzip: await promisify(gzip)(content) });
};
