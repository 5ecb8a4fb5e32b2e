import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Context } from 'koa';

interface Compressed {
  readonly gzip?: Buffer | undefined;
  readonly br?: Buffer | undefined;
}

/** A file in memory. */
export interface StaticFile extends Compressed {
  /** Its extension. */
  readonly type: string;
  readonly etag: string;
  readonly identity: Buffer;
}

export const staticFile = (type: string, identity: Buffer, compressed: Compressed): StaticFile => {
  const etag = `"${createHash('sha256').update(identity).digest('base64url').slice(0, 22)}"`;
  return { type, etag, identity, ...compressed };
};

/**
 * Reads the files in a directory, by paths such as `/assets/app.js`, with their compressed forms `.gz` and `.br`. They stay in memory, because a new
 * build can change and delete them while the program runs.
 */
export const readStaticFiles = (directory: string): ReadonlyMap<string, StaticFile> => {
  const found = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const names = found.filter((name) => !name.startsWith('.') && statSync(join(directory, name)).isFile());
  const contents = new Map(names.map((name) => [name, readFileSync(join(directory, name))]));
  const files = [...contents]
    .filter(([name]) => !/\.(?:gz|br)$/.test(name))
    .map(([name, content]) => {
      const br = contents.get(`${name}.br`);
      // Browsers accept only gzip over plain HTTP. It is quick to compute, so a package need not ship both forms.
      const compressed = { gzip: contents.get(`${name}.gz`) ?? (br && gzipSync(content)), br };
      return [`/${name}`, staticFile(extname(name), content, compressed)] as const;
    });
  return new Map(files);
};

/** Sends the file in the best encoding that the client accepts, or 304 if the client has it. */
export const sendFile = (ctx: Context, file: StaticFile): void => {
  ctx.status = 200;
  ctx.type = file.type;
  ctx.set({ ETag: file.etag, Vary: 'Accept-Encoding' });
  if (ctx.fresh) return void (ctx.status = 304);
  const encoding = (['br', 'gzip'] as const).find((name) => file[name] && ctx.acceptsEncodings(name));
  if (encoding) ctx.set('Content-Encoding', encoding);
  ctx.body = file[encoding ?? 'identity'];
};
