import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ConfigurationError } from '@synod/core';
import { createDurableDirectory, syncDirectory } from '@synod/core/storage';
import type { RootDatabase, Transaction } from 'lmdb';
import type { FileDirectory, KeyValueFile, KeyValueReader, KeyWrite } from './key-value-file.js';

type Database = RootDatabase<Uint8Array, string>;

const FILE_NAME = /^actors-[\da-f-]+\.lmdb$/;
const LOCK_SUFFIX = '-lock';
const DAMAGE_SUFFIX = '-damaged';

/** Throws `ConfigurationError` (`MISSING_PACKAGE`). */
export const loadLmdb = (): typeof import('lmdb') => {
  try {
    return createRequire(import.meta.url)('lmdb');
  } catch (cause) {
    const problem = 'durable actors on disk need the package lmdb, which cannot be loaded. Run "npm install lmdb@3"';
    throw new ConfigurationError('MISSING_PACKAGE', problem, { cause });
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
  readonly #closing = new Set<Promise<unknown>>();

  constructor(
    private readonly stateDirectory: string,
    private readonly group: string,
  ) {
    this.path = join(stateDirectory, group);
  }

  list(): readonly string[] {
    return existsSync(this.path) ? readdirSync(this.path).filter((name) => FILE_NAME.test(name)) : [];
  }

  create(): KeyValueFile {
    createDurableDirectory(this.stateDirectory, this.group);
    const name = `actors-${randomUUID()}.lmdb`;
    const file = this.#fileOf(name, this.#openDatabase(name));
    syncDirectory(this.path);
    return file;
  }

  open(name: string): KeyValueFile {
    const path = join(this.path, name);
    if (existsSync(path + DAMAGE_SUFFIX)) throw new Error('an earlier run has found it damaged');
    const { size } = statSync(path);
    const db = this.#openDatabase(name);
    const file = this.#fileOf(name, db);
    const { lastPageNumber, pageSize } = db.getStats() as { lastPageNumber: number; pageSize: number };
    if (size >= (lastPageNumber + 1) * pageSize) return file;
    file.close();
    throw new Error('it is truncated');
  }

  markDamaged(name: string): void {
    writeFileSync(join(this.path, name + DAMAGE_SUFFIX), '');
  }

  remove(name: string): void {
    for (const suffix of [LOCK_SUFFIX, '', DAMAGE_SUFFIX]) rmSync(join(this.path, name + suffix), { force: true });
  }

  /** Resolves once the closed files have no running write, so that another node in this process can open them. */
  async whenClosed(): Promise<void> {
    await Promise.allSettled(this.#closing);
  }

  #openDatabase(name: string): Database {
    // With read-ahead, each lookup that misses the page cache reads 600 KB. The option is missing from the library's types.
    const options = { encoding: 'binary', overlappingSync: false, eventTurnBatching: false, noReadAhead: true } as const;
    return loadLmdb().open({ path: join(this.path, name), ...options });
  }

  #fileOf(name: string, db: Database): KeyValueFile {
    let writing: Promise<unknown> | undefined;
    const writeAsync = async (writes: readonly KeyWrite[]): Promise<void> => {
      try {
        await db.batch(() => {
          for (const [key, value] of writes) void (value === null ? db.remove(key) : db.put(key, value));
        });
        db.resetReadTxn();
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
      pin() {
        const transaction = db.useReadTransaction();
        return { ...readerOf(db, { transaction }), release: () => transaction.done() };
      },
      write(writes, onEnd) {
        writing = writeAsync(writes).then(() => onEnd(), onEnd);
      },
      writeSync: (writes) =>
        db.transactionSync(() => {
          for (const [key, value] of writes) value === null ? db.removeSync(key) : db.putSync(key, value);
        }),
      close: () => {
        const closing = writing === undefined ? db.close() : writing.then(() => db.close());
        const forget = (): boolean => this.#closing.delete(closing);
        this.#closing.add(closing);
        closing.then(forget, forget);
      },
    };
  }
}
