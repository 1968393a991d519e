import type {
  FileDirectory,
  KeyValueFile,
  KeyValueReader,
  KeyWrite,
} from '../../../../packages/durable-actors/dist/store/file/key-value-file.js';

type Contents = ReadonlyMap<string, Uint8Array>;

/** The durable files of one node, by name. They outlive its incarnations. */
export type MemoryFiles = Map<string, Contents>;

const readerOf = (current: () => Contents): KeyValueReader => ({
  get: (key) => current().get(key),
  floorKey: (key) => [...current().keys()].findLast((each) => each <= key),
  read: (start, limit) => [...current()].filter(([key]) => key >= start).slice(0, limit),
});

const withWrites = (contents: Contents, writes: readonly KeyWrite[]): Contents => {
  const changed = new Map(contents);
  for (const [key, value] of writes)
    if (value === null) changed.delete(key);
    else changed.set(key, value.slice());
  return new Map([...changed].sort(([a], [b]) => (a < b ? -1 : 1)));
};

/** The files of durable actors in memory, as one incarnation of a node sees them. */
export class MemoryDirectory implements FileDirectory {
  readonly path = 'memory';
  /** While this is true, writes in the background fail. */
  isFull = false;
  readonly scratch = {
    freeBytes: () => Number.POSITIVE_INFINITY,
    write: (bytes: Uint8Array) => (this.isFull ? undefined : { read: () => bytes, release: () => {} }),
    close: () => {},
  };

  /** `defer` runs a step of a write later, unless the node crashes first. */
  constructor(
    private readonly files: MemoryFiles,
    private readonly defer: (step: () => void) => void,
  ) {}

  list(): readonly string[] {
    return [...this.files.keys()];
  }

  create(): KeyValueFile {
    const name = String(1 + Math.max(0, ...this.list().map(Number)));
    this.files.set(name, new Map());
    return this.open(name);
  }

  open(name: string): KeyValueFile {
    const stored = this.files.get(name);
    if (stored === undefined) throw new Error('it is missing');
    let contents = stored;
    const writeSync = (writes: readonly KeyWrite[]): void => {
      const isLinked = this.files.get(name) === contents;
      contents = withWrites(contents, writes);
      if (isLinked) this.files.set(name, contents);
    };
    return {
      name,
      ...readerOf(() => contents),
      pin() {
        const pinned = contents;
        return { ...readerOf(() => pinned), release: () => {} };
      },
      // A write becomes visible before it is reported.
      write: (writes, onEnd) =>
        this.defer(() => {
          if (this.isFull) return onEnd(new Error('no space left on device'));
          writeSync(writes);
          this.defer(onEnd);
        }),
      writeSync,
      close: () => {},
    };
  }

  markDamaged(name: string): void {
    throw new Error(`the store has reported the intact file ${name} as damaged`);
  }

  remove(name: string): void {
    this.files.delete(name);
  }
}
