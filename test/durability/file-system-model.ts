import { basename, dirname, join } from 'node:path';
import { DiskContents } from '../../packages/core/dist/simulation/disk-contents.js';
import { SeededRandom } from '../../packages/core/dist/simulation/seeded-random.js';

/** The guarantees of an operating system and its file system in a power failure. */
export interface Guarantees {
  /** The value of `process.platform` that the product sees. */
  readonly platform: NodeJS.Platform;
  /** Whether a write to a file that was opened with `O_DSYNC` is durable on return. */
  readonly hasDurableWrites: boolean;
  /**
   * Set if a journal makes directory changes durable in order. Syncing a file then commits
   * the journal, either up to the creation of that file or completely. Without a journal, only syncing a directory makes its changes durable.
   */
  readonly journal?: 'up to the file' | 'completely';
}

export const GUARANTEES = {
  POSIX: { platform: 'linux', hasDurableWrites: true },
  // Only `F_FULLFSYNC`, which Node uses for `fsync` and `fdatasync`, flushes the drive's cache.
  macOS: { platform: 'darwin', hasDurableWrites: false },
  Windows: { platform: 'win32', hasDurableWrites: false, journal: 'completely' },
  // LevelDB needs these guarantees, as its DESIGN.md states.
  ext4: { platform: 'linux', hasDurableWrites: true, journal: 'up to the file' },
} as const satisfies Record<string, Guarantees>;

export class Directory {
  readonly entries = new Map<string, Inode>();
  readonly durableEntries = new Map<string, Inode>();
}

export type Inode = DiskContents | Directory;

/** An atomic change of a directory that is not durable yet. */
interface DirectoryChange {
  /** Such as `remove a/CONTENTS`. */
  readonly description: string;
  readonly directory: Directory;
  readonly removed?: string;
  readonly added?: readonly [name: string, inode: Inode];
}

/** The contents of each file by path. A directory has no contents. */
export type DiskImage = ReadonlyMap<string, Uint8Array | undefined>;

/** Decides whether an item of `FileSystemModel.unsynced` survives. For a file's data it is called once per sector. */
export type Survives = (item: string) => boolean;

/** Picks the size that a file has after a power failure, from the sizes that it has had since its last sync. */
class SizeChoice extends SeededRandom {
  constructor(private readonly survives: () => boolean) {
    super(0);
  }

  override pick<T>(sizes: readonly T[]): T {
    return sizes.findLast((_, i) => i === 0 || this.survives()) as T;
  }
}

const apply = (entries: Map<string, Inode>, { removed, added }: DirectoryChange): void => {
  if (removed !== undefined) entries.delete(removed);
  if (added !== undefined) entries.set(...added);
};

/** A directory tree that distinguishes the page cache from the disk. Paths are relative to its root, which is durable. */
export class FileSystemModel {
  readonly #root = new Directory();
  #changes: DirectoryChange[] = [];
  /** The files that were truncated since their last sync. */
  readonly #truncated = new Set<DiskContents>();
  readonly #syncCounts = new Map<Inode | undefined, number>();

  constructor(readonly guarantees: Guarantees) {}

  find(path: string): Inode | undefined {
    if (path === '.') return this.#root;
    const parent = this.find(dirname(path));
    return parent instanceof Directory ? parent.entries.get(basename(path)) : undefined;
  }

  create<T extends Inode>(path: string, inode: T): T {
    this.#change(path, { description: `create ${path}`, added: [basename(path), inode] });
    return inode;
  }

  remove(path: string): void {
    this.#change(path, { description: `remove ${path}`, removed: basename(path) });
  }

  rename(from: string, to: string): void {
    const inode = this.find(from);
    if (inode === undefined) throw new Error(`the model cannot rename ${from} to ${to}`);
    const change = { description: `rename to ${to}`, added: [basename(to), inode] } as const;
    if (dirname(from) === dirname(to)) return this.#change(to, { ...change, removed: basename(from) });
    // A move changes two directories, each of which becomes durable on its own.
    this.#change(to, change);
    this.remove(from);
  }

  truncate(file: DiskContents, size: number): void {
    file.truncate(size);
    this.#truncated.add(file);
  }

  /** Starts an `fsync` or `fdatasync`, which covers only earlier changes. Returns the function that completes it. */
  startSync(inode: Inode): () => void {
    const changes = this.#changesCoveredBy(inode);
    const point = inode instanceof DiskContents ? inode.syncPoint() : undefined;
    return () => {
      for (const change of this.#changes) if (changes.includes(change)) apply(change.directory.durableEntries, change);
      this.#changes = this.#changes.filter((change) => !changes.includes(change));
      this.#syncCounts.set(inode, (this.#syncCounts.get(inode) ?? 0) + 1);
      if (point === undefined || inode instanceof Directory) return;
      inode.completeSync(point);
      this.#truncated.delete(inode);
    };
  }

  syncCount(path: string): number {
    return this.#syncCounts.get(this.find(path)) ?? 0;
  }

  /** The files that a running program sees. */
  get files(): ReadonlyMap<string, DiskContents> {
    const all = [...walk(this.#root, ({ entries }) => entries)];
    return new Map(all.filter((entry): entry is [string, DiskContents] => entry[1] instanceof DiskContents));
  }

  /** Everything that a power failure may lose: directory changes, such as `remove PATH`, and `data of PATH`. */
  get unsynced(): readonly string[] {
    const files = [...this.files].filter(([, file]) => file.unsyncedSectors > 0 || this.#truncated.has(file));
    return [...this.#changes.map(({ description }) => description), ...files.map(([path]) => `data of ${path}`)];
  }

  /** Returns the disk that a power failure at this moment would leave. */
  afterPowerFailure(survives: Survives): DiskImage {
    const hasJournal = this.guarantees.journal !== undefined;
    const outcomes = this.#changes.map(({ description }) => survives(description));
    const surviving = this.#changes.filter((_, i) => (hasJournal ? i <= outcomes.lastIndexOf(true) : outcomes[i]));
    const entriesOf = (directory: Directory): Map<string, Inode> => {
      const entries = new Map(directory.durableEntries);
      for (const change of surviving) if (change.directory === directory) apply(entries, change);
      return entries;
    };
    const currentPaths = new Map([...this.files].map(([path, file]) => [file, path]));
    const contentsOf = (file: DiskContents): Uint8Array => {
      const keep = (): boolean => survives(`data of ${currentPaths.get(file)}`);
      // LevelDB only appends, so the journal's order leaves a prefix of each of its files.
      const isPrefix = this.guarantees.journal === 'up to the file';
      const copy = file.fork();
      copy.powerCut(new SizeChoice(keep), () => isPrefix || keep());
      return copy.read(0, copy.size);
    };
    return new Map(
      [...walk(this.#root, entriesOf)].map(([path, inode]) => [path, inode instanceof Directory ? undefined : contentsOf(inode)]),
    );
  }

  #changesCoveredBy(inode: Inode): readonly DirectoryChange[] {
    const { journal } = this.guarantees;
    if (journal === undefined) return this.#changes.filter(({ directory }) => directory === inode);
    if (journal === 'completely' || inode instanceof Directory) return [...this.#changes];
    return this.#changes.slice(0, this.#changes.findIndex(({ added }) => added?.[1] === inode) + 1);
  }

  #change(path: string, effect: Omit<DirectoryChange, 'directory'>): void {
    const directory = this.find(dirname(path));
    if (!(directory instanceof Directory)) throw new Error(`the model has no directory for ${path}`);
    const change = { ...effect, directory };
    apply(directory.entries, change);
    this.#changes.push(change);
  }
}

/** Yields each directory before its entries, in a reproducible order. */
function* walk(directory: Directory, entriesOf: (directory: Directory) => Map<string, Inode>, at = '.'): Generator<[string, Inode]> {
  for (const [name, inode] of [...entriesOf(directory)].sort(([a], [b]) => (a < b ? -1 : 1))) {
    yield [join(at, name), inode];
    if (inode instanceof Directory) yield* walk(inode, entriesOf, join(at, name));
  }
}
