import { consoleResponse, type Operation, systemOperations } from '@ordermill/contracts/library';
import { isError } from '@ordermill/kernel';
import type { Command } from 'commander';
import { z } from 'zod';
import { CommandFailure, type Progress, ProgressBar, type Terminal, warn } from './terminal.js';

/** What every command works with. */
export interface Session extends Terminal {
  readonly client: Client;
  /** Print results as JSON. */
  readonly json: boolean;
  /** How the user calls this program, such as `ordermill`. Hints that name another command begin with it. */
  readonly programName: string;
}

export interface ConnectionOptions {
  readonly url?: string;
  readonly token?: string;
  readonly json?: true;
  readonly namespace?: string;
}

/** Finds the address and the token in the options, then in the environment. */
export const connect = (program: Command, terminal: Terminal): Session => {
  const options = program.opts<ConnectionOptions>();
  const { env, interrupted } = terminal;
  const url = firstSet(options.url, env['ORDERMILL_URL']) ?? `http://${hostOf(env['HOST'])}:${firstSet(env['PORT'], '8000')}`;
  if (!/^https?:\/\/[^@]*$/i.test(url) || !URL.canParse(url))
    throw new CommandFailure('--url must be a URL such as http://localhost:8000, without a user and password.');
  const token = firstSet(options.token, env['ORDERMILL_TOKEN'], adminToken(env['AUTH_STATIC_TOKENS']));
  if (token === undefined) throw new CommandFailure(`There is no token. ${passToken}`);
  if (!/^[!-~]+$/.test(token)) throw new CommandFailure(`The token contains an invalid character. ${passToken}`);
  const client = new Client(url, token, interrupted, options.namespace);
  // Without the address, a hint would act on another system. The token is never printed.
  const address = program.getOptionValueSource('url') === 'cli' ? ` --url ${quoteForShell(url)}` : '';
  return { ...terminal, client, json: options.json === true, programName: describeCall(program.name(), env) + address };
};

/** A program that was started through npm is usually not on the user's PATH. */
const describeCall = (name: string, env: Terminal['env']): string => {
  if (env['npm_lifecycle_event'] === name) return `npm run -s ${name} --`;
  const isNpx = env['npm_command'] === 'exec' && env['npm_lifecycle_script']?.replaceAll(/["']/g, '') === name;
  return isNpx ? `npx ${name}` : name;
};

const quoteForShell = (url: string): string => (/^[\w:/.-]+$/.test(url) ? url : `'${url.replaceAll("'", '%27')}'`);

const passToken = 'Pass the token of an admin with --token or ORDERMILL_TOKEN.';

/** An empty variable counts as unset. */
const firstSet = (...values: readonly (string | undefined)[]): string | undefined =>
  values.map((value) => value?.trim()).find((value) => value);

const hostOf = (host = ''): string => (['', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host);

/** Finds an admin's token in a list such as `TOKEN=USER:ROLE,TOKEN=USER:ROLE`. */
const adminToken = (tokens = ''): string | undefined =>
  tokens
    .split(',')
    .map((entry) => /^(\S+)=[^\s=:]+:admin$/.exec(entry.trim())?.[1])
    .find((token) => token !== undefined);

/** The API returned an error, or did not respond. */
export class ApiFailure extends CommandFailure {
  override readonly name = 'ApiFailure';

  /** `status` is undefined when there was no response. */
  constructor(
    message: string,
    readonly status?: number,
  ) {
    super(message);
  }

  get isTemporary(): boolean {
    return this.status === undefined || this.status === 429 || this.status >= 500;
  }
}

type Texts = Readonly<Record<string, string | undefined>>;

interface Input<Params extends z.ZodType, Query extends z.ZodType, Body extends z.ZodType> {
  readonly params?: z.input<Params>;
  readonly query?: z.input<Query>;
  readonly body?: z.input<Body>;
}

interface Page<Item> {
  readonly data: readonly Item[];
  readonly nextCursor: string | null;
  readonly unavailable?: readonly string[];
  readonly reasons?: readonly string[] | undefined;
}

const milliseconds = { answer: 60_000, answerAfterInterrupt: 5_000, betweenPolls: 200, maxSilence: 60_000 };

/** Calls operations of the API. Every failure is an ApiFailure. */
export class Client {
  private isNamespaceChecked = false;

  /** With `namespace`, the first call checks that the console serves that namespace, and fails otherwise. */
  constructor(
    private readonly url: string,
    private readonly token: string,
    private readonly interrupted: AbortSignal,
    private readonly namespace?: string,
  ) {}

  /** Resolves with the parsed response. Ctrl-C aborts only a GET, so that the outcome of a change is always known. */
  async call<Params extends z.ZodObject, Query extends z.ZodObject, Body extends z.ZodType, Answer extends z.ZodType>(
    operation: Operation<Params, Query, Body>,
    answer: Answer,
    { params = {} as z.input<Params>, query = {} as z.input<Query>, body }: Input<Params, Query, Body> = {},
  ): Promise<z.output<Answer>> {
    if (this.namespace !== undefined && !this.isNamespaceChecked) await this.expectNamespace(this.namespace);
    const path = operation.path.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(params[name])));
    const search = new URLSearchParams();
    for (const [name, value] of Object.entries(query as Texts)) if (value !== undefined) search.set(name, value);
    const text = await this.request(operation.method, search.size > 0 ? `${path}?${search.toString()}` : path, body);
    const parsed = answer.safeParse(text === '' ? undefined : parseJson(text));
    if (parsed.success) return parsed.data;
    const reason = z.prettifyError(parsed.error);
    throw new CommandFailure(`${this.url} sent an answer that this version of ordermill cannot read:\n${reason}`);
  }

  /** Loads pages until there are `limit` items or no more pages. Asks for the largest pages that the API allows. */
  async list<Query extends z.ZodObject<{ limit: z.ZodType; cursor: z.ZodType }>, Item>(
    operation: Operation<z.ZodObject, Query>,
    page: z.ZodType<Page<Item>>,
    query: z.input<Query>,
    limit: number,
    params: Texts = {},
  ): Promise<Page<Item> & { readonly unavailable: readonly string[] }> {
    const largestPage = Number(operation.query?.shape.limit.meta()?.['maximum']);
    const data: Item[] = [];
    const unavailable = new Set<string>();
    let cursor: string | undefined;
    for (;;) {
      const size = String(Math.min(limit - data.length, largestPage));
      const next = await this.call(operation, page, { params, query: { ...query, limit: size, cursor } });
      data.push(...next.data);
      for (const service of next.unavailable ?? []) unavailable.add(service);
      if (next.nextCursor === null || data.length >= limit)
        return { data, nextCursor: next.nextCursor, unavailable: [...unavailable], reasons: next.reasons };
      cursor = next.nextCursor;
    }
  }

  private async expectNamespace(wanted: string): Promise<void> {
    const answer = parseJson(await this.request('get', systemOperations.getConsole.path, undefined));
    const found = consoleResponse.safeParse(answer).data?.namespace ?? 'ordermill';
    if (found !== wanted)
      throw new CommandFailure(
        `${this.url} serves the namespace ${found}. Start a console with --namespace ${wanted}, and pass its address with --url.`,
      );
    this.isNamespaceChecked = true;
  }

  private async request(method: Operation['method'], path: string, body: unknown): Promise<string> {
    // The limit is on silence, because a large export can take longer.
    const ms = this.interrupted.aborted ? milliseconds.answerAfterInterrupt : milliseconds.answer;
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(new Error(`nothing arrived for ${ms / 1_000} s`)), ms);
    let text = '';
    try {
      const response = await fetch(new URL(path, this.url), {
        method: method.toUpperCase(),
        headers: { authorization: `Bearer ${this.token}`, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal: method === 'get' ? AbortSignal.any([silence.signal, this.interrupted]) : silence.signal,
      });
      for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += part;
        timer.refresh();
      }
      if (response.ok) return text;
      throw this.failureOf(response.status, text);
    } catch (error) {
      if (error instanceof CommandFailure) throw error;
      if (method === 'get') this.interrupted.throwIfAborted();
      if (text !== '') throw new ApiFailure(`The answer from ${this.url} was cut off: ${reasonOf(error)}. Its log may say why.`);
      throw new ApiFailure(`No answer from ${this.url}: ${reasonOf(error)}. Set the address with --url or ORDERMILL_URL.`);
    } finally {
      clearTimeout(timer);
    }
  }

  private failureOf(status: number, text: string): ApiFailure {
    if (status === 401) return new ApiFailure(`${this.url} rejects the token. ${passToken}`, status);
    const problem = z.object({ detail: z.string() }).safeParse(parseJson(text));
    return new ApiFailure(`${problem.data?.detail ?? `${this.url} answered with an error.`} (${status})`, status);
  }
}

/** Undefined if the text is not JSON. */
const parseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

const reasonOf = (error: unknown): string => {
  const cause = isError(error) && isError(error.cause) ? error.cause : error;
  return isError(cause) ? cause.message || cause.name : String(cause);
};

/**
 * Loads the state of a job five times a second and shows its progress. Resolves with the last state when the job is over or the command is
 * interrupted. The API may restart meanwhile; rejects when it has not answered for a minute.
 */
export const follow = async <State>(
  { stderr, interrupted, pause }: Session,
  first: State,
  {
    load,
    isOver,
    progressOf,
    warningOf,
  }: {
    readonly load: () => Promise<State>;
    readonly isOver: (state: State) => boolean;
    readonly progressOf: (state: State) => Progress;
    /** Printed when it changes. Unlike the progress bar, it also reaches a log file. */
    readonly warningOf?: (state: State) => string | undefined;
  },
): Promise<State> => {
  const bar = new ProgressBar(stderr);
  let state = first;
  let answeredAt = performance.now();
  let silence: string | undefined;
  let warned: string | undefined;
  try {
    while (!isOver(state)) {
      const warning = warningOf?.(state);
      if (warning !== undefined && warning !== warned) {
        bar.clear();
        warn({ stderr }, warning);
        warned = warning;
      }
      const progress = progressOf(state);
      bar.show({ ...progress, label: silence ?? progress.label });
      await pause(milliseconds.betweenPolls);
      try {
        state = await load();
        answeredAt = performance.now();
        silence = undefined;
      } catch (error) {
        const isSilent = error instanceof ApiFailure && error.isTemporary;
        if (!isSilent || performance.now() - answeredAt > milliseconds.maxSilence) throw error;
        silence = error.message;
      }
    }
  } catch (error) {
    if (!interrupted.aborted) throw error;
  } finally {
    bar.clear();
  }
  return state;
};
