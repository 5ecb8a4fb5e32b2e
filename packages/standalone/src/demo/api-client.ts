import { setTimeout as sleep } from 'node:timers/promises';
import { ExplainedError } from '@ordermill/service-kit/internal';

const maxPauseMs = 250;
const maxWaitMs = 120_000;

/** Calls the HTTP API with one token. Every method rejects when `signal` aborts. */
export class ApiClient {
  constructor(
    private readonly url: string,
    private readonly token: string,
    private readonly signal: AbortSignal,
  ) {}

  async post<Body>(path: string, body: object = {}): Promise<Body> {
    const headers = { 'Content-Type': 'application/json' };
    const response = await this.send(path, { method: 'POST', headers, body: JSON.stringify(body) }, [200, 201]);
    return (await response.json()) as Body;
  }

  async delete(path: string): Promise<void> {
    await this.send(path, { method: 'DELETE' }, [200]);
  }

  /** Submits a form as a browser does, and expects a redirect. */
  async submit(path: string, fields: Readonly<Record<string, string>>): Promise<void> {
    await this.send(path, { method: 'POST', body: new URLSearchParams(fields), redirect: 'manual' }, [303]);
  }

  /** Reads the path until it exists and passes the test, because the services react to each other's events a moment later. */
  async waitFor<Body>(path: string, isReached: (body: Body) => boolean = () => true): Promise<Body> {
    const deadline = performance.now() + maxWaitMs;
    for (let pauseMs = 10; performance.now() < deadline; pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
      const response = await this.send(path, {}, [200, 404]);
      const body = (await response.json()) as Body;
      if (response.ok && isReached(body)) return body;
      await sleep(pauseMs, undefined, { signal: this.signal });
    }
    throw new ExplainedError(`The sample orders were not added: ${path} did not reach the expected state`);
  }

  private async send(path: string, request: Request, expected: readonly number[]): Promise<Response> {
    const headers = { ...request.headers, Authorization: `Bearer ${this.token}` };
    const response = await fetch(`${this.url}${path}`, { ...request, headers, signal: AbortSignal.any([this.signal]) });
    if (expected.includes(response.status)) return response;
    const call = `${request.method ?? 'GET'} ${path}`;
    throw new ExplainedError(`The sample orders were not added: ${call} answered ${response.status} ${await response.text()}`);
  }
}

type Request = Omit<RequestInit, 'headers'> & { readonly headers?: Readonly<Record<string, string>> };
