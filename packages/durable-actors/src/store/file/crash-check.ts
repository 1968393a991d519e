import { Buffer } from 'node:buffer';
import { type SpawnOptions, spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { requireFrom } from '@synod/core/transport';

/** With read-ahead, each lookup that misses the page cache reads 600 KB. The last two options are missing from the library's types. */
export const LMDB_OPTIONS = {
  encoding: 'binary',
  overlappingSync: false,
  eventTurnBatching: false,
  noReadAhead: true,
  permissionsMode: 0o600,
} as const;

/** A file beside the one in use, which exists during the synchronous part of a start and during a step of the scrub that has not succeeded. */
export const MARKER_SUFFIX = '-reading';

/** Runs a step that the node can do without, and logs its failure. `action` completes "this node cannot …". */
export type Attempt = <Result>(action: string, step: () => Result) => Result | undefined;

const CHILD_OPTIONS = { stdio: ['ignore', 'pipe', 'ignore'], windowsHide: true } satisfies SpawnOptions;
const OPENED = 'opened the file';
const DAMAGE_EXIT_CODE = 65;
const CRASH_SIGNALS: readonly (string | null)[] = ['SIGSEGV', 'SIGBUS', 'SIGABRT', 'SIGILL', 'SIGFPE', 'SIGTRAP'];
const READ_BYTES = 1024 * 1024;

/**
 * Reads 1,000 records from `from` on, which is more than a step of the scrub, or all records. `write` begins a write and rolls it back,
 * because only writes read the list of free pages. An error with a positive code is the operating system's. The program is source text,
 * so that a bundled application needs no further file.
 */
const PROGRAM = `
const [library, path, step, from] = process.argv.slice(1);
const { open, ABORT } = require(library);
const [db, parent] = [open({ path, ...${JSON.stringify(LMDB_OPTIONS)} }), process.ppid];
db.useReadTransaction().done();
require('node:fs').writeSync(1, '${OPENED}');
try {
  if (step === 'part') for (const { value } of db.getRange({ start: from, limit: 1000 })) Buffer.from(value);
  for (let start, count = step === 'all' ? 2 : 0; count > 1 && process.ppid === parent; db.resetReadTxn()) {
    count = 0;
    for (const { key } of db.getRange({ start, limit: 1000 })) {
      if (count++ > 0 && !(key > start)) throw new Error('the keys are out of order');
      start = key;
    }
  }
  if (step !== 'part') db.transactionSync(() => (db.putSync('~trial', Buffer.alloc(2 ** 16)), db.get('~trial'), ABORT));
} catch (error) {
  process.exit(error.code > 0 ? 1 : ${DAMAGE_EXIT_CODE});
}
// A module that NODE_OPTIONS preloads may keep the process alive.
process.exit(0);`;

/** Throws if the disk cannot deliver a part of the file. */
export const readWholeFile = (path: string): void => {
  const [descriptor, buffer] = [openSync(path, 'r'), Buffer.allocUnsafe(READ_BYTES)];
  try {
    while (readSync(descriptor, buffer) > 0);
  } finally {
    closeSync(descriptor);
  }
};

/** LMDB trusts its pages, and may crash on a damaged one. So if the last process died in a marked read, a child process repeats it. */
export class CrashCheck {
  /** The key from which the last process was reading when it died. Empty if it may have read any, and undefined if it was not reading. */
  readonly crashedAt: string | undefined;
  readonly #marker: string;
  #startup: NodeJS.Immediate | undefined;
  /** The key after which a page cannot be read. It stays in the marker, because the cause may be an I/O error that is gone at the next start. */
  #unreadableAfter: string | undefined;

  constructor(
    private readonly path: string,
    private readonly attempt: Attempt,
  ) {
    this.#marker = path + MARKER_SUFFIX;
    this.crashedAt = existsSync(this.#marker) ? readFileSync(this.#marker, 'latin1') : undefined;
  }

  /** Blocks until the whole file is read. Returns true if it is damaged. Throws an I/O error. */
  findsDamage(): boolean {
    // If a supervisor ends this long check, that does not count as another failed start.
    this.#unmark();
    const failure = this.#failureOf('all');
    // The same signal reports a page beyond the end of the file, and one that the disk cannot read.
    if (failure === 'SIGBUS') readWholeFile(this.path);
    if (failure === undefined) this.#mark('');
    return failure !== undefined;
  }

  /** Returns true if the last process died in a step of the scrub, and that step also fails in a child process. */
  crashesAgain(): boolean {
    if (this.crashedAt && this.#failureOf('part', this.crashedAt) !== undefined) this.#unreadableAfter = this.crashedAt;
    return this.#unreadableAfter !== undefined;
  }

  /** Returns true if a fresh process cannot begin a write either. That needs no free space. */
  failsTrialWrite(): boolean {
    return this.#failureOf('write') !== undefined;
  }

  /** Must be called before the file is opened. */
  start(): void {
    this.#mark('');
    this.#startup = setImmediate(() => this.#unmark());
  }

  guard<Result>(start: string, read: () => Result): Result {
    this.#mark(start);
    try {
      return read();
    } finally {
      this.#unmark();
    }
  }

  stop(): void {
    clearImmediate(this.#startup);
    this.#unmark();
  }

  /** Returns the signal or exit code with which the child has failed. One that was killed, or could not open the file, proves nothing. */
  #failureOf(step: 'all' | 'part' | 'write', from = ''): string | number | undefined {
    return this.attempt('check the file of the durable actors', () => {
      const program = ['--input-type=commonjs', '--eval', PROGRAM, requireFrom(import.meta.url).resolve('lmdb')];
      const { stdout, status, signal, error } = spawnSync(process.execPath, [...program, this.path, step, from], CHILD_OPTIONS);
      const hasOpened = String(stdout).includes(OPENED);
      if (hasOpened && status === 0) return undefined;
      // On Windows, a crash has an exit code above 255.
      if (hasOpened && (status === DAMAGE_EXIT_CODE || (status ?? 0) > 255 || CRASH_SIGNALS.includes(signal))) return signal ?? status ?? 0;
      throw error ?? new Error(`the child process has ended with ${signal ?? `exit code ${status}`}`);
    });
  }

  #mark(start: string): void {
    this.attempt('write the marker that detects a crash', () => writeFileSync(this.#marker, start, { encoding: 'latin1', mode: 0o600 }));
  }

  #unmark(): void {
    if (this.#unreadableAfter !== undefined) return this.#mark(this.#unreadableAfter);
    this.attempt('remove the marker that detects a crash', () => rmSync(this.#marker, { force: true }));
  }
}
