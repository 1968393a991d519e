import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';

/** With read-ahead, each lookup that misses the page cache reads 600 KB. The option is missing from the library's types. */
export const LMDB_OPTIONS = { encoding: 'binary', overlappingSync: false, eventTurnBatching: false, noReadAhead: true } as const;

/** Empty files beside a file in use. The first remains if the process dies in the synchronous part of its start, and the second later. */
export const MARKER_SUFFIXES = ['-opening', '-open'] as const;

const CHILD_OPTIONS = { stdio: ['ignore', 'pipe', 'ignore'], windowsHide: true } satisfies SpawnOptions;
const OPENED = 'opened the file';
const DAMAGE_EXIT_CODE = 65;
const CRASH_SIGNALS: readonly (string | null)[] = ['SIGSEGV', 'SIGBUS', 'SIGABRT', 'SIGILL', 'SIGFPE', 'SIGTRAP'];

/**
 * `read` reads every record, in short transactions, until the parent ends. `write` begins a write and rolls it back, because only writes
 * read the list of free pages. The program is source text, so that a bundled application needs no further file.
 */
const PROGRAM = `
const [library, path, ...steps] = process.argv.slice(1);
const { open, ABORT } = require(library);
const [db, parent] = [open({ path, ...${JSON.stringify(LMDB_OPTIONS)} }), process.ppid];
db.useReadTransaction().done();
require('node:fs').writeSync(1, '${OPENED}');
try {
  for (let start, count = steps.includes('read') ? 2 : 0; count > 1 && process.ppid === parent; db.resetReadTxn()) {
    count = 0;
    for (const { key } of db.getRange({ start, limit: 1000 })) {
      if (count++ > 0 && !(key > start)) throw new Error('the keys are out of order');
      start = key;
    }
  }
  if (steps.includes('write')) db.transactionSync(() => (db.putSync('~trial', Buffer.alloc(2 ** 16)), db.get('~trial'), ABORT));
} catch {
  process.exit(${DAMAGE_EXIT_CODE});
}
// A module that NODE_OPTIONS preloads may keep the process alive.
process.exit(0);`;

const argumentsFor = (path: string, ...steps: ('read' | 'write')[]): string[] => [
  '--input-type=commonjs',
  '--eval',
  PROGRAM,
  createRequire(import.meta.url).resolve('lmdb'),
  path,
  ...steps,
];

type Verdict = 'intact' | 'damaged' | 'unknown';

/** A check that was killed, or could not open the file, proves nothing. On Windows, a crash has an exit code above 255. */
const verdictOf = (output: string, code: number | null, signal: string | null): Verdict => {
  if (!output.includes(OPENED)) return 'unknown';
  if (code === DAMAGE_EXIT_CODE || (code ?? 0) > 255 || CRASH_SIGNALS.includes(signal)) return 'damaged';
  return code === 0 ? 'intact' : 'unknown';
};

/** The check is a precaution, so a full or read-only disk must not fail the caller. */
const ignoringErrors = (step: () => void): void => {
  try {
    step();
  } catch {}
};

/**
 * LMDB trusts its pages, and may crash on a damaged one. So if the last process died with a file open, a child process reads that file.
 * This happens in the background, unless the process died while it started, and so would never see the result.
 */
export class CrashCheck {
  readonly hasLastStartFailed: boolean;
  readonly #openingMarker: string;
  readonly #openMarker: string;
  #isDue: boolean;
  #startup: NodeJS.Immediate | undefined;
  #child: ChildProcess | undefined;

  constructor(private readonly path: string) {
    [this.#openingMarker, this.#openMarker] = [path + MARKER_SUFFIXES[0], path + MARKER_SUFFIXES[1]];
    [this.hasLastStartFailed, this.#isDue] = [existsSync(this.#openingMarker), existsSync(this.#openMarker)];
  }

  /** Blocks until the whole file is read. Returns true if it is damaged. Without a verdict, a check in the background is due. */
  findsDamageNow(): boolean {
    // If a supervisor ends this long check, that does not count as another failed start.
    this.#markOpen();
    const verdict = this.#run('read', 'write');
    this.#isDue = verdict === 'unknown';
    ignoringErrors(() => renameSync(this.#openMarker, this.#openingMarker));
    return verdict === 'damaged';
  }

  /** Returns true if a fresh process cannot begin a write either. That needs no free space. */
  failsTrialWrite(): boolean {
    return this.#run('write') === 'damaged';
  }

  /** Must be called before the file is opened. `onEnd` receives the result of a check in the background, if one is due. */
  start(onEnd: (isDamaged: boolean) => void): void {
    ignoringErrors(() => writeFileSync(this.#openingMarker, ''));
    this.#startup = setImmediate(() => {
      this.#markOpen();
      // A child that cannot start, as without memory or permission, leaves the check due.
      if (this.#isDue) ignoringErrors(() => this.#runInBackground(onEnd));
    });
  }

  #runInBackground(onEnd: (isDamaged: boolean) => void): void {
    const child = (this.#child = spawn(process.execPath, argumentsFor(this.path, 'read'), CHILD_OPTIONS));
    let output = '';
    child.stdout?.on('data', (chunk) => (output += chunk));
    child.on('error', () => {});
    child.on('close', (code, signal) => {
      if (child.killed) return;
      const verdict = verdictOf(output, code, signal);
      this.#isDue = verdict === 'unknown';
      onEnd(verdict === 'damaged');
    });
  }

  /** An unfinished check remains due. */
  stop(): void {
    clearImmediate(this.#startup);
    this.#child?.kill('SIGKILL');
    this.#markOpen();
    if (!this.#isDue) ignoringErrors(() => rmSync(this.#openMarker));
  }

  #run(...steps: ('read' | 'write')[]): Verdict {
    try {
      const { stdout, status, signal } = spawnSync(process.execPath, argumentsFor(this.path, ...steps), CHILD_OPTIONS);
      return verdictOf(String(stdout), status, signal);
    } catch {
      return 'unknown';
    }
  }

  #markOpen(): void {
    ignoringErrors(() => renameSync(this.#openingMarker, this.#openMarker));
  }
}
