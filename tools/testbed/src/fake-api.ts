import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { PassThrough, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { type Operation, operations } from '@ordermill/contracts';

export interface ApiRequest {
  /** `GET /api/orders?limit=50` */
  readonly line: string;
  readonly token: string | undefined;
  readonly body: unknown;
}
type Answer = readonly [status: number, body?: object];

interface FakeTerminal {
  readonly env: Readonly<Record<string, string>>;
  readonly stdin: PassThrough & { readonly isTTY: boolean };
  readonly stdout: Screen;
  readonly stderr: Screen;
  readonly interrupted: AbortSignal;
  readonly pause: () => Promise<void>;
}

/** The program under test. Resolves with the exit code. */
type RunCommand = (args: readonly string[], terminal: FakeTerminal) => Promise<number>;

interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly interrupt?: AbortController;
  /** What the operator types; without it the command is not interactive. */
  readonly input?: string;
}

/** An HTTP server in place of the API. It fails the test when a request or an answer breaks the contract. */
export class FakeApi {
  url = '';
  requests: ApiRequest[] = [];
  answer: (request: ApiRequest) => Answer = () => [500];
  private violations: string[] = [];
  private readonly server: Server;

  constructor(private readonly run: RunCommand) {
    this.server = createServer((request, response) => {
      void text(request).then((body) => {
        const line = `${request.method} ${request.url}`;
        const received = {
          line,
          token: request.headers.authorization,
          body: body === '' ? undefined : (JSON.parse(body) as unknown),
        };
        this.requests.push(received);
        const answer = this.answer(received);
        this.violations.push(...violationsIn(received, answer));
        const [status, content] = answer;
        response.writeHead(status, { 'content-type': 'application/json' }).end(content && JSON.stringify(content));
      });
    });
  }

  get lines(): readonly string[] {
    return this.requests.map(({ line }) => line);
  }

  /** Gives these answers in turn, and the last one to all later requests. */
  answerWith(...answers: readonly Answer[]): void {
    let next = 0;
    this.answer = () => answers[Math.min(next++, answers.length - 1)] ?? [500];
  }

  /** Runs a command. `stderr` is what stays on the screen, `progress` the lines that were cleared. */
  async ordermill(args: readonly string[], { env = {}, interrupt = new AbortController(), input }: RunOptions = {}) {
    const [stdout, stderr] = [new Screen(), new Screen()];
    const stdin = Object.assign(new PassThrough(), { isTTY: input !== undefined });
    stdin.end(input);
    const interrupted = interrupt.signal;
    const code = await this.run(args, {
      env: { ORDERMILL_URL: this.url, ORDERMILL_TOKEN: 'secret', ...env },
      stdin,
      stdout,
      stderr,
      interrupted,
      pause: async () => {
        await setImmediate();
        interrupted.throwIfAborted();
      },
    });
    return { code, stdout: stdout.text, ...drawn(stderr.text) };
  }

  async start(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    const address = this.server.address();
    this.url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  }

  reset(): void {
    const { violations } = this;
    [this.requests, this.violations] = [[], []];
    assert.deepEqual(violations, []);
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}

/** Starts one API for the tests of a suite. */
export const useFakeApiFor = (run: RunCommand): FakeApi => {
  const api = new FakeApi(run);
  before(() => api.start());
  afterEach(() => api.reset());
  after(() => api.stop());
  return api;
};

class Screen extends Writable {
  readonly isTTY = true;
  text = '';

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text += chunk.toString();
    done();
  }
}

/** Separates what stays on the screen from the lines that were cleared. */
const drawn = (output: string) => {
  const parts = output.split('\r\u001B[K');
  const last = parts.pop() ?? '';
  const lineStart = (part: string): number => part.lastIndexOf('\n') + 1;
  return {
    stderr: parts.map((part) => part.slice(0, lineStart(part))).join('') + last,
    progress: parts.map((part) => part.slice(lineStart(part))).filter(Boolean),
  };
};

const violationsIn = ({ line, body }: ApiRequest, [status, content]: Answer): readonly string[] => {
  const [method = '', target = ''] = line.split(' ');
  const { pathname, searchParams } = new URL(target, 'http://localhost');
  const operation = operationAt(method.toLowerCase(), pathname);
  if (!operation) return [`${line}: there is no such operation`];
  const query = Object.fromEntries(searchParams);
  const checks = {
    query: operation.query ? operation.query.safeParse(query) : { success: searchParams.size === 0 },
    body:
      operation.body && !(operation.bodyOptional && body === undefined)
        ? operation.body.safeParse(body)
        : { success: body === undefined },
    answer:
      status < 300 && operation.responses[status]?.body ? operation.responses[status].body.safeParse(content) : { success: true },
  };
  return Object.entries(checks).flatMap(([name, { success, ...rest }]) =>
    success ? [] : [`${line}: ${name}: ${JSON.stringify(rest)}`],
  );
};

const operationAt = (method: string, path: string): Operation | undefined => {
  const candidates = Object.values(operations).filter((operation) => operation.method === method);
  const matches = (template: string): boolean => new RegExp(`^${template.replaceAll(/\{\w+\}/g, '[^/]+')}$`).test(path);
  return candidates.find((operation) => operation.path === path) ?? candidates.find((operation) => matches(operation.path));
};
