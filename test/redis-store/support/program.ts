import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { onTestFailed } from 'vitest';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Where a program lies that users run, such as `main.js`. */
export const built = (name: string): string => join(folder('../../../packages/redis-store/dist/'), name);

/** Where a program of the bench lies. */
export const builtBench = (name: string): string => join(folder('../../bench/dist/'), name);

/** The same programs, joined into few files before the tests: processes start several times as fast. */
export const BUNDLED = folder('../../dist/redis-store/');

/** So many characters of what a program printed are shown when a test has failed. */
const LAST_WORDS = 2_000;

export class Program {
  /** All that it printed, warnings on stderr among it. */
  output = '';
  #stdout = '';
  /** True once all output has been read. The exit code can arrive earlier. */
  #isClosed = false;
  readonly child: ChildProcess;
  readonly code: Promise<number | null>;
  #changed = (): void => {};

  constructor([program, ...args]: readonly string[], environment: NodeJS.ProcessEnv, directory = process.cwd()) {
    const env = { ...process.env, ...environment };
    this.child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe'], env, cwd: directory });
    this.code = once(this.child, 'close').then(([code]) => {
      this.#isClosed = true;
      this.#changed();
      return code;
    });
    this.child.stdout!.setEncoding('utf8').on('data', (text: string) => {
      this.#stdout += text;
    });
    for (const stream of [this.child.stdout!, this.child.stderr!])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        this.#changed();
      });
  }

  /** The lines of JSON on stdout, without the warnings that a busy machine brings on stderr. */
  get rows(): Record<string, unknown>[] {
    const lines = this.#stdout.trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line));
  }

  /** Resolves once the output holds it. */
  async prints(expected: string | RegExp): Promise<void> {
    while (!(typeof expected === 'string' ? this.output.includes(expected) : expected.test(this.output))) {
      if (this.#isClosed) throw new Error(`ended without ${expected}:\n${this.output}`);
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
  }

  /** How it ended, and all that it printed. */
  async ending(): Promise<readonly [code: number | null, output: string]> {
    return [await this.code, this.output];
  }
}

/** `name` is one of the bundled programs, or the path of another. */
export const programCalled = (name: string, ...args: readonly string[]): readonly string[] => [
  process.execPath,
  resolve(BUNDLED, name),
  ...args,
];

/** A test that waits in vain says no more than that: the last words of its programs say why. */
export const tellIfTestFails = (programs: readonly Program[]): void =>
  onTestFailed(() => {
    for (const { child, output } of programs) console.error(`${child.spawnargs.slice(1).join(' ')}\n${output.slice(-LAST_WORDS)}`);
  });

/** A directory with the file of a deployment of three nodes on free ports, and the programs that a test starts. */
export class Workshop {
  readonly #running: Program[] = [];

  private constructor(
    readonly directory: string,
    readonly configFile: string,
    /** Of Redis at a, b and c, then of the peers. */
    readonly ports: readonly number[],
  ) {}

  static async open(): Promise<Workshop> {
    const directory = mkdtempSync(join(tmpdir(), 'synod-programs-'));
    const ports = await freePorts(6);
    const workshop = new Workshop(directory, join(directory, 'kv.json'), ports);
    const nodes = ['a', 'b', 'c'].map((id, i) => ({ id, address: `tcp://127.0.0.1:${ports[i + 3]}`, redis: `127.0.0.1:${ports[i]}` }));
    workshop.write('kv.json', { nodes });
    tellIfTestFails(workshop.#running);
    return workshop;
  }

  /** Writes the file of a deployment, and returns its path. */
  write(name: string, changes: object): string {
    const file = join(this.directory, name);
    writeFileSync(file, JSON.stringify({ cluster: 'test', data: 'data', ...changes }));
    return file;
  }

  program(name: string, ...args: readonly string[]): Program {
    return this.programWith({}, name, ...args);
  }

  programWith(environment: NodeJS.ProcessEnv, name: string, ...args: readonly string[]): Program {
    const started = new Program(programCalled(name, ...args), environment);
    this.#running.push(started);
    return started;
  }

  async cli(port: number, ...words: readonly string[]): Promise<string> {
    const [, output] = await this.program('cli.js', '-p', String(port), ...words).ending();
    return output.trim();
  }

  async close(): Promise<void> {
    for (const { child, code } of this.#running) {
      child.kill('SIGKILL');
      await code;
    }
    // Nodes whose parent was killed need a moment to stop, and write until then.
    for (const end = Date.now() + 60_000; ; await sleep(50))
      try {
        return rmSync(this.directory, { recursive: true, force: true });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY' || Date.now() > end) throw error;
      }
  }
}
