// Turns the response that a route has prepared in Koa into one that can be stored, and back.
import { isUtf8 } from 'node:buffer';
import type { OutgoingHttpHeaders } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import type { StoredResponse } from '@ordermill/eventing/event-sourcing';
import type { ParameterizedContext } from 'koa';
import { HttpProblem } from './errors.js';

type Context = Pick<ParameterizedContext, 'body' | 'message' | 'remove' | 'res' | 'respond' | 'response' | 'set' | 'status'>;

/** A stored header that says that the stored body is base64. Every other body is stored as text, so that erasure can rewrite it. */
const encodingHeader = 'X-Ordermill-Body-Encoding';
/** Koa and Node set these for the body that is sent, whose length changes with an erasure. */
const framingHeaders: ReadonlySet<string> = new Set(['content-length', 'transfer-encoding']);
const statusesWithoutBody: ReadonlySet<number> = new Set([204, 205, 304]);

/** The response of a request, from the moment before its route runs. */
export class ResponseDraft {
  private readonly headers: OutgoingHttpHeaders;
  private readonly statusCode: number;
  /** Koa has no public way to forget that a status or a null body was set, and both change what a later body does. */
  private readonly koaFields: object;

  constructor(private readonly ctx: Context) {
    const { _body, _explicitStatus, _explicitNullBody } = ctx.response as unknown as Readonly<Record<string, unknown>>;
    this.koaFields = { _body, _explicitStatus, _explicitNullBody };
    this.headers = ctx.res.getHeaders();
    this.statusCode = ctx.res.statusCode;
  }

  /** Whether the route has set neither a status nor a body. */
  get isBlank(): boolean {
    return this.ctx.status === this.statusCode && this.ctx.body === undefined;
  }

  /** Undoes what a route has set, so that nothing remains of an attempt that was rolled back. */
  reset(): void {
    const { ctx, headers } = this;
    // Koa closes a stream when another body replaces it.
    if (isStream(ctx.body)) ctx.body = '';
    ctx.status = this.statusCode;
    Object.assign(ctx.response, this.koaFields);
    for (const name of Object.keys(this.changedHeaders())) {
      const original = headers[name.toLowerCase()];
      if (original === undefined) ctx.res.removeHeader(name);
      else ctx.res.setHeader(name, original);
    }
  }

  /**
   * Runs a route, and rejects if it writes to the connection itself. The connection is then closed before the first byte, because the
   * client must not read of a success that is rolled back.
   */
  async guard(route: () => Promise<unknown>): Promise<void> {
    const { ctx } = this;
    const { res } = ctx;
    // oxlint-disable-next-line typescript/unbound-method -- It is called on `res`, and put back there.
    const { writeHead } = res;
    // Node calls this method before the first `write` or `end` too.
    const destroyFirst = (...parameters: unknown[]): typeof res => {
      res.destroy();
      return Reflect.apply(writeHead, res, parameters) as typeof res;
    };
    res.writeHead = destroyFirst;
    const [outcome] = await Promise.allSettled([route()]);
    res.writeHead = writeHead;
    if (res.headersSent || ctx.respond === false) {
      res.destroy();
      throw cannotStore('writes to ctx.res itself');
    }
    if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** What Koa would send now. Rejects for a stream. */
  async read(): Promise<StoredResponse> {
    const bytes = await readBytes(this.ctx);
    const headers = this.changedHeaders();
    for (const name of Object.keys(headers)) if (framingHeaders.has(name.toLowerCase())) delete headers[name];
    // The text type of PostgreSQL holds only UTF-8 without the character 0.
    const isText = isUtf8(bytes) && !bytes.includes(0);
    if (!isText) headers[encodingHeader] = 'base64';
    // A header with several values is stored as a list. The column is JSON, and every release passes its values to `ctx.set`.
    return {
      status: this.ctx.status,
      headers: headers as StoredResponse['headers'],
      body: bytes.toString(isText ? 'utf8' : 'base64'),
    };
  }

  /** Replaces the response with a stored one. */
  write({ status, headers: stored, body }: StoredResponse): void {
    const { ctx } = this;
    const { [encodingHeader]: encoding, ...headers } = stored;
    this.reset();
    const hadType = ctx.res.hasHeader('Content-Type');
    ctx.status = status;
    ctx.body = encoding === 'base64' ? Buffer.from(body, 'base64') : body;
    // Koa has guessed a type from the body.
    if (!hadType) ctx.remove('Content-Type');
    ctx.set(headers);
  }

  /** A header that was removed has an empty list, for which Node sends nothing. */
  private changedHeaders(): Record<string, string | string[]> {
    const { res } = this.ctx;
    const changed: Record<string, string | string[]> = {};
    for (const name of Object.keys(this.headers)) if (!res.hasHeader(name)) changed[name] = [];
    // HTTP/2 has only names in lower case, and so lacks this method.
    const names = (res as { getRawHeaderNames?: () => string[] }).getRawHeaderNames?.() ?? res.getHeaderNames();
    for (const name of names) {
      const value = res.getHeader(name);
      if (isDeepStrictEqual(value, this.headers[name.toLowerCase()])) continue;
      changed[name] = Array.isArray(value) ? value : String(value);
    }
    return changed;
  }
}

/** Follows the function `respond` of Koa, which also corrects the type of a response without a body. */
const readBytes = async (ctx: Context): Promise<Buffer> => {
  const body: unknown = ctx.body;
  if (statusesWithoutBody.has(ctx.status) || body === null) {
    ctx.remove('Content-Type');
    return Buffer.alloc(0);
  }
  if (body === undefined) {
    ctx.response.type = 'text';
    return Buffer.from(ctx.message || String(ctx.status));
  }
  if (Buffer.isBuffer(body)) return body;
  if (typeof body === 'string') return Buffer.from(body);
  if (body instanceof Blob) return Buffer.from(await body.arrayBuffer());
  if (isStream(body)) throw cannotStore('answers with a stream');
  return Buffer.from(JSON.stringify(body));
};

const isStream = (body: unknown): boolean =>
  body instanceof ReadableStream ||
  body instanceof Response ||
  typeof (body as { pipe?: unknown } | null | undefined)?.pipe === 'function';

const cannotStore = (fault: string): HttpProblem =>
  new HttpProblem(
    500,
    'internal_error',
    `This route ${fault}, so its response cannot be stored for an Idempotency-Key, and its transaction was rolled back. ` +
      'Set ctx.body to an object, a string or a Buffer, or serve the download from a GET route.',
  );
