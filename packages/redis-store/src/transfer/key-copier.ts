import { oneLine } from '@synod/core/internal/text';
import { DATABASE_COUNT } from '../store/limits.js';
import { type Endpoint, isTooLarge, type Value } from './endpoint.js';
import { commandsFor, differenceOf, readKey } from './key-data.js';
import { forEachInWindow, type WindowLimits } from './sliding-window.js';
import { TargetCompatibility } from './target-compatibility.js';

export interface CopyOptions {
  /** The only database to copy. Default: all. */
  readonly database?: number | undefined;
  /** True to overwrite keys that exist in the target. */
  readonly replace?: boolean;
  /** True to skip data that the target does not support, and copy the rest. */
  readonly skipUnsupported?: boolean;
  /** True to only check the keys, without writing. */
  readonly dryRun?: boolean;
  readonly log: (line: string) => void;
}

export type CopyErrorCode = 'SAME_SERVER' | 'REDIS_CLUSTER' | 'UNSUPPORTED_DATA' | 'KEYS_EXIST' | 'INCOMPLETE' | 'DIFFERENT';

/** A refused or failed copy. The target has been written to only if the code is `INCOMPLETE` or `DIFFERENT`. */
export class CopyError extends Error {
  constructor(
    readonly code: CopyErrorCode,
    message: string,
  ) {
    super(message);
  }
}

/** Bounds the keys that are in memory and in flight at a time, and likewise the commands that write one key. */
const WINDOW: WindowLimits = { items: 1_024, bytes: 16 << 20 };
/** The size in bytes that is assumed for a key if the source does not report one. */
const UNKNOWN_KEY_BYTES = WINDOW.bytes / 64;
const PROGRESS_INTERVAL_MS = 2_000;
const MAX_NAME_LENGTH = 100;

const describeKey = (database: number, key: string): string =>
  `db ${database}, key "${oneLine(Buffer.from(key.slice(0, MAX_NAME_LENGTH), 'latin1').toString())}${key.length > MAX_NAME_LENGTH ? '…' : ''}"`;

const pluralize = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Copies keys between two servers in three passes: it checks everything without writing, copies, and compares. */
export class KeyCopier {
  /** The source server's keys that are to be copied, by database number, each with its approximate size in bytes. */
  readonly #keys = new Map<number, Map<string, number>>();
  /** The keys that the target does not support, by database. */
  readonly #skipped = new Map<number, Set<string>>();

  constructor(
    private readonly source: Endpoint,
    private readonly target: Endpoint,
    private readonly options: CopyOptions,
  ) {}

  /** Runs the copy. Rejects with `CopyError`, or with a connection error. */
  async run(): Promise<void> {
    const { source, target, options } = this;
    await this.#checkBeforeCopy();
    if (options.dryRun) return options.log(`${pluralize(this.#total, 'key')} can be copied; nothing was written`);
    await this.#forEachKey('copied', (_database, key) => this.#copyKey(key)).catch((error: Error) => {
      throw new CopyError('INCOMPLETE', `the copy is incomplete (${error.message}): remove the cause, then repeat it with --replace`);
    });
    await this.#verifyCopy();
    options.log(`done: ${pluralize(this.#total, 'key')} of ${source.name} compared equal in ${target.name}`);
  }

  get #total(): number {
    return [...this.#keys.values()].reduce((sum, { size }) => sum + size, 0);
  }

  async #checkBeforeCopy(): Promise<void> {
    const { source, target, options } = this;
    for (const each of [source, target])
      if ((await each.info()).get('cluster_enabled') === '1')
        throw new CopyError('REDIS_CLUSTER', `${each.name} is part of a Redis Cluster, which is not supported: use a standalone Redis`);
    if (await source.isSameAs(target))
      throw new CopyError('SAME_SERVER', `${source.name} and ${target.name} are the same server: name two different ones`);
    let [unsupported, existing] = [0, 0];
    const refuse = (line: string): void => {
      unsupported++;
      options.log(`cannot copy: ${line}`);
    };
    const libraries = (await source.tryCall<Value[]>('FUNCTION', 'LIST')) ?? [];
    if (libraries.length > 0) refuse(`the source has Redis functions (FUNCTION LIST shows ${libraries.length})`);
    for (const database of await this.#sourceDatabases()) {
      const keys = await this.#sizesOf(await this.#scanSource(database));
      if ((await target.tryCall('SELECT', String(database))) !== undefined) this.#keys.set(database, keys);
      else if (keys.size > 0) refuse(`db ${database} with ${pluralize(keys.size, 'key')}, because the target has no such database`);
    }
    for (const database of this.#keys.keys()) this.#skipped.set(database, new Set());
    const compatibility = await TargetCompatibility.of(source, target);
    await this.#forEachKey('checked', async (database, key) => {
      const data = await readKey(source, key);
      const reason = data && (await compatibility.unsupportedReason(key, data));
      if (reason !== undefined) {
        refuse(`${describeKey(database, key)} ${reason}`);
        this.#skipped.get(database)!.add(key);
      } else if (!options.replace && (await target.call('EXISTS', key)) !== '0' && ++existing <= 10)
        options.log(`exists in the target: ${describeKey(database, key)}`);
    });
    if (unsupported > 0 && !options.skipUnsupported)
      throw new CopyError(
        'UNSUPPORTED_DATA',
        `${pluralize(unsupported, 'item')} cannot be copied, and nothing was written: change the source, or add --skip-unsupported if the listed items are not needed`,
      );
    if (existing > 0)
      throw new CopyError(
        'KEYS_EXIST',
        `the target already has ${existing} of the keys, and nothing was written: check that it is the right target. If its values are not needed, empty it, or add --replace`,
      );
    for (const [database, keys] of this.#skipped) for (const key of keys) this.#keys.get(database)!.delete(key);
  }

  /**
   * Returns the numbers of the source's databases to copy. INFO alone cannot find them, because a busy node of this store may omit
   * databases from its reply.
   */
  async #sourceDatabases(): Promise<readonly number[]> {
    if (this.options.database !== undefined) return [this.options.database];
    const listed = [...(await this.source.info()).keys()].filter((name) => /^db\d+$/.test(name)).map((name) => Number(name.slice(2)));
    const databases = new Set(listed);
    for (let database = 0; database < DATABASE_COUNT; database++)
      if ((await this.source.tryCall('SELECT', String(database))) !== undefined) databases.add(database);
    return [...databases].sort((a, b) => a - b);
  }

  async #scanSource(database: number): Promise<Set<string>> {
    await this.source.call('SELECT', String(database));
    const keys = new Set<string>();
    for await (const page of this.source.scan('SCAN')) for (const key of page) keys.add(key);
    return keys;
  }

  /** Asks the source for the sizes of keys in its selected database. They determine how many keys fit into the window. */
  async #sizesOf(keys: ReadonlySet<string>): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    let isSupported = true;
    await forEachInWindow(
      keys.values().map((key) => [key, key.length] as const),
      WINDOW,
      async (key) => {
        const usage = isSupported ? await this.source.tryCall<string | null>('MEMORY', 'USAGE', key) : undefined;
        if (usage === undefined) isSupported = false;
        sizes.set(key, Number(usage ?? UNKNOWN_KEY_BYTES));
      },
    );
    return sizes;
  }

  async #copyKey(key: string): Promise<void> {
    const data = await readKey(this.source, key);
    if (data === undefined) return;
    const commands = commandsFor(key, data).map((words) => [words, words.reduce((sum, { length }) => sum + length, 0)] as const);
    await forEachInWindow(commands, WINDOW, async (command) => void (await this.target.send(command)));
  }

  async #verifyCopy(): Promise<void> {
    const { source, target, options } = this;
    // Keys that were added to the source meanwhile also count as differences.
    for (const [database, keys] of this.#keys)
      for (const key of await this.#scanSource(database))
        if (!keys.has(key) && !this.#skipped.get(database)!.has(key)) keys.set(key, UNKNOWN_KEY_BYTES);
    let different = 0;
    await this.#forEachKey('compared', async (database, key) => {
      const difference = differenceOf(...(await Promise.all([readKey(source, key), readKey(target, key)])), Date.now());
      if (difference === undefined) return;
      different++;
      options.log(`differs: ${describeKey(database, key)} ${difference}`);
    });
    if (different > 0)
      throw new CopyError(
        'DIFFERENT',
        `the comparison failed for ${pluralize(different, 'key')}: stop all clients that write to either side, empty the target unless it has other data, and copy again with --replace`,
      );
  }

  async #forEachKey(verb: string, work: (database: number, key: string) => Promise<void>): Promise<void> {
    const total = this.#total;
    let done = 0;
    const report = (): void => this.options.log(`${verb} ${done} of ${pluralize(total, 'key')}`);
    const progress = setInterval(report, PROGRESS_INTERVAL_MS);
    try {
      for (const [database, keys] of this.#keys) {
        await Promise.all([this.source, this.target].map((each) => each.call('SELECT', String(database))));
        const tooLarge: string[] = [];
        await forEachInWindow(keys, WINDOW, async (key) => {
          try {
            await work(database, key);
            done++;
          } catch (error) {
            if (!isTooLarge(error)) throw error;
            tooLarge.push(key);
          }
        });
        // Retry these keys one by one: the store fails pipelined reads together if their replies are too large in total.
        for (const key of tooLarge) {
          await work(database, key);
          done++;
        }
      }
    } finally {
      clearInterval(progress);
    }
    report();
  }
}
