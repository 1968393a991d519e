import type { Rules } from './behaviour-version.js';
import { avalanche } from './fingerprint.js';
import { Keyspace } from './keyspace.js';
import { KeyspaceStats } from './keyspace-stats.js';
import { DATABASE_COUNT } from './limits.js';
import { LocalListeners } from './local-listeners.js';
import { allocationLimit, setAllocationLimit } from './memory/allocation-limit.js';
import { type DataSize, MemoryLimits } from './memory/memory-limits.js';
import type { OverdueKeyPolicy } from './overdue-key-error.js';
import { ReplicatedSubscriberCounts } from './replicated-subscriber-counts.js';
import { ScriptCache } from './script-cache.js';
import { VersionGenerator, type WatchedKey } from './watches.js';

/** The store's numbered Redis databases, which share one replicated clock (log time). A database is allocated on first use. */
export class Databases {
  #time = 0;
  #seed = 0;
  readonly #versionGenerator = new VersionGenerator();
  readonly #all: (Keyspace | undefined)[] = new Array(DATABASE_COUNT).fill(undefined);
  /** The keyspaces of `#all`, in no particular order. */
  readonly #allocated: Keyspace[] = [];

  readonly overdue: OverdueKeyPolicy = { action: 'ignore' };
  readonly tally = new KeyspaceStats();

  /** This node's blocked clients and pub/sub listeners, which are notified when a command writes their keys or publishes a message. */
  audience = new LocalListeners();
  /** Messages that the current command has published, which are not delivered yet. */
  #published: (readonly [channel: string, message: string])[] = [];

  readonly subscribers = new ReplicatedSubscriberCounts();
  readonly memoryLimits = new MemoryLimits();
  /** True if the current request runs as Redis runs it when memory is full. */
  isMemoryFull = false;
  /** The scripts that EVALSHA can run. */
  readonly scripts = new ScriptCache();
  /**
   * Work that Lua scripts have done in the current request, in steps (Lua instructions or their equivalent). All scripts of a request share
   * one limit on it.
   */
  scriptSteps = 0;
  /** The rules by which commands with the newest opcodes run, which depend on the format of the log. */
  logRules: Rules = 4;
  /**
   * Work that commands other than scripts have done in the current request, in steps of about 20 ns, for limiting transactions. Commands
   * with legacy behaviour (`behaviour-version.ts`) are not counted.
   */
  commandSteps = 0;
  /** The undo log: functions that roll back the writes of the running script or transaction. Undefined outside `runWithUndo`. */
  #undo: (() => void)[] | undefined;

  /** The replicated clock (log time) in ms, as last set by a command or by `advance`. */
  get time(): number {
    return this.#time;
  }

  /** Returns the keyspace of a database. The number must be valid. */
  at(number: number): Keyspace {
    return (this.#all[number] ??= this.#newKeyspace());
  }

  /** Yields each Redis database that holds at least one key, with its number. */
  *used(): Iterable<readonly [number: number, keys: Keyspace]> {
    for (const [number, keys] of this.#all.entries()) if (keys !== undefined && keys.size > 0) yield [number, keys];
  }

  get dataSize(): DataSize {
    let totalBytes = 0;
    let heapBytes = 0;
    for (const { totals } of this.#allocated) {
      totalBytes += totals.totalBytes;
      heapBytes += totals.heapBytes;
    }
    return { totalBytes, heapBytes };
  }

  get nextDeadline(): number | undefined {
    let next: number | undefined;
    for (const keys of this.#allocated) {
      const at = keys.totals.nextDeadline;
      if (at !== undefined && (next === undefined || at < next)) next = at;
    }
    return next;
  }

  /** Total bytes of the values that the next read of `digest` has to hash. */
  get unhashedBytes(): number {
    return this.#allocated.reduce((bytes, keys) => bytes + keys.unhashedBytes, 0);
  }

  /**
   * A hash of the whole state, as 16 hex digits, for comparing replicas. It is equal wherever the same entries are in the same databases.
   */
  get digest(): string {
    let [a, b] = [0, 0];
    for (const [number, { digestHalves: lanes }] of this.used()) {
      // Mix the database number into each database's content hash, so that moving keys between databases changes the digest. Database 0 is
      // exempt: a store that uses no other has that database's hash as its digest.
      a = (a + (number === 0 ? lanes[0] : avalanche(lanes[0] ^ number))) | 0;
      b = (b + (number === 0 ? lanes[1] : avalanche(lanes[1] ^ number))) | 0;
    }
    return [a, b].map((lane) => (lane >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** Moves the replicated clock of all databases forward to `time`, and removes a limited number of the keys that have expired by then. */
  advance(time: number): void {
    this.#time = Math.max(this.#time, time);
    for (const keys of this.#all) keys?.advance(this.#time);
  }

  /**
   * Sets the log position of the commands that are executed next. The key versions that WATCH compares and the random seed derive from it,
   * so they are identical at every replica.
   */
  setSlot(slot: number): void {
    this.#versionGenerator.setSlot(slot);
    this.seed(slot);
  }

  /** Returns the watched keys, each with the number of its database. */
  watched(): readonly (readonly [number: number, watched: WatchedKey])[] {
    return this.#all.flatMap((keys, number) => {
      const watched = keys?.watches.all().filter(({ until }) => until > this.#time) ?? [];
      return watched.map((each) => [number, each] as const);
    });
  }

  /** Seeds the RNG that `nextRandom` uses. For commands in the log, the seed must be identical at every replica. */
  seed(seed: number): void {
    this.#seed = seed;
  }

  /** Returns the next number from the deterministic RNG, in [0, 2^32). */
  nextRandom(): number {
    this.#seed = (this.#seed + 0x9e3779b9) | 0;
    return avalanche(this.#seed) >>> 0;
  }

  publish(channel: string, message: string): void {
    const { length } = this.#published;
    this.#published.push([channel, message]);
    this.#undo?.push(() => this.#published.splice(length));
  }

  /** Delivers the published messages to the listeners. Call it once the command cannot be rolled back. */
  deliverPublished(): void {
    if (this.#published.length === 0) return;
    const published = this.#published;
    this.#published = [];
    for (const [channel, message] of published) for (const listener of this.audience.receiverRoles) listener(channel, message);
  }

  swap(one: number, other: number): void {
    this.#undo?.push(() => this.swap(one, other));
    [this.#all[one], this.#all[other]] = [this.#all[other], this.#all[one]];
    this.audience.awaited.wakeAll();
  }

  clear(): void {
    for (const keys of this.#all) keys?.clear();
  }

  /**
   * Runs `work` so that it can be undone. `work` receives a function that rolls back all writes made since it started, including those in
   * nested calls of this method.
   */
  runWithUndo<T>(work: (undo: () => void) => T): T {
    const outerUndo = this.#undo;
    const undo = outerUndo ?? [];
    const { length } = undo;
    const seed = this.#seed;
    const allocatable = allocationLimit();
    const record = (to: (() => void)[] | undefined): void => {
      this.#undo = to;
      for (const keys of this.#allocated) keys.recordTo(to);
    };
    record(undo);
    try {
      return work(() => {
        record(undefined);
        this.#seed = seed;
        setAllocationLimit(allocatable);
        while (undo.length > length) undo.pop()!();
      });
    } finally {
      record(outerUndo);
    }
  }

  /** Sets the clock by which the keys of all databases expire to `time`, even backwards. Unlike `advance`, it removes no expired keys. */
  setTime(time: number): void {
    this.#time = time;
    for (const keys of this.#allocated) keys.setTime(time);
  }

  #newKeyspace(): Keyspace {
    const keys = new Keyspace(this.#versionGenerator, this.overdue, this.tally, (key) => this.audience.awaited.wakeKey(key));
    keys.setTime(this.#time);
    keys.recordTo(this.#undo);
    this.#allocated.push(keys);
    return keys;
  }
}
