import { silentLogger } from '@synod/core';
import type { SeededRandom } from '@synod/core/simulation';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import { decodeFileChunk, isFileChunk } from '../../../packages/durable-actors/src/store/file/checkpoint-chunks.js';
import type { DiskState } from '../../../packages/durable-actors/src/store/file/disk-state.js';
import { MemoryDirectory, type MemoryFiles } from '../../simulator/src/actors/memory-directory.js';

type Entry = (store: ActorStore) => unknown;

/** So small that a snapshot of a few actors moves to the file in several steps. */
const MAX_RESIDENT_BYTES = 8000;

/** Returns the name of the file that a checkpoint refers to, if any. */
const fileOf = (checkpoint: readonly Uint8Array[] = []): string | undefined => {
  const chunk = checkpoint.find(isFileChunk);
  const decoded = chunk && decodeFileChunk(chunk);
  return decoded && 'header' in decoded ? decoded.header[0].name : undefined;
};

/** A replica with a file in memory, whose node checkpoints, writes, crashes and installs snapshots at random moments. */
export class DiskReplica {
  store!: ActorStore;
  #directory!: MemoryDirectory;
  readonly #files: MemoryFiles = new Map();
  /** The files whose removal a crash has prevented, after a checkpoint had moved their rows into memory. The log has no record of them. */
  readonly #unrecorded = new Set<string>();
  #writeSteps: (() => void)[] = [];
  readonly #log: Entry[] = [];
  #durable: { readonly next: number; readonly chunks: readonly Uint8Array[] } | undefined;
  #unsaved: { readonly next: number; readonly chunks: Iterable<Uint8Array> } | undefined;

  constructor(
    private readonly random: SeededRandom,
    private readonly onSituation: (name: string) => void,
  ) {
    this.#restart(true);
  }

  execute<Result>(entry: (store: ActorStore) => Result): Result {
    this.#log.push(entry);
    return entry(this.store);
  }

  /** `peer` has executed the same log. */
  disturb(peer: ActorStore): void {
    const { random } = this;
    const disk = this.store.onDisk as DiskState;
    while (random.chance(400)) this.#writeSteps.shift()?.();
    if (random.chance(this.#directory.isFull ? 100 : 10)) this.#directory.isFull = !this.#directory.isFull;
    if (disk.isBusy() && disk.stalled() !== undefined) this.onSituation('a full disk stalls the store');

    if (this.#unsaved === undefined && random.chance(150)) this.#unsaved = { next: this.#log.length, chunks: disk.checkpoint() };
    else if (this.#unsaved !== undefined && random.chance(500)) {
      const previous = fileOf(this.#durable?.chunks);
      this.#durable = { next: this.#unsaved.next, chunks: [...this.#unsaved.chunks] };
      this.#unsaved = undefined;
      // The node may crash before it learns that the checkpoint is durable.
      if (random.chance(50)) {
        this.#restart(true);
        if (previous !== undefined && fileOf(this.#durable.chunks) === undefined) this.#unrecorded.add(previous);
      } else disk.saved();
    } else if (random.chance(20)) {
      if (this.#writeSteps.length > 0) this.onSituation('a crash interrupts a write');
      const hadFile = this.store.tables.file !== undefined;
      this.#restart(random.chance(850));
      if (hadFile && this.store.tables.file === undefined) this.onSituation('the rows return to memory');
    } else if (random.chance(25)) {
      // A pause of the load, in which the file catches up.
      this.#flush();
      if (this.store.tables.file !== undefined && this.store.tables.residentBytes === 0) this.onSituation('all rows are in the file');
    } else if (random.chance(10)) {
      this.store.restore(peer.snapshot());
      if (this.store.tables.file !== undefined) this.onSituation('a snapshot is installed in a file');
    }
  }

  /** Lets the file catch up, and returns the keys of the tables' rows in it. */
  storedKeys(): string[] {
    this.#directory.isFull = false;
    this.#flush();
    // The operator deletes these files once the node has set them aside. Any other file is a leftover.
    for (const name of this.#unrecorded) if (this.#files.get(name)?.isSetAside) this.#files.delete(name);
    return [...this.#files.values()].flatMap((file) => [...file.contents.keys()]).filter((key) => /^[a-z]/.test(key));
  }

  #flush(): void {
    const disk = this.store.onDisk as DiskState;
    [this.#durable, this.#unsaved] = [{ next: this.#log.length, chunks: [...disk.checkpoint()] }, undefined];
    disk.saved();
    while (this.#writeSteps.length > 0) this.#writeSteps.shift()?.();
  }

  #restart(keepsRows: boolean): void {
    [this.#writeSteps, this.#unsaved] = [[], undefined];
    this.#directory = new MemoryDirectory(this.#files, (step) => this.#writeSteps.push(step));
    this.store = new ActorStore({ directory: this.#directory, keepsRows, logger: silentLogger, maxResidentBytes: MAX_RESIDENT_BYTES });
    if (this.#durable !== undefined) this.store.restore(this.#durable.chunks);
    for (const entry of this.#log.slice(this.#durable?.next ?? 0)) entry(this.store);
  }
}
