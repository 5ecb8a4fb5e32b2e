import { createLogger, HttpServer } from '@ordermill/http-kit';
import { until } from '@ordermill/testbed';
import { OperationsConsole, type ConsoleOptions } from '../../src/operations-console.js';

type Fields = Readonly<Record<string, unknown>>;

export interface Answer<Body> {
  readonly status: number;
  readonly body: Body;
}

export interface TestConsole {
  readonly url: string;
  readonly call: <Body = Fields>(method: string, path: string, body?: object, authorization?: string) => Promise<Answer<Body>>;
  /** The items of a list, as soon as they are as expected. */
  readonly list: <Item = Fields>(path: string, isExpected?: (items: readonly Item[]) => boolean) => Promise<readonly Item[]>;
  readonly close: () => Promise<void>;
}

export const openConsole = async (
  options: Omit<ConsoleOptions, 'authenticate'> & Partial<ConsoleOptions>,
): Promise<TestConsole> => {
  const operations = new OperationsConsole({
    log: createLogger('error'),
    authenticate: () => ({ userId: 'ann', roles: ['admin'] }),
    ...options,
  });
  const server = new HttpServer(operations.listener);
  const url = `http://127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
  const call: TestConsole['call'] = async (method, path, body, authorization = 'admin') => {
    const headers = { authorization, 'content-type': 'application/json' };
    const answer = await fetch(`${url}/api/ops${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) });
    const text = await answer.text();
    return { status: answer.status, body: (text ? JSON.parse(text) : undefined) as never };
  };
  return {
    url,
    call,
    list: (path, isExpected = () => true) => {
      const read = async (): Promise<never[]> => {
        const { status, body } = await call<{ data: never[]; unavailable: string[] }>('GET', path);
        if (status !== 200 || body.unavailable.length > 0) throw new Error(`${path}: ${JSON.stringify(body)}`);
        return body.data;
      };
      return until(read, isExpected, { goal: `${path} meets ${String(isExpected)}`, pauseMs: 100 });
    },
    close: async () => {
      await server.drain(0);
      await operations.close();
    },
  };
};
