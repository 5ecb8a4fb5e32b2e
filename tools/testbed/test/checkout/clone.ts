import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { freePort, ShellCommand, temporaryDirectory } from '../../src/index.js';
import { commitFiles, env, shell } from '../support/newcomer.js';

/** A new clone of this checkout, in which nothing is installed or built yet. */
export class Clone {
  readonly folder: string;
  readonly url: string;
  private readonly commands: ShellCommand[] = [];

  private constructor(
    private readonly parent: string,
    readonly port: number,
  ) {
    this.folder = join(parent, 'my shop');
    this.url = `http://localhost:${port}`;
  }

  static async create(): Promise<Clone> {
    const clone = new Clone(await temporaryDirectory('ordermill-clone-'), await freePort());
    await shell(`git clone -q '${await commitFiles(clone.parent)}' '${clone.folder}'`, clone.parent);
    return clone;
  }

  path(file: string): string {
    return join(this.folder, file);
  }

  run(command: string): Promise<string> {
    return shell(command, this.folder);
  }

  /** Runs the command line, which first installs and compiles what it needs. */
  printVersion(): Promise<string> {
    return this.run('npm run --silent ordermill -- --version');
  }

  /** Starts a command that runs until `reset`, and resolves when it has printed `text`. */
  async start(command: string, text = 'ordermill ready'): Promise<ShellCommand> {
    const running = new ShellCommand(`exec ${command}`, { cwd: this.folder, env: { ...env, PORT: String(this.port) } });
    this.commands.push(running);
    await running.printed(text);
    return running;
  }

  /** What only developers need, as far as the clone has it. */
  listDevelopmentTools(): readonly string[] {
    const tools = ['node_modules/mocha', 'node_modules/playwright-core', 'packages/kernel/dist'];
    return tools.filter((tool) => existsSync(this.path(tool)));
  }

  /** Ends the commands and undoes the edits. What is installed and built stays. */
  async reset(): Promise<void> {
    await Promise.all(this.commands.splice(0).map((command) => command.end('SIGTERM')));
    await this.run('git checkout -q .; git clean -fdq');
  }

  remove(): Promise<void> {
    return rm(this.parent, { recursive: true });
  }
}
