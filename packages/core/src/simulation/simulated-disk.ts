import type { Crash } from '../consensus/simulation-observer-types.js';
import { between } from './delay-distributions.js';
import type { Damage, DiskContents } from './disk-contents.js';
import type {
  DiskFault,
  DiskLatency,
  DiskMedium,
  DiskOperation,
  Impairment,
  InFlight,
  NameChange,
  Process,
} from './disk-operation-types.js';
import { LayeredValue } from './layered-value.js';
import { MountedDisk } from './mounted-disk.js';
import type { SeededRandom } from './seeded-random.js';
import type { Trace } from './trace.js';
import type { ChildScheduler } from './virtual-scheduler.js';

/** Approximately the latency of a good SSD. */
export const quickDisk: DiskLatency = {
  read: between(0.02, 0.1),
  write: between(0.01, 0.05),
  sync: between(0.2, 2),
  name: between(0.02, 0.1),
};

/** A point-in-time copy of a disk, like a backup or a virtual machine snapshot. */
export interface DiskCopy {
  readonly files: ReadonlyMap<string, DiskContents>;
}

/**
 * One node's simulated disk. It outlives the processes that use it, each through its own `mount`.
 *
 * Fault model:
 * - A sector (512 bytes) is written atomically.
 * - Of the unsynced data, a power cut keeps any subset of sectors, any one size that the file has had since its last sync, and any subset
 *   of the directory changes, in their order. A rename is atomic.
 * - A sync covers the writes that had completed when it was called.
 * - An operation in flight when the process dies may have taken effect, partly if it is a write, and never completes.
 * - No operation fails and no bit flips, unless requested with `impair`, `damage` or `rot`.
 */
export class SimulatedDisk implements DiskMedium {
  readonly inFlight = new Set<InFlight>();
  readonly names = new Map<string, DiskContents>();
  #durableNames = new Map<string, DiskContents>();
  #changes: NameChange[] = [];
  #syncedChanges = 0;
  #mounted: MountedDisk | undefined;
  #lockHolder: Process | undefined;
  readonly #latency: LayeredValue<DiskLatency>;
  #impairments: readonly Impairment[] = [];
  /** The corruptions that have not been undone. */
  readonly #corruptions = new Set<object>();
  /** True if the disk's contents were rolled back to an old copy by `restore`. */
  #isOldCopy = false;
  /** True if the process that last mounted the disk was exposed to an injected fault, which excuses a failure of that process. */
  #failed = false;

  constructor(
    readonly node: string,
    readonly random: SeededRandom,
    readonly trace: Trace | undefined,
    latency: DiskLatency = quickDisk,
  ) {
    this.#latency = new LayeredValue(latency);
  }

  /** The latency of operations that start at this moment. Setting it replaces the base latency, and active slowdowns still apply on top. */
  get latency(): DiskLatency {
    return this.#latency.value;
  }

  set latency(latency: DiskLatency) {
    this.#latency.set(latency);
  }

  /** Applies a latency change on top of any others. Returns a function that removes it. */
  slow(change: (latency: DiskLatency) => DiskLatency): () => void {
    return this.#latency.add(change);
  }

  /**
   * Injects faults into operations. If several impairments return a fault for an operation, the first wins. Returns a function that removes
   * the impairment.
   */
  impair(impairment: Impairment): () => void {
    const own: Impairment = (operation, name) => impairment(operation, name);
    this.#impairments = [...this.#impairments, own];
    return () => {
      this.#impairments = this.#impairments.filter((other) => other !== own);
    };
  }

  /** Returns the fault to inject into the operation that is starting, if any. */
  faultOf(operation: DiskOperation, name: string): DiskFault | undefined {
    for (const impairment of this.#impairments) {
      const fault = impairment(operation, name);
      if (fault === undefined) continue;
      this.#failed = true;
      return fault;
    }
    return undefined;
  }

  /** True if the disk may have caused its last process to fail: an operation failed, the disk is corrupt, or it holds an old copy. */
  get atFault(): boolean {
    return this.#failed || this.#corruptions.size > 0 || this.#isOldCopy;
  }

  /** Mounts the disk for the process that runs on `scheduler`. The mount works until that process is killed or the disk crashes. */
  mount(scheduler: ChildScheduler): MountedDisk {
    const mounted = new MountedDisk(this, scheduler);
    this.#mounted = mounted;
    this.#failed = false;
    return mounted;
  }

  /** Crashes the process that uses this disk, which releases its lock and invalidates its handles. */
  crash(how: Crash): void {
    const { random } = this;
    this.#mounted?.kill();
    this.#mounted = undefined;
    this.#lockHolder = undefined;
    const survivalPerMille = random.pick([0, 100, 500, 900, 1000]);
    const keep = (): boolean => random.chance(survivalPerMille);
    for (const { contents, tear } of this.inFlight) tear(keep, contents);
    this.inFlight.clear();
    if (how === 'kill') {
      for (const contents of this.names.values()) contents.evict(keep);
      return;
    }
    const changes = this.#changes.filter(keep);
    this.names.clear();
    for (const [name, contents] of this.#durableNames) this.names.set(name, contents);
    for (const change of changes) apply(this.names, change);
    this.#durableNames = new Map(this.names);
    this.#syncedChanges += this.#changes.length;
    this.#changes = [];
    for (const contents of new Set(this.names.values())) contents.powerCut(random, keep);
  }

  /**
   * Returns a separate disk in a state that a crash at this moment could leave. This disk is unaffected. In-flight directory changes are
   * not included.
   */
  copyAfterCrash(how: Crash, random: SeededRandom): SimulatedDisk {
    const disk = new SimulatedDisk(this.node, random, undefined, this.latency);
    const forks = new Map<DiskContents, DiskContents>();
    const forked = (contents: DiskContents): DiskContents => forks.getOrInsertComputed(contents, () => contents.fork());
    for (const [name, contents] of this.names) disk.names.set(name, forked(contents));
    for (const [name, contents] of this.#durableNames) disk.#durableNames.set(name, forked(contents));
    disk.#changes = this.#changes.map((change) => ({ ...change, contents: forked(change.contents) }));
    for (const { contents, tear } of this.inFlight) if (contents !== undefined) disk.inFlight.add({ contents: forked(contents), tear });
    disk.crash(how);
    return disk;
  }

  /** Erases the disk, as if it were replaced by a new one. */
  wipe(): void {
    this.names.clear();
    this.#durableNames.clear();
    this.#changes = [];
    this.#corruptions.clear();
    this.#isOldCopy = false;
  }

  /**
   * Corrupts a durable sector of a random file, in a way that a storage can detect. Returns a function that undoes this unless the sector
   * has been rewritten since, or undefined if no sector can be corrupted.
   */
  damage(how: Damage, random: SeededRandom): (() => void) | undefined {
    let undo: (() => void) | undefined;
    for (const name of random.shuffle([...this.names.keys()].sort())) undo ??= this.names.get(name)?.damage(how, random);
    if (undo === undefined) return undefined;
    const undoing = undo;
    this.#corruptions.add(undoing);
    this.trace?.record('damage', this.node, how, undefined, { how });
    return () => {
      if (!this.#corruptions.delete(undoing)) return;
      undoing();
      // The disk still counts as faulty after the repair, because its process may already have read the corrupt sector.
      this.#failed = true;
    };
  }

  /** Copies all files as a reader currently sees them. */
  copy(): DiskCopy {
    return { files: copyOf(this.names) };
  }

  /** True if the disk's contents were rolled back to an old copy by `restore`. */
  get isOldCopy(): boolean {
    return this.#isOldCopy;
  }

  /** Replaces the contents with an old copy. Call it only while the node is down. The same copy may be restored repeatedly. */
  restore(copy: DiskCopy): void {
    this.restoreCurrent(copy);
    this.#isOldCopy = true;
  }

  /**
   * Puts the node's up-to-date files back on the disk, undoing the rollback to an old copy that `restore` simulates. The disk then no
   * longer counts as faulty.
   */
  restoreCurrent({ files }: DiskCopy): void {
    this.wipe();
    for (const [name, contents] of copyOf(files)) {
      this.names.set(name, contents);
      this.#durableNames.set(name, contents);
    }
  }

  /** Flips a bit of a file, as a failing medium does. */
  rot(name: string, position: number, bit: number): void {
    const contents = this.names.get(name);
    if (contents === undefined) throw new Error(`${this.node}: no file ${JSON.stringify(name)} to damage`);
    contents.rot(position, bit);
  }

  /** Acquires the disk's lock. Returns false if another live process holds it. */
  lock(mounted: Process): boolean {
    if (this.#lockHolder?.alive === true && this.#lockHolder !== mounted) return false;
    this.#lockHolder = mounted;
    return true;
  }

  unlock(mounted: Process): void {
    if (this.#lockHolder === mounted) this.#lockHolder = undefined;
  }

  change(change: NameChange): void {
    apply(this.names, change);
    if (change.change === 'rename') change.contents.publish();
    this.#changes.push(change);
  }

  /** Returns the number of directory changes so far. A directory sync that starts at this moment makes that many durable. */
  directoryPoint(): number {
    return this.#syncedChanges + this.#changes.length;
  }

  settleDirectory(point: number): void {
    const done = this.#changes.splice(0, Math.max(0, point - this.#syncedChanges));
    for (const change of done) apply(this.#durableNames, change);
    this.#syncedChanges += done.length;
  }
}

const copyOf = (files: ReadonlyMap<string, DiskContents>): Map<string, DiskContents> =>
  new Map([...files].map(([name, contents]) => [name, contents.copy()]));

const apply = (names: Map<string, DiskContents>, change: NameChange): void => {
  switch (change.change) {
    case 'set':
      names.set(change.name, change.contents);
      break;
    case 'rename':
      if (names.get(change.from) === change.contents) names.delete(change.from);
      names.set(change.to, change.contents);
      break;
    case 'remove':
      if (names.get(change.name) === change.contents) names.delete(change.name);
      break;
  }
};
