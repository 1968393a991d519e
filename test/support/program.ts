import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Returns the path of a program of the store as users run it, such as `main.js`. */
export const built = (name: string): string => join(folder('../../packages/redis-store/dist/'), name);

/** Returns the path of a benchmark program. */
export const builtBench = (name: string): string => join(folder('../bench/dist/'), name);

/** The folder into which `programs-setup.ts` bundles those programs. A bundle starts in less than half the time. */
export const BUNDLED = folder('../dist/redis-store/');

/** Other programs that tests start often, by the name of their bundle. A bundle cannot start the threads or child processes of Synod. */
export const FREQUENT_PROGRAMS = {
  synod: folder('../../packages/operator/dist/command/main.js'),
  secured: folder('../matrix/secured-program.mjs'),
  swapping: folder('../run/swapping-program.mjs'),
};
export const FREQUENT_BUNDLES = folder('../dist/programs/');

/** Returns the path of the bundle that `programs-setup.ts` makes of a frequent program. */
export const bundleOf = (name: keyof typeof FREQUENT_PROGRAMS): string => join(FREQUENT_BUNDLES, `${name}.js`);

/** Returns the command line that runs `name`, which is a bundled program or an absolute path. */
export const programCalled = (name: string, ...args: readonly string[]): readonly string[] => [
  process.execPath,
  resolve(BUNDLED, name),
  ...args,
];

/** Part of the warning of a node that waits for `synod init`. */
const AWAITS_INIT = 'no cluster yet: no initial node has data';
/** The clusters for which that command is running. */
const foundingClusters = new Set<string>();

/** A child process whose output is recorded. */
export class Program {
  /** Everything that it printed, on stdout and stderr. */
  output = '';
  readonly child: ChildProcess;
  /** Resolves with the exit code once all output has been read. */
  readonly code: Promise<number | null>;
  /** Set this to false to leave a node of a new cluster waiting. By default, the test runs `synod init` when the node asks for it. */
  foundsCluster = true;
  #stdout = '';
  #isClosed = false;
  readonly #changes = new EventEmitter().setMaxListeners(0);

  constructor([program, ...args]: readonly string[], environment: NodeJS.ProcessEnv, directory = process.cwd()) {
    const env = { ...process.env, ...environment };
    this.child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe'], env, cwd: directory });
    this.code = once(this.child, 'close').then(([code]) => {
      this.#isClosed = true;
      this.#changes.emit('change');
      return code;
    });
    this.child.stdout!.setEncoding('utf8').on('data', (text: string) => {
      this.#stdout += text;
    });
    for (const stream of [this.child.stdout!, this.child.stderr!])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        this.#changes.emit('change');
        if (!this.foundsCluster || !this.output.slice(-text.length - AWAITS_INIT.length).includes(AWAITS_INIT)) return;
        this.foundsCluster = false;
        this.#runInit(env, directory);
      });
  }

  /** Runs `synod init` as the node's operator would: on its host, with its variables, and only once for a cluster. */
  #runInit(env: NodeJS.ProcessEnv, directory: string): void {
    const address = /answers operators at \w+:\/\/(\S+)/.exec(this.output)?.[1] ?? env.SYNOD_OPERATOR;
    const cluster = JSON.stringify([directory, env.SYNOD_PEERS, env.SYNOD_CLUSTER, env.SYNOD_DATA]);
    if (address === undefined || foundingClusters.has(cluster)) return;
    foundingClusters.add(cluster);
    const { spawnargs } = this.child;
    const onHost = spawnargs.slice(0, Math.max(0, spawnargs.indexOf(process.execPath)));
    const node = [process.execPath, ...spawnargs.filter((word) => word.startsWith('--env-file'))];
    const at = address.replace(/^(0\.0\.0\.0|\[::\])/, '127.0.0.1');
    const init = new Program([...onHost, ...node, bundleOf('synod'), 'init', '--at', at], env, directory);
    void this.code.then(() => init.kill());
    void init.ending().then(([code, output]) => {
      foundingClusters.delete(cluster);
      if (code !== 0 && this.isRunning) console.error(`synod init has failed: ${output}`);
    });
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** The lines of stdout, parsed as JSON. */
  get rows(): Record<string, unknown>[] {
    const lines = this.#stdout.trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line));
  }

  /** Resolves once the output after `offset` contains `expected`. Rejects if the program ends first. */
  async prints(expected: string | RegExp, offset = 0): Promise<void> {
    const matches = (text: string): boolean => (typeof expected === 'string' ? text.includes(expected) : expected.test(text));
    while (!matches(this.output.slice(offset))) {
      if (this.#isClosed) throw new Error(`ended without ${expected}:\n${this.output}`);
      await once(this.#changes, 'change');
    }
  }

  /** Resolves with the exit code and the whole output. */
  async ending(): Promise<readonly [code: number | null, output: string]> {
    return [await this.code, this.output];
  }

  /** Sends a signal, and resolves with the exit code. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.child.kill(signal);
    return this.code;
  }
}
