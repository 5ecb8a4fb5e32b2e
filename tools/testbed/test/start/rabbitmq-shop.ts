import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'chai';
import { type Environment, type Program, repository, startProgram } from '../../src/index.js';

/** Runs what `npm start -- --rabbitmq` runs. */
export const startCommand = (env: Environment, ...options: readonly string[]): Program => {
  const { RABBITMQ_SERVER = '', HOME = '' } = process.env;
  return startProgram(join(repository, 'scripts/start.mjs'), { RABBITMQ_SERVER, HOME, ...env }, ['--rabbitmq', ...options]);
};

export interface Shop {
  readonly program: Program;
  readonly url: string;
  /** The address of RabbitMQ's management pages. */
  readonly pages: string;
  /** Calls RabbitMQ's management API with the login that the command has printed. */
  readonly manage: <Body>(path: string, options?: { readonly method: string; readonly body: object }) => Promise<Body>;
}

export const startShop = async (env: Environment, ...options: readonly string[]): Promise<Shop> => {
  const program = startCommand(env, ...options);
  const line = await program.says(/management pages on (.*)\n/);
  const [, pages = '', user, password] = /^(\S+) \(user (\w+), password (\w+)\)$/.exec(line) ?? expect.fail(line);
  const headers = { authorization: `Basic ${btoa(`${user}:${password}`)}`, 'content-type': 'application/json' };
  const manage: Shop['manage'] = async (path, request) => {
    const answer = await fetch(`${pages}/api/${path}`, {
      headers,
      ...(request && { ...request, body: JSON.stringify(request.body) }),
    });
    const text = await answer.text();
    expect(answer.ok, text).to.equal(true);
    return JSON.parse(text || 'null') as never;
  };
  return { program, url: await program.says(/^ordermill ready on (\S+)\n/m), pages, manage };
};

export interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
}

/** Leaves out zombies, which have ended. */
const listProcesses = (): readonly Process[] => {
  const listing = execFileSync('ps', ['-A', '-ww', '-o', 'pid=,ppid=,stat=,command='], { encoding: 'utf8' });
  return [...listing.matchAll(/^ *(\d+) +(\d+) [^Z\s]\S* +(.*)$/gm)].map(([, pid, parent, command = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    command,
  }));
};

export const listDescendants = ({ child }: Program): readonly Process[] => {
  const all = listProcesses();
  const below = (pid: number | undefined): readonly Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((each) => [each, ...below(each.pid)]);
  return below(child.pid);
};

export const listSurvivors = (earlier: readonly Process[]): readonly Process[] =>
  listProcesses().filter((now) => earlier.some(({ pid, command }) => pid === now.pid && command === now.command));
