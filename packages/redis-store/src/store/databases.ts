import { avalanche } from './fingerprint.js';
import { Keyspace } from './keyspace.js';
import { KeyspaceStats } from './keyspace-stats.js';
import { DATABASE_COUNT } from './limits.js';
import { LocalListeners } from './local-listeners.js';
import type { OverdueKeyPolicy } from './overdue.js';
import { ScriptCache } from './script-cache.js';
import { Subscribers } from './subscribers.js';
import { VersionGenerator, type WatchedKey } from './watches.js';

/** The store's numbered Redis databases: keyspaces that share one log time. A database is allocated on first use. */
export class Databases {
  #time = 0;
  #seed = 0;
  readonly #versionGenerator = new VersionGenerator();
  readonly #all: (Keyspace | undefined)[] = new Array(DATABASE_COUNT).fill(undefined);

  readonly overdue: OverdueKeyPolicy = { action: 'ignore' };
  readonly tally = new KeyspaceStats();

  /** The blocked clients and pub/sub listeners that this replica notifies. */
  audience = new LocalListeners();
  /** Messages that the current command has published, which are not delivered yet. */
  #published: (readonly [channel: string, message: string])[] = [];

  readonly subscribers = new Subscribers();
  /** The scripts that EVALSHA can run. */
  readonly scripts = new ScriptCache();
  /** Steps used by scripts in the current request. */
  scriptSteps = 0;
  /** Steps used by the other commands of the current request, if they have version 2 of the rules. */
  commandSteps = 0;
  /** The undo log: functions that roll back the writes since `tentatively` started. */
  #undo: (() => void)[] | undefined;

  /** The log time of the last command or tick, in ms. */
  get time(): number {
    return this.#time;
  }

  /** Returns the keyspace of a database. The number must be valid. */
  at(number: number): Keyspace {
    return (this.#all[number] ??= this.#empty());
  }

  /** Yields the non-empty databases. */
  *used(): Iterable<readonly [number: number, keys: Keyspace]> {
    for (const [number, keys] of this.#all.entries()) if (keys !== undefined && keys.size > 0) yield [number, keys];
  }

  get nextDeadline(): number | undefined {
    let next: number | undefined;
    for (const keys of this.#all) {
      const at = keys?.nextDeadline;
      if (at !== undefined && (next === undefined || at < next)) next = at;
    }
    return next;
  }

  /** The digest of the state, as 16 hex digits. It is equal wherever the same entries are in the same databases. */
  get digest(): string {
    let [a, b] = [0, 0];
    for (const [number, { lanes }] of this.used()) {
      // Database 0 is not mixed, so that a store that uses only that database has the digest of its keyspace.
      a = (a + (number === 0 ? lanes[0] : avalanche(lanes[0] ^ number))) | 0;
      b = (b + (number === 0 ? lanes[1] : avalanche(lanes[1] ^ number))) | 0;
    }
    return [a, b].map((lane) => (lane >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** Advances log time to `time`, and removes a limited number of expired keys. */
  advance(time: number): void {
    this.#time = Math.max(this.#time, time);
    for (const keys of this.#all) keys?.advance(this.#time);
  }

  /** Sets the log slot of the commands that follow, which determines watch versions and the random seed. */
  enter(slot: number): void {
    this.#versionGenerator.at(slot);
    this.seed(slot);
  }

  /** Returns the watched keys, each with the number of its database. */
  watched(): readonly (readonly [number: number, watched: WatchedKey])[] {
    return this.#all.flatMap((keys, number) => {
      const watched = keys?.watches.all().filter(({ until }) => until > this.#time) ?? [];
      return watched.map((each) => [number, each] as const);
    });
  }

  /** Seeds the RNG that `chance` uses. For commands in the log, the seed must be identical at every replica. */
  seed(seed: number): void {
    this.#seed = seed;
  }

  /** Returns the next number from the deterministic RNG, in [0, 2^32). */
  chance(): number {
    this.#seed = (this.#seed + 0x9e3779b9) | 0;
    return avalanche(this.#seed) >>> 0;
  }

  publish(channel: string, message: string): void {
    const { length } = this.#published;
    this.#published.push([channel, message]);
    this.#undo?.push(() => this.#published.splice(length));
  }

  /** Delivers the published messages to the listeners. Call it once the command cannot be rolled back. */
  tell(): void {
    if (this.#published.length === 0) return;
    const published = this.#published;
    this.#published = [];
    for (const [channel, message] of published) for (const hear of this.audience.hearers) hear(channel, message);
  }

  swap(one: number, other: number): void {
    this.#undo?.push(() => this.swap(one, other));
    [this.#all[one], this.#all[other]] = [this.#all[other], this.#all[one]];
    this.audience.awaited.replaced();
  }

  clear(): void {
    for (const keys of this.#all) keys?.clear();
  }

  /** Runs `work`, passing it a function that rolls back all its writes, including writes of nested `tentatively` calls. */
  tentatively<T>(work: (undo: () => void) => T): T {
    const around = this.#undo;
    const undo = around ?? [];
    const { length } = undo;
    const seed = this.#seed;
    const record = (to: (() => void)[] | undefined): void => {
      this.#undo = to;
      for (const keys of this.#all) keys?.recordTo(to);
    };
    record(undo);
    try {
      return work(() => {
        record(undefined);
        this.#seed = seed;
        while (undo.length > length) undo.pop()!();
      });
    } finally {
      record(around);
    }
  }

  /** Sets log time, even backwards. Does not remove any expired keys. */
  setTime(time: number): void {
    this.#time = time;
    for (const keys of this.#all) keys?.setTime(time);
  }

  #empty(): Keyspace {
    const keys = new Keyspace(this.#versionGenerator, this.overdue, this.tally, (key) => this.audience.awaited.written(key));
    keys.setTime(this.#time);
    keys.recordTo(this.#undo);
    return keys;
  }
}
