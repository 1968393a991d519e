import type { SlotDigest } from '../../../../replication/divergence/digest-log.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { HealthContext } from '../health/health-context.js';
import { describeMismatch, digestRecord, replayDivergedError, SlotDigests } from './slot-digests.js';

/** Max digests per record, which keeps a record near 64 KiB. */
const MAX_DIGESTS_PER_RECORD = 2048;

/** Judges a replay while writes are confirmed. */
interface ConfirmedReplay {
  /** Decides instead of `changedReplay`. Returns true if the replica continues. */
  onMismatch(slot: number, mismatch: string): boolean;
  /** True until the replay has arrived at the confirmed state. Digests of a replay that misses it would fail the right program. */
  isUnproven(): boolean;
}

/**
 * Detects a replay that diverges from the original execution after a restart. Persists a digest of every slot executed since the last
 * snapshot, and compares the replay with these digests. The digests piggyback on the node's next log write, so they cost no fsync.
 * (`RULES.md` §4.8)
 */
export class ReplayCheck extends SlotDigests {
  /** Digests that have not been written to a record yet. */
  #pending: SlotDigest[] = [];
  /** True if digest records were queued for a later log write since the last `sync`, so they may not be on disk yet. */
  #isUnsynced = false;
  /** True if the disk holds records of per-slot digests, which can be released once a snapshot covers their slots. */
  #hasRecords = this.end > 0;
  /** Number of `discardFrom` calls that are not durable yet. */
  #pendingDiscards = 0;

  /** If `changedReplay` accepts a differing replay, `onAccepted` should have a snapshot cover all slots below `end`. Throws `MalformedError`. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly changedReplay: MultiPaxosOptions['changedReplay'],
    private readonly onAccepted: (end: number) => void,
    private readonly confirmed: ConfirmedReplay,
  ) {
    super(healthContext.context.recovered.aside);
    this.dropBelow(healthContext.replica.next);
  }

  /** True until the replay has passed the last stored digest. A snapshot could capture a divergence that no digest has revealed yet. */
  get isVerifying(): boolean {
    return this.healthContext.replica.next < this.end;
  }

  /** True until `discardFrom` is durable. A snapshot must wait, because the discarded digests would not match a replay from it. */
  get isDiscarding(): boolean {
    return this.#pendingDiscards > 0;
  }

  /** True if the stored digest of `slot` shows that a later log entry (a skip) cancelled some of its commands. */
  wasCancelled(slot: number): boolean {
    return slot < this.end && this.at(slot)?.isPartial === true;
  }

  /** Verifies or records the digest of `entry`, which the replica has just executed. */
  executed(entry: Entry, digest: SlotDigest): void {
    if (digest.slot < this.end) {
      const verdict = this.compare(digest);
      if (verdict === 'same' || verdict === 'unknown') return;
      if (verdict !== 'superseded' && !this.#reportMismatch(digest.slot, describeMismatch(this.healthContext.replica, entry, verdict)))
        return;
      this.discardFrom(digest.slot);
    }
    if (digest.results === 0 && !digest.writes) return;
    this.set(digest.slot, digest);
    this.#pending.push(digest);
  }

  /** Reports a differing replay. Returns false if that fails the replica. */
  #reportMismatch(slot: number, mismatch: string): boolean {
    const { context, effects, replica } = this.healthContext;
    if (replica.chain.isConfirming) return this.confirmed.onMismatch(slot, mismatch);
    if (this.changedReplay !== 'accept') {
      replica.discardUncommitted();
      replica.health.report({
        kind: 'fatal',
        cause: 'replay differs',
        slot,
        reason: mismatch,
        error: replayDivergedError(mismatch, 'node'),
      });
      return false;
    }
    const reason = `${mismatch}. The option changedReplay is 'accept', so the new outcome stands, here and in later slots`;
    emitEvent(effects, { event: 'replay differs', reason });
    logEvent(context.logger, 'replay differs', reason);
    this.onAccepted(this.end);
    return true;
  }

  /** Queues the new digests for the node's next log write. */
  flush(): void {
    const [first] = this.#pending;
    if (first === undefined || this.confirmed.isUnproven()) return;
    this.healthContext.effects.setAsideLazily(digestRecord(first.slot, this.#pending));
    this.#pending = [];
    this.#hasRecords = this.#isUnsynced = true;
  }

  /** Writes the digests immediately, for a node that may have no further log write. */
  sync(): void {
    this.flush();
    if (this.#isUnsynced) this.healthContext.effects.setAside(digestRecord(this.end, []), { kind: Kind.continueExecution });
    this.#isUnsynced = false;
  }

  /** Discards the digests from `slot` on. This node's execution of these slots is not the cluster's history. */
  discardFrom(slot: number): void {
    if (slot >= this.end) return;
    this.#pending = this.#pending.filter((digest) => digest.slot < slot);
    this.flush();
    this.dropFrom(slot);
    this.healthContext.effects.setAside(digestRecord(slot, []), { kind: Kind.divergedDigestsDiscarded });
    this.#hasRecords = true;
    this.#pendingDiscards++;
  }

  onDivergedDigestsDiscarded(): void {
    this.#pendingDiscards--;
  }

  /** Drops the digests that a durable snapshot at `next` covers. Returns true if the disk holds records that can now be released. */
  compact(next: number): boolean {
    this.dropBelow(next);
    const hadRecords = this.#hasRecords;
    this.#hasRecords = this.end > 0;
    return hadRecords;
  }

  /** Yields the records to keep when `clearAside` deletes the others. */
  *retained(): Generator<Uint8Array> {
    const digests = this.entries().map(([, digest]) => digest);
    for (let i = 0; i < digests.length; i += MAX_DIGESTS_PER_RECORD)
      yield digestRecord((digests[i] as SlotDigest).slot, digests.slice(i, i + MAX_DIGESTS_PER_RECORD));
  }
}
