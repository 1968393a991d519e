import { Audience } from './audience.js';
import { mixed } from './fingerprint.js';
import { Keyspace } from './keyspace.js';
import { DATABASES } from './limits.js';
import type { OverdueKeys } from './overdue.js';
import { ScriptCache } from './script-cache.js';
import { Subscribers } from './subscribers.js';
import { Tally } from './tally.js';
import { Versions, type WatchedKey } from './watches.js';

/** Redis's databases, by number: keyspaces that share the log's time. One that was never used costs nothing. */
export class Databases {
  #time = 0;
  #seed = 0;
  readonly #versions = new Versions();
  readonly #all: (Keyspace | undefined)[] = new Array(DATABASES).fill(undefined);

  readonly overdue: OverdueKeys = { action: 'ignore' };
  readonly tally = new Tally();

  /** Who is told what this replica does. */
  audience = new Audience();
  /** What the command under way has published. */
  #published: (readonly [channel: string, message: string])[] = [];

  readonly subscribers = new Subscribers();
  /** What EVALSHA knows. */
  readonly scripts = new ScriptCache();
  /** Steps that scripts have taken in the request under way. */
  scriptSteps = 0;
  /** The same of its other commands, if they have version 2 of the rules. */
  commandSteps = 0;
  /** How to take back what has been written since `tentatively` began. */
  #undo: (() => void)[] | undefined;

  /** Log time, ms: that of the last command or tick. */
  get time(): number {
    return this.#time;
  }

  /** The keyspace of a database, of which there must be one with this number. */
  at(number: number): Keyspace {
    return (this.#all[number] ??= this.#empty());
  }

  /** Those that hold keys. */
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

  /** 16 hex digits, the same wherever the same keys are in the same databases. */
  get digest(): string {
    let [a, b] = [0, 0];
    for (const [number, { lanes }] of this.used()) {
      // What is in database 0 alone has its keyspace's digest.
      a = (a + (number === 0 ? lanes[0] : mixed(lanes[0] ^ number))) | 0;
      b = (b + (number === 0 ? lanes[1] : mixed(lanes[1] ^ number))) | 0;
    }
    return [a, b].map((lane) => (lane >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** Log time is now `time`; sweeps up keys that are due, some at a time. */
  advance(time: number): void {
    this.#time = Math.max(this.#time, time);
    for (const keys of this.#all) keys?.advance(this.#time);
  }

  /** What comes next is in this slot of the log. */
  enter(slot: number): void {
    this.#versions.at(slot);
    this.seed(slot);
  }

  /** Keys that are watched, with the number of their database. */
  watched(): readonly (readonly [number: number, watched: WatchedKey])[] {
    return this.#all.flatMap((keys, number) => {
      const watched = keys?.watches.all().filter(({ until }) => until > this.#time) ?? [];
      return watched.map((each) => [number, each] as const);
    });
  }

  /** What `chance` goes by from here on. In the log it must be the same everywhere. */
  seed(seed: number): void {
    this.#seed = seed;
  }

  /** A number from 0 up to 2^32. */
  chance(): number {
    this.#seed = (this.#seed + 0x9e3779b9) | 0;
    return mixed(this.#seed) >>> 0;
  }

  publish(channel: string, message: string): void {
    const { length } = this.#published;
    this.#published.push([channel, message]);
    this.#undo?.push(() => this.#published.splice(length));
  }

  /** What is done is done: tells what it has published. */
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

  /** Does `work`, which may take back all that it has written, also by other such work within it. */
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

  /** Time is now `time`, and may have been later before. Keys that are due and not swept up are as they were. */
  setTime(time: number): void {
    this.#time = time;
    for (const keys of this.#all) keys?.setTime(time);
  }

  #empty(): Keyspace {
    const keys = new Keyspace(this.#versions, this.overdue, this.tally, (key) => this.audience.awaited.written(key));
    keys.setTime(this.#time);
    keys.recordTo(this.#undo);
    return keys;
  }
}
