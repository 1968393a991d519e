import { randomUUID } from 'node:crypto';
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  type WriteFileOptions,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { ConfigurationError, errorFrom, type Logger } from '@synod/core';
import { blockBytes, createDurableDirectory, otherSpellingOf, retryIfBlockedSync, syncDirectory } from '@synod/core/internal';
import { requireFrom } from '@synod/core/transport';
import type { RootDatabase, Transaction } from 'lmdb';
import { type Attempt, CrashCheck, LMDB_OPTIONS, MARKER_SUFFIX, readWholeFile } from './crash-check.js';
import {
  DamagedFileError,
  type FileDirectory,
  type FileStats,
  type KeyValueFile,
  type KeyValueReader,
  type KeyWrite,
} from './key-value-file.js';
import { ScratchFiles } from './scratch-files.js';

type Database = RootDatabase<Uint8Array, string>;

const FILE_NAME = /^actors-[\da-f-]+\.lmdb$/;
const LOCK_SUFFIX = '-lock';
const LOCK_FILE_BYTES = 16 * 1024;
const CONDEMNED_SUFFIX = '-damaged';
/** With this marker, the operator accepts a file that has lost records. It applies to one start, so that it hides no later damage. */
const ACCEPTED_SUFFIX = '-accepted';
const NOTE_SUFFIX = '-scrub';
const SET_ASIDE_SUFFIX = '.left';
/** The markers of release 0.7. */
const OBSOLETE_SUFFIXES = ['-opening', '-open'];
/** The modes of the log's files. */
const [PRIVATE_FILE_MODE, PRIVATE_DIRECTORY_MODE] = [0o600, 0o700];
const DAMAGED_PAGES = 'its pages are corrupt or missing';
/** `MDB_PAGE_NOTFOUND`, `MDB_CORRUPTED`, `MDB_VERSION_MISMATCH`, `MDB_INVALID`, `MDB_CURSOR_FULL`, `MDB_PAGE_FULL` and `MDB_PROBLEM`. */
const DAMAGE_CODES: readonly unknown[] = [-30797, -30796, -30794, -30793, -30787, -30786, -30779];
/** `MDB_BAD_TXN`, which the library reports in place of the error of an earlier operation. */
const FAILED_TRANSACTION_CODE = -30782;
const META_PAGES = 2;
const OVERWRITE = { flag: constants.O_WRONLY | constants.O_CREAT, mode: PRIVATE_FILE_MODE } as unknown as WriteFileOptions;

/** Returns a `DamagedFileError` if the library's error proves damage, and otherwise that error. */
const classify = (error: unknown): Error => {
  const { code, message } = error as Error & { code?: unknown };
  return DAMAGE_CODES.includes(code) || message.startsWith('Invalid key size') ? new DamagedFileError(message) : (error as Error);
};

const writeErrorOf = (error: unknown, check: CrashCheck): Error => {
  const isDamage = (error as { code?: unknown }).code === FAILED_TRANSACTION_CODE && check.failsTrialWrite();
  return isDamage ? new DamagedFileError((error as Error).message) : classify(error);
};

/** Throws `ConfigurationError` (`MISSING_PACKAGE`). */
export const loadLmdb = (): typeof import('lmdb') => {
  try {
    return requireFrom(import.meta.url)('lmdb') as typeof import('lmdb');
  } catch (cause) {
    const [reason] = errorFrom(cause).message.split('\n');
    const problem = `durable actors on disk need the package lmdb, which cannot be loaded (${reason}). Run "npm install lmdb@3"`;
    throw new ConfigurationError('MISSING_PACKAGE', problem, { cause });
  }
};

type TreeStats = Record<'treeBranchPageCount' | 'treeLeafPageCount' | 'overflowPages' | 'entryCount', number>;

const pagesOf = (tree: TreeStats): number => tree.treeBranchPageCount + tree.treeLeafPageCount + tree.overflowPages;

/** LMDB does not write the pages that a transaction both allocates and frees, so an intact file can be shorter than `bytes`. */
const statsOf = (db: Database): FileStats => {
  const stats = db.getStats() as TreeStats & { lastPageNumber: number; pageSize: number; free: TreeStats };
  const pages = stats.lastPageNumber + 1;
  const freePages = pages - META_PAGES - pagesOf(stats) - pagesOf(stats.free);
  return { bytes: pages * stats.pageSize, freeBytes: freePages * stats.pageSize, entries: stats.entryCount };
};

const attemptRead = <Result>(db: Database, read: () => Result): Result => {
  try {
    return read();
  } catch (error) {
    // After an error, every further read in the same transaction would fail.
    db.resetReadTxn();
    throw classify(error);
  }
};

const readerOf = (db: Database, options: { transaction?: Transaction } = {}): KeyValueReader => ({
  get: (key) => attemptRead(db, () => (options.transaction === undefined ? db.getBinaryFast(key) : db.get(key, options))),
  floorKey: (start) => attemptRead(db, () => [...db.getKeys({ start, reverse: true, limit: 1, ...options })][0]),
  read: (start, limit) => attemptRead(db, () => Array.from(db.getRange({ start, limit, ...options }), ({ key, value }) => [key, value])),
});

/** The LMDB files of one group, in the state directory of its node. It creates nothing before the first file. */
export class LmdbDirectory implements FileDirectory {
  readonly path: string;
  readonly scratch: ScratchFiles;
  readonly #closing = new Set<Promise<unknown>>();
  readonly #failedActions = new Set<string>();

  constructor(
    private readonly stateDirectory: string,
    private readonly group: string,
    private readonly logger: Pick<Logger, 'info' | 'warn'>,
  ) {
    this.path = join(stateDirectory, group);
    this.scratch = new ScratchFiles(this.path, logger);
  }

  list(): readonly string[] {
    if (!existsSync(this.path) || otherSpellingOf(this.path) !== undefined) return [];
    return readdirSync(this.path).filter((name) => FILE_NAME.test(name));
  }

  create(): KeyValueFile {
    createDurableDirectory(this.stateDirectory, this.group);
    const file = this.#open(`actors-${randomUUID()}.lmdb`);
    syncDirectory(this.path);
    return file;
  }

  open(name: string): KeyValueFile {
    const path = join(this.path, name);
    const isAccepted = this.#takeAcceptance(path);
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    if (!size) throw new DamagedFileError(size === 0 ? 'it is empty' : 'it is missing');
    if (existsSync(path + CONDEMNED_SUFFIX) && !isAccepted) throw new DamagedFileError('an earlier run has found it damaged');
    // The library reports no reliable error for a file that it may not open.
    accessSync(path, constants.R_OK | constants.W_OK);
    return this.#open(name, size, isAccepted);
  }

  /** Removes the marker before anything can fail. One that cannot be removed would apply to every start, and so does not count. */
  #takeAcceptance(path: string): boolean {
    const remove = (): boolean => {
      rmSync(path + ACCEPTED_SUFFIX);
      return true;
    };
    return existsSync(path + ACCEPTED_SUFFIX) && this.#attempt('remove the marker that accepts a damaged file', remove) === true;
  }

  sizeOf(name: string): number {
    return statSync(join(this.path, name), { throwIfNoEntry: false })?.size ?? 0;
  }

  freeBytes(): number {
    const existing = [this.path, this.stateDirectory].find((path) => existsSync(path)) ?? dirname(this.stateDirectory);
    const stats = this.#attempt('measure the free space', () => statfsSync(existing));
    return stats === undefined ? Number.POSITIVE_INFINITY : stats.bavail * blockBytes(stats);
  }

  condemn(name: string): void {
    // Without the marker, the next run finds the damage again.
    this.#attempt('mark a file as damaged', () => writeFileSync(join(this.path, name + CONDEMNED_SUFFIX), '', { mode: PRIVATE_FILE_MODE }));
  }

  setAside(name: string): string {
    retryIfBlockedSync(() => renameSync(join(this.path, name), join(this.path, name + SET_ASIDE_SUFFIX)));
    this.remove(name);
    return name + SET_ASIDE_SUFFIX;
  }

  remove(name: string): void {
    for (const suffix of [LOCK_SUFFIX, NOTE_SUFFIX, MARKER_SUFFIX, ...OBSOLETE_SUFFIXES, '', CONDEMNED_SUFFIX, ACCEPTED_SUFFIX])
      rmSync(join(this.path, name + suffix), { force: true });
  }

  /** Resolves once the closed files have no running write, so that another node in this process can open them. */
  async whenClosed(): Promise<void> {
    await Promise.allSettled(this.#closing);
  }

  /** Runs a step that the node can do without. Logs the first of its consecutive failures. */
  readonly #attempt: Attempt = (action, step) => {
    try {
      const result = step();
      this.#failedActions.delete(action);
      return result;
    } catch (error) {
      const problem = `this node cannot ${action} in ${this.path} (${(error as Error).message})`;
      if (!this.#failedActions.has(action)) this.logger.warn(`${problem}. Check the disk, its free space and the permissions`);
      this.#failedActions.add(action);
      return undefined;
    }
  };

  /** `size` is that of an existing file. */
  #open(name: string, size = Number.POSITIVE_INFINITY, isAccepted = false): KeyValueFile {
    const path = join(this.path, name);
    // LMDB would map a sparse file, and crash if the disk is full.
    if (!statSync(path + LOCK_SUFFIX, { throwIfNoEntry: false })?.size)
      writeFileSync(path + LOCK_SUFFIX, Buffer.alloc(LOCK_FILE_BYTES), { mode: PRIVATE_FILE_MODE });
    const check = new CrashCheck(path, this.#attempt);
    const checkNow = (reason: string): void => {
      this.logger.info(`${reason}, so this node first checks ${path} (${Math.ceil(size / 2 ** 20)} MiB)`);
      if (check.findsDamage()) throw new DamagedFileError(DAMAGED_PAGES);
    };
    if (check.crashedAt === '') checkNow('the last process has died while it read the file of the durable actors');
    const hasUnreadablePage = check.crashesAgain();
    let db: Database | undefined;
    check.start();
    try {
      db = loadLmdb().open({ path, ...LMDB_OPTIONS });
      if (size < statsOf(db).bytes && check.crashedAt !== '') checkNow('the file of the durable actors may be truncated');
      if (Number.isFinite(size) && !hasUnreadablePage && !isAccepted) this.#verifyCount(path, db);
      this.#pad(path, db);
      this.#upgrade(path);
      return this.#fileOf(name, db, check, hasUnreadablePage);
    } catch (error) {
      this.#closeAfter(undefined, db, check);
      throw classify(error);
    }
  }

  /** A damaged page header can hide records, which no lookup would notice. */
  #verifyCount(path: string, db: Database): void {
    // LMDB reads one page at a time, so a sequential read fills the page cache first.
    this.#attempt('read the file of the durable actors', () => readWholeFile(path));
    const [found, { entries }] = [db.getKeysCount(), statsOf(db)];
    if (found !== entries) throw new DamagedFileError(`it has ${found} records instead of ${entries}`);
  }

  /** Release 0.7 made its files readable by all users. */
  #upgrade(path: string): void {
    this.#attempt('make the durable actors private', () => {
      for (const suffix of OBSOLETE_SUFFIXES) rmSync(path + suffix, { force: true });
      chmodSync(path, PRIVATE_FILE_MODE);
      chmodSync(this.path, PRIVATE_DIRECTORY_MODE);
    });
  }

  /** Spares the next start the check of a file that looks truncated. No write may be running. */
  #pad(path: string, db: Database): void {
    this.#attempt('extend the file of the durable actors', () => {
      const { bytes } = statsOf(db);
      if ((statSync(path, { throwIfNoEntry: false })?.size ?? bytes) < bytes) truncateSync(path, bytes);
    });
  }

  #closeAfter(writing: Promise<unknown> | undefined, db: Database | undefined, check: CrashCheck): void {
    check.stop();
    const closing = Promise.resolve(writing === undefined ? db?.close() : writing.then(() => db?.close()));
    const forget = (): boolean => this.#closing.delete(closing);
    this.#closing.add(closing);
    closing.then(forget, forget);
  }

  #fileOf(name: string, db: Database, check: CrashCheck, hasUnreadablePage: boolean): KeyValueFile {
    const path = join(this.path, name);
    const notePath = path + NOTE_SUFFIX;
    let writing: Promise<unknown> | undefined;
    const writeAsync = async (writes: readonly KeyWrite[]): Promise<void> => {
      try {
        await db.batch(() => {
          for (const [key, value] of writes) void (value === null ? db.remove(key) : db.put(key, value));
        });
        db.resetReadTxn();
        this.#pad(path, db);
      } catch (error) {
        // The library reports the cause of a failed commit through a further promise.
        await (error as { commitError?: Promise<never> }).commitError;
        throw error;
      } finally {
        writing = undefined;
      }
    };
    return {
      name,
      hasUnreadablePage,
      ...readerOf(db),
      stats: () => statsOf(db),
      countEntries: () => attemptRead(db, () => db.getKeysCount()),
      guard: (start, read) => check.guard(start, read),
      note: {
        read: () =>
          existsSync(notePath) ? this.#attempt('resume its scrub', () => readFileSync(notePath, 'utf8').split('\n')[0]) : undefined,
        // Overwriting needs no free space. Truncating would also make some file systems flush the file.
        write: (line) => this.#attempt('record the progress of its scrub', () => writeFileSync(notePath, `${line}\n`, OVERWRITE)),
      },
      pin() {
        const transaction = db.useReadTransaction();
        return { ...readerOf(db, { transaction }), release: () => transaction.done() };
      },
      write(writes, onEnd) {
        writing = writeAsync(writes).then(
          () => onEnd(),
          (error) => onEnd(writeErrorOf(error, check)),
        );
      },
      writeSync: (writes) => {
        try {
          db.transactionSync(() => {
            for (const [key, value] of writes) value === null ? db.removeSync(key) : db.putSync(key, value);
          });
          this.#pad(path, db);
        } catch (error) {
          throw writeErrorOf(error, check);
        }
      },
      close: () => this.#closeAfter(writing, db, check),
    };
  }
}
