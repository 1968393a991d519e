import { extendDigest } from '../../encoding/digest.js';
import type { Digest } from '../../status/replica-health.js';
import type { StateMachine } from '../state-machine.js';
import { digestOf, unwrapManagedState } from '../versioned-machine.js';
import { DigestSeries } from './digest-series.js';
import { type StateScan, scanSnapshot } from './state-scan.js';

/** The digest of one executed slot. The replay check and the comparison of replicas both use it. */
export interface SlotDigest {
  readonly slot: number;
  /** Hash of the results of the slot's commands, including which of them threw; 0 if no command ran. */
  readonly results: number;
  /** Size in bytes of the encoded results, and the limit above which results were withheld. */
  readonly resultBytes: number;
  readonly maxResultBytes: number;
  /** Digest of the state changes; undefined if the state machine does not track them. */
  readonly writes: number | undefined;
  /** True if a later log entry (a skip) had cancelled commands of the batch when it was executed. */
  readonly isPartial: boolean;
}

/** A replica's report of the digests of consecutive slots, starting at `first`. An unknown digest is 0. */
export interface ResultDigests {
  readonly first: number;
  readonly digests: readonly number[];
  /** Absent if the writes of all these slots are unknown. */
  readonly writes?: readonly number[] | undefined;
  /** Digest of the state after the last of these slots, or '' if it is not cheap to compute. */
  readonly state: string;
}

/** Max number of slots in a report. If there are more, only the newest are reported. */
const MAX_REPORTED_SLOTS = 4096;
/** Interval in slots between the digests in a node's status. Two nodes that are at most this far apart have one in common. */
const SAMPLE_INTERVAL_SLOTS = 1024;

/** A replica's recent digests, for its reports to other replicas and for its status. */
export class DigestLog {
  readonly #results = new DigestSeries<number>(2 * MAX_REPORTED_SLOTS);
  readonly #writes = new DigestSeries<number>(2 * MAX_REPORTED_SLOTS);
  /** The first slot that a report may include. */
  #first = 0;
  #firstUnreported = 0;
  #samples: readonly Digest[] = [];
  /** The digest of all slots since the last sample. Undefined if a snapshot has replaced some of them. */
  #sinceSample: number | undefined = 0;

  constructor(private readonly machine: StateMachine) {}

  beforeSlot(slot: number): void {
    if (slot % SAMPLE_INTERVAL_SLOTS !== 0 || this.#samples.at(-1)?.at === slot) return;
    this.#samples = this.samples(slot).slice(-2);
    this.#sinceSample = 0;
  }

  /** `writes` is undefined if the writes are not compared. */
  executed(slot: number, results: number, writes: number | undefined): void {
    this.#results.set(slot, results);
    if (writes !== undefined) this.#writes.set(slot, writes || 1);
    if (results !== 0 && this.#sinceSample !== undefined)
      this.#sinceSample = extendDigest(this.#sinceSample, writes ? extendDigest(results, writes) : results);
  }

  /** Returns the samples, oldest first, and the current digest. They cover the state if it has a digest, and otherwise the slots. */
  samples(next: number): readonly Digest[] {
    const digest = digestOf(this.machine) ?? this.#sinceSample?.toString(16);
    return digest ? [...this.#samples, { at: next, digest }] : this.#samples;
  }

  /** Discards the samples, because a snapshot of the slots below `next` has replaced the state. */
  restored(next: number): void {
    if (next - this.#results.end > MAX_REPORTED_SLOTS) this.discard(next);
    this.#samples = [];
    this.#sinceSample = undefined;
  }

  /** Returns the digests of the slots below `next` that have not been reported. */
  takeReport(next: number): ResultDigests {
    const first = Math.min(next, Math.max(this.#first, this.#firstUnreported, next - MAX_REPORTED_SLOTS));
    this.#firstUnreported = next;
    const writes = this.#writes.end > first ? this.#writes.range(first, next, 0) : undefined;
    return { first, digests: this.#results.range(first, next, 0), ...(writes && { writes }), state: digestOf(this.machine) ?? '' };
  }

  /** Includes the slots that were already reported in the next report. */
  rewind(): void {
    this.#firstUnreported = 0;
  }

  /** Excludes the slots below `next`, by default the reported ones, from all later reports. */
  discard(next = this.#firstUnreported): void {
    this.#first = Math.max(this.#first, next);
  }

  /** Starts hashing the whole state as it is now. Returns undefined while an on-disk state is ahead of the log. */
  scanState(): StateScan | undefined {
    const { machine } = this;
    if (machine.repair !== undefined) return machine.repair.scan();
    const digest = machine.digest?.();
    if (digest !== undefined) return digest === '' ? undefined : { step: () => digest, close: () => {} };
    return scanSnapshot(machine, unwrapManagedState(machine));
  }

  /** False if hashing a copied state would read all its files, although even equal states may get different hashes. */
  get canCompareCopies(): boolean {
    return this.machine.onDisk === undefined || this.isStateHashCanonical;
  }

  /** True if equal states always have equal hashes. A custom machine may write different snapshots of the same state. */
  get isStateHashCanonical(): boolean {
    const managed = unwrapManagedState(this.machine);
    return (this.machine.repair ?? this.machine.digest) !== undefined || (managed?.isTracked === true && !managed.isWrapped);
  }
}
