import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ConfigurationError, type Logger } from '@synod/core';
import { createDurableDirectory, syncDirectory } from '@synod/core/storage';
import type { RootDatabase, Transaction } from 'lmdb';
import { CrashCheck, LMDB_OPTIONS, MARKER_SUFFIXES } from './crash-check.js';
import { DamagedFileError, type FileDirectory, type KeyValueFile, type KeyValueReader, type KeyWrite } from './key-value-file.js';
import { ScratchFiles } from './scratch-files.js';

type Database = RootDatabase<Uint8Array, string>;

const FILE_NAME = /^actors-[\da-f-]+\.lmdb$/;
const LOCK_SUFFIX = '-lock';
const LOCK_FILE_BYTES = 16 * 1024;
const DAMAGE_SUFFIX = '-damaged';
const DAMAGED_PAGES = 'its pages are corrupt or missing';
/** `MDB_PAGE_NOTFOUND`, `MDB_CORRUPTED`, `MDB_CURSOR_FULL`, `MDB_PAGE_FULL` and `MDB_PROBLEM`. */
const DAMAGE_CODES: readonly unknown[] = [-30797, -30796, -30787, -30786, -30779];
/** `MDB_BAD_TXN`, which the library reports in place of the error of an earlier operation. */
const FAILED_TRANSACTION_CODE = -30782;

const writeErrorOf = (error: unknown, check: CrashCheck): Error => {
  const { code, message } = error as Error & { code?: unknown };
  const isDamage = DAMAGE_CODES.includes(code) || (code === FAILED_TRANSACTION_CODE && check.failsTrialWrite());
  return isDamage ? new DamagedFileError(message) : (error as Error);
};

/** Throws `ConfigurationError` (`MISSING_PACKAGE`). */
export const loadLmdb = (): typeof import('lmdb') => {
  try {
    return createRequire(import.meta.url)('lmdb');
  } catch (cause) {
    const problem = 'durable actors on disk need the package lmdb, which cannot be loaded. Run "npm install lmdb@3"';
    throw new ConfigurationError('MISSING_PACKAGE', problem, { cause });
  }
};

/** LMDB does not write the pages that a transaction both allocates and frees, so an intact file can be shorter than this. */
const expectedBytesOf = (db: Database): number => {
  const { lastPageNumber, pageSize } = db.getStats() as { lastPageNumber: number; pageSize: number };
  return (lastPageNumber + 1) * pageSize;
};

/** Spares the next start the check of a file that looks truncated. No write may be running. */
const padFile = (path: string, db: Database): void => {
  try {
    const bytes = expectedBytesOf(db);
    if (statSync(path).size < bytes) truncateSync(path, bytes);
  } catch {
    // The file was deleted, or the next start checks it.
  }
};

const readerOf = (db: Database, options: { transaction?: Transaction } = {}): KeyValueReader => ({
  get: (key) => db.get(key, options),
  floorKey: (start) => [...db.getKeys({ start, reverse: true, limit: 1, ...options })][0],
  read: (start, limit) => Array.from(db.getRange({ start, limit, ...options }), ({ key, value }) => [key, value]),
});

/** The LMDB files of one group, in the state directory of its node. It creates nothing before the first file. */
export class LmdbDirectory implements FileDirectory {
  readonly path: string;
  readonly scratch: ScratchFiles;
  readonly #closing = new Set<Promise<unknown>>();

  constructor(
    private readonly stateDirectory: string,
    private readonly group: string,
    private readonly logger: Pick<Logger, 'info' | 'warn'>,
  ) {
    this.path = join(stateDirectory, group);
    this.scratch = new ScratchFiles(this.path, logger);
  }

  list(): readonly string[] {
    return existsSync(this.path) ? readdirSync(this.path).filter((name) => FILE_NAME.test(name)) : [];
  }

  create(): KeyValueFile {
    createDurableDirectory(this.stateDirectory, this.group);
    const file = this.#open(`actors-${randomUUID()}.lmdb`, () => {});
    syncDirectory(this.path);
    return file;
  }

  open(name: string, onDamage: (cause: Error) => void): KeyValueFile {
    const path = join(this.path, name);
    if (existsSync(path + DAMAGE_SUFFIX)) throw new Error('an earlier run has found it damaged');
    return this.#open(name, onDamage, statSync(path).size);
  }

  markDamaged(name: string): void {
    writeFileSync(join(this.path, name + DAMAGE_SUFFIX), '');
  }

  remove(name: string): void {
    for (const suffix of [LOCK_SUFFIX, ...MARKER_SUFFIXES, '', DAMAGE_SUFFIX]) rmSync(join(this.path, name + suffix), { force: true });
  }

  /** Resolves once the closed files have no running write, so that another node in this process can open them. */
  async whenClosed(): Promise<void> {
    await Promise.allSettled(this.#closing);
  }

  /** `size` is that of an existing file. */
  #open(name: string, onDamage: (cause: Error) => void, size = Number.POSITIVE_INFINITY): KeyValueFile {
    const path = join(this.path, name);
    // LMDB would map a sparse file, and crash if the disk is full.
    if (!statSync(path + LOCK_SUFFIX, { throwIfNoEntry: false })?.size) writeFileSync(path + LOCK_SUFFIX, Buffer.alloc(LOCK_FILE_BYTES));
    const check = new CrashCheck(path);
    const checkNow = (reason: string): void => {
      this.logger.info(`${reason}, so this node first checks ${path} (${Math.ceil(size / 2 ** 20)} MiB)`);
      if (check.findsDamageNow()) throw new DamagedFileError(DAMAGED_PAGES);
    };
    if (check.hasLastStartFailed) checkNow('the last start has failed');
    let db: Database | undefined;
    check.start((isDamaged) => {
      // A check that has crashed leaves its transaction open, and the file could reuse no page.
      db?.readerCheck();
      if (isDamaged) onDamage(new DamagedFileError(DAMAGED_PAGES));
    });
    try {
      db = loadLmdb().open({ path, ...LMDB_OPTIONS });
      if (size < expectedBytesOf(db) && !check.hasLastStartFailed) checkNow('the file of the durable actors may be truncated');
      padFile(path, db);
      return this.#fileOf(name, db, check);
    } catch (error) {
      this.#closeAfter(undefined, db, check);
      throw error;
    }
  }

  #closeAfter(writing: Promise<unknown> | undefined, db: Database | undefined, check: CrashCheck): void {
    check.stop();
    const closing = Promise.resolve(writing === undefined ? db?.close() : writing.then(() => db?.close()));
    const forget = (): boolean => this.#closing.delete(closing);
    this.#closing.add(closing);
    closing.then(forget, forget);
  }

  #fileOf(name: string, db: Database, check: CrashCheck): KeyValueFile {
    const path = join(this.path, name);
    let writing: Promise<unknown> | undefined;
    const writeAsync = async (writes: readonly KeyWrite[]): Promise<void> => {
      try {
        await db.batch(() => {
          for (const [key, value] of writes) void (value === null ? db.remove(key) : db.put(key, value));
        });
        db.resetReadTxn();
        padFile(path, db);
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
      ...readerOf(db),
      get: (key) => db.getBinaryFast(key),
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
      writeSync(writes) {
        try {
          db.transactionSync(() => {
            for (const [key, value] of writes) value === null ? db.removeSync(key) : db.putSync(key, value);
          });
          padFile(path, db);
        } catch (error) {
          throw writeErrorOf(error, check);
        }
      },
      close: () => this.#closeAfter(writing, db, check),
    };
  }
}
