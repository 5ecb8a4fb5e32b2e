import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import Router from '@koa/router';
import type { PrincipalState } from '@ordermill/service-kit';
import { descriptionPath, sendFile, type ServiceDescription, staticFile } from '@ordermill/service-kit/internal';
import { z } from 'zod';
import { get, parseBody } from '../own-requests.js';
import type { Upstream } from '../upstream.js';
import { asyncApi } from './asyncapi.js';
import { openApi } from './openapi.js';
import { apiPage, contentSecurityPolicy, eventsPage, script, style } from './pages.js';

const require = createRequire(import.meta.url);
const file = (path: string) => () => readFile(path);

/** `added` is the JSON of the services' descriptions. */
type Read = (added: string) => string | Promise<Buffer>;

const files: readonly (readonly [path: string, type: string, read: Read])[] = [
  ['/docs', 'html', apiPage],
  ['/docs/page.css', 'css', () => style],
  ['/docs/page.js', 'js', () => script],
  ['/docs/swagger-ui.css', 'css', file(require.resolve('swagger-ui-dist/swagger-ui.css'))],
  ['/docs/swagger-ui-bundle.js', 'js', file(require.resolve('swagger-ui-dist/swagger-ui-bundle.js'))],
  ['/docs/favicon-32x32.png', 'png', file(require.resolve('swagger-ui-dist/favicon-32x32.png'))],
];

/** The API documents and the pages that show them. They need no token. */
export const docsRoutes = (paymentGateway: string | undefined, services: readonly Upstream[]) => {
  const router = new Router<PrincipalState>({ sensitive: true });
  /** Builds the file again only if the descriptions have changed. */
  const serve = (path: string, type: string, read: Read, readAdded?: () => Promise<string>): void => {
    let built: { readonly added: string; readonly file: ReturnType<typeof load> } | undefined;
    router.get(path, async (ctx) => {
      const added = (await readAdded?.()) ?? '';
      if (built?.added !== added) built = { added, file: load(type, () => read(added)) };
      ctx.set('Cache-Control', 'no-cache');
      if (type === 'html') ctx.set('Content-Security-Policy', contentSecurityPolicy);
      sendFile(ctx, await built.file);
    });
  };
  for (const [path, type, read] of files) serve(path, type, read);
  const readDescriptions = createDescriptionReader(services);
  const parse = (added: string): readonly ServiceDescription[] => JSON.parse(added) as ServiceDescription[];
  serve('/docs/events', 'html', (added) => eventsPage(parse(added)), readDescriptions);
  serve('/openapi.json', 'json', (added) => JSON.stringify(openApi(paymentGateway, parse(added))), readDescriptions);
  serve('/asyncapi.json', 'json', (added) => JSON.stringify(asyncApi(parse(added))), readDescriptions);
  return router.routes();
};

const milliseconds = { answer: 2_000, reuse: 2_000 };

const description = z.object({
  operations: z.record(z.string(), z.unknown()),
  events: z.array(z.unknown()),
  schemas: z.unknown(),
});

/**
 * Returns a function that resolves with the descriptions of the services that answer, as JSON. Anyone can ask for the documents, so requests
 * share a recent reading.
 */
const createDescriptionReader = (services: readonly Upstream[]): (() => Promise<string>) => {
  const read = async (): Promise<string> => {
    const answers = await Promise.all(services.map((service) => get(service, descriptionPath, {}, milliseconds.answer)));
    return JSON.stringify(answers.flatMap((answer) => parseBody(description, answer?.body ?? '') ?? []));
  };
  let last = { at: -Infinity, reading: Promise.resolve('[]') };
  return () => {
    if (performance.now() > last.at + milliseconds.reuse) last = { at: performance.now(), reading: read() };
    return last.reading;
  };
};

const load = async (type: string, read: () => ReturnType<Read>) => {
  const content = Buffer.from(await read());
  return staticFile(type, content, { gzip: await promisify(gzip)(content) });
};
