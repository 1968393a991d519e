import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, realpath, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { Program } from '../support/program.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { removeTree } from '../support/remove-tree.js';

const run = promisify(execFile);

/** A user's project, in a folder outside this repository whose name contains a space. */
export class Project {
  private constructor(
    readonly folder: string,
    private readonly node: string,
  ) {}

  static async create(): Promise<Project> {
    const project = new Project(await realpath(await mkdtemp(join(tmpdir(), 'their project '))), process.execPath);
    await project.write('package.json', '{ "name": "theirs", "version": "1.0.0", "private": true }');
    return project;
  }

  /** Returns the same project, run by another Node executable. */
  on(node: string): Project {
    return new Project(this.folder, node);
  }

  async write(file: string, text: string): Promise<void> {
    await mkdir(dirname(join(this.folder, file)), { recursive: true });
    await writeFile(join(this.folder, file), text);
  }

  /** Runs the project's Node with these arguments, and returns its stdout. */
  async run(...args: readonly string[]): Promise<string> {
    return (await run(this.node, args, { cwd: this.folder, env: this.environment(), timeout: 120_000 })).stdout;
  }

  /** Runs another program, such as a package manager, and returns its stdout and stderr. */
  async execute(program: string, ...args: readonly string[]): Promise<string> {
    const env = withRegistryAccess(() => this.environment());
    const { stdout, stderr } = await run(program, args, { cwd: this.folder, env, timeout: 400_000 });
    return stdout + stderr;
  }

  /** Starts a command that may call `runNode`, and stops it when the test ends. */
  start(command: readonly string[], variables: NodeJS.ProcessEnv = {}): Program {
    const unset = Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined]));
    const env = {
      ...unset,
      ...this.environment(),
      KUBERNETES_SERVICE_HOST: '',
      SYNOD_OPERATOR: '127.0.0.1:0',
      NO_COLOR: '1',
      ...variables,
    };
    const program = new Program(command, env, this.folder);
    onTestFinished(async () => void (await program.kill('SIGTERM')));
    return program;
  }

  async install(...args: readonly string[]): Promise<void> {
    const env = withRegistryAccess(() => this.environment());
    await run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...args], { cwd: this.folder, env });
  }

  remove(): Promise<void> {
    return removeTree(this.folder);
  }

  /** npm and its scripts run on the project's Node, without the variables of the npm that runs the tests. */
  private environment(): NodeJS.ProcessEnv {
    const own = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$|NODE_ENV$|NODE_OPTIONS$|NODE_PATH$|VITEST)/i.test(name));
    return { ...Object.fromEntries(own), PATH: [dirname(this.node), process.env.PATH].join(delimiter) };
  }
}
