import type { Delay } from './delay-distributions.js';
import type { DiskContents } from './disk-contents.js';
import type { SeededRandom } from './seeded-random.js';
import type { Trace } from './trace.js';

/** The latencies of disk operations. With `always(0)`, an operation completes synchronously. */
export interface DiskLatency {
  readonly read: Delay;
  readonly write: Delay;
  readonly sync: Delay;
  /** The latency of lock, list, open, rename, remove and close. */
  readonly name: Delay;
}

export type DiskOperation =
  | 'lock'
  | 'unlock'
  | 'list'
  | 'create'
  | 'open'
  | 'rename'
  | 'remove'
  | 'syncDirectory'
  | 'read'
  | 'write'
  | 'sync'
  | 'writeDurably'
  | 'truncate'
  | 'close';

/**
 * How an operation fails: with an error and no effect; by hanging forever; or as a failed sync, after which each write that it covers may
 * be durable or lost.
 */
export type DiskFault = Error | 'hang' | 'failed sync';

/** Fault injection hook, called before each disk operation. Returns the fault to inject, if any. */
export type Impairment = (operation: DiskOperation, name: string) => DiskFault | undefined;

/** A file creation, rename or removal that no directory sync has made durable yet, so a power cut may undo it. */
export type NameChange =
  | { readonly change: 'set'; readonly name: string; readonly contents: DiskContents }
  | { readonly change: 'rename'; readonly from: string; readonly to: string; readonly contents: DiskContents }
  | { readonly change: 'remove'; readonly name: string; readonly contents: DiskContents };

/** A disk operation that has started but not completed, and changes stored data. A crash may leave it partly applied. */
export interface InFlight {
  /** The file that the operation writes, if any. */
  readonly contents: DiskContents | undefined;
  /** Applies the partial effect that a crash during the operation may leave. A write applies it to `contents`. */
  tear(keep: () => boolean, contents: DiskContents | undefined): void;
}

/** A process that uses a disk, and may hold its lock. */
export interface Process {
  readonly alive: boolean;
}

/** The persistent part of a simulated disk, as used by the process that has mounted it. */
export interface DiskMedium {
  readonly node: string;
  readonly random: SeededRandom;
  readonly trace: Trace | undefined;
  readonly latency: DiskLatency;
  readonly inFlight: Set<InFlight>;
  readonly names: ReadonlyMap<string, DiskContents>;
  /** Returns the fault to inject into the operation that is starting, if any. */
  faultOf(operation: DiskOperation, name: string): DiskFault | undefined;
  /** Acquires the disk's lock. Returns false if another live process holds it. */
  lock(mounted: Process): boolean;
  unlock(mounted: Process): void;
  change(change: NameChange): void;
  /** Returns the number of directory changes so far. A directory sync that starts at this moment makes that many durable. */
  directoryPoint(): number;
  settleDirectory(point: number): void;
}
