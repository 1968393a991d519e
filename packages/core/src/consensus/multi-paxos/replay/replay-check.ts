import type { SlotDigest } from '../../../replication/divergence/digest-log.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { HealthContext } from '../health/health-context.js';
import type { MultiPaxosOptions } from '../options.js';
import { describeMismatch, replayDivergedError } from './replay-errors.js';
import { digestRecord, SlotDigests } from './slot-digests.js';

/** Max digests per record, which keeps a record near 64 KiB. */
const MAX_DIGESTS_PER_RECORD = 2048;

/**
 * Detects a replay that diverges from the original execution after a restart. Persists a digest of every slot executed since the last
 * snapshot, and compares the replay with these digests. The digests piggyback on the node's next log write, so they cost no fsync.
 * (`RULES.md` §4.8)
 */
export class ReplayCheck {
  readonly #digests: SlotDigests;
  /** Digests that have not been written to a record yet. */
  #pending: SlotDigest[] = [];
  /** True if digest records were queued for a later log write since the last `sync`, so they may not be on disk yet. */
  #isUnsynced = false;
  /** True if the disk holds records of per-slot digests, which can be released once a snapshot covers their slots. */
  #hasRecords: boolean;
  /** Number of disk writes in flight that invalidate stored per-slot digests (see `discardFrom`). */
  #pendingDiscards = 0;

  /**
   * `onAccepted` is called when a replay differs from the original execution and the `changedReplay` option accepts that. A snapshot should
   * then cover all slots below `end`. Throws `MalformedError`.
   */
  constructor(
    private readonly shared: HealthContext,
    private readonly changedReplay: MultiPaxosOptions['changedReplay'],
    private readonly onAccepted: (end: number) => void,
  ) {
    this.#digests = new SlotDigests(shared.context.recovered.aside);
    this.#hasRecords = this.#digests.end > 0;
    this.#digests.dropBelow(shared.replica.next);
  }

  /** The slot after the last one that has a digest. */
  get end(): number {
    return this.#digests.end;
  }

  /**
   * True while the replay after a restart has not yet passed the last slot with a stored digest. No snapshot may be taken meanwhile, since
   * it could capture a divergence that no digest has revealed yet.
   */
  get isVerifying(): boolean {
    return this.shared.replica.next < this.#digests.end;
  }

  /** True until `discardFrom` is durable. A snapshot must wait, because the discarded digests would not match a replay from it. */
  get isDiscarding(): boolean {
    return this.#pendingDiscards > 0;
  }

  /** True if the stored digest of `slot` shows that a later log entry (a skip) cancelled some of its commands. */
  wasCancelled(slot: number): boolean {
    return this.#digests.at(slot)?.isPartial === true;
  }

  hasDigest(slot: number): boolean {
    return this.#digests.at(slot) !== undefined;
  }

  /** Verifies or records the digest of `entry`, which the replica has just executed. */
  executed(entry: Entry, digest: SlotDigest): void {
    if (digest.slot < this.#digests.end) {
      const verdict = this.#digests.compare(digest);
      if (verdict === 'same' || verdict === 'unknown') return;
      const mismatch = verdict === 'superseded' ? undefined : describeMismatch(this.shared.replica, entry, verdict);
      if (mismatch !== undefined && this.changedReplay !== 'accept') return this.#refuse(digest.slot, mismatch);
      if (mismatch !== undefined) this.#accept(mismatch);
      this.discardFrom(digest.slot);
    }
    if (digest.results === 0 && !digest.writes) return;
    this.#digests.set(digest.slot, digest);
    this.#pending.push(digest);
  }

  /** Queues the new digests for the node's next log write. */
  flush(): void {
    const [first] = this.#pending;
    if (first === undefined) return;
    this.shared.effects.setAsideLazily(digestRecord(first.slot, this.#pending));
    this.#pending = [];
    this.#hasRecords = this.#isUnsynced = true;
  }

  /** Writes the digests immediately, for a node that may have no further log write. */
  sync(): void {
    this.flush();
    if (this.#isUnsynced) this.shared.effects.setAside(digestRecord(this.#digests.end, []), { kind: 'proceed' });
    this.#isUnsynced = false;
  }

  /** Discards the digests from `slot` on. This node's execution of these slots is not the cluster's history. */
  discardFrom(slot: number): void {
    if (slot >= this.#digests.end) return;
    this.flush();
    this.#digests.dropFrom(slot);
    this.shared.effects.setAside(digestRecord(slot, []), { kind: 'digestsDiscarded' });
    this.#hasRecords = true;
    this.#pendingDiscards++;
  }

  /** Called when a disk write that invalidates stored per-slot digests (see `discardFrom`) has become durable. */
  onDigestsDiscarded(): void {
    this.#pendingDiscards--;
  }

  /** Drops the digests that a durable snapshot at `next` covers. Returns true if the disk holds records that can now be released. */
  compact(next: number): boolean {
    this.#digests.dropBelow(next);
    const hadRecords = this.#hasRecords;
    this.#hasRecords = this.#digests.end > 0;
    return hadRecords;
  }

  /** The records to keep when `clearAside` deletes the others. They are generated when the storage reads them, so they are current. */
  readonly retained: Iterable<Uint8Array> = { [Symbol.iterator]: () => recordsOf(this.#digests.entries().map(([, digest]) => digest)) };

  #refuse(slot: number, reason: string): void {
    this.shared.replica.discardUncommitted();
    this.shared.replica.health.report({ kind: 'fatal', cause: 'replay differs', slot, reason, error: replayDivergedError(reason) });
  }

  #accept(mismatch: string): void {
    const reason = `${mismatch}. The option changedReplay is 'accept', so the new outcome stands, here and in later slots`;
    this.shared.effects.notify({ event: 'replay differs', reason });
    this.shared.context.logger.warn(reason);
    this.onAccepted(this.#digests.end);
  }
}

function* recordsOf(digests: readonly SlotDigest[]): Generator<Uint8Array> {
  for (let i = 0; i < digests.length; i += MAX_DIGESTS_PER_RECORD)
    yield digestRecord((digests[i] as SlotDigest).slot, digests.slice(i, i + MAX_DIGESTS_PER_RECORD));
}
