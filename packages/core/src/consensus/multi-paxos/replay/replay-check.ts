import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Entry } from '../../../replication/entry.js';
import type { Replica } from '../../../replication/replica.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import { describeMismatch, replayDiffers } from './replay-errors.js';
import { digestRecord, type SlotDigest, SlotDigests } from './slot-digests.js';

/** Keeps a record near 64 KiB. */
const MAX_DIGESTS_PER_RECORD = 2048;

/**
 * Detects a restart that rewrites history. It persists a digest of every slot executed since the last snapshot, and compares the
 * replay with these digests. They join the node's next log write, so they cost no fsync. (`RULES.md` §4.8)
 */
export class ReplayCheck {
  readonly #digests: SlotDigests;
  /** Digests that are not in a record yet. */
  #pending: SlotDigest[] = [];
  /** Whether records were deferred since the last `sync`. */
  #isUnsynced = false;
  /** Whether the storage has digest records that `compact` has not replaced. */
  #hasRecords: boolean;
  /** Records that discard digests and are not durable yet. */
  #pendingDiscards = 0;

  /** `onAccepted`: a different replay was accepted, and a snapshot should cover everything below `end`. Throws `MalformedError`. */
  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'logger'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Replica,
    private readonly changedReplay: MultiPaxosOptions['changedReplay'],
    private readonly onAccepted: (end: number) => void,
  ) {
    this.#digests = new SlotDigests(context.recovered.aside);
    this.#hasRecords = this.#digests.end > 0;
    this.#digests.dropBelow(replica.next);
  }

  /** The slot after the last one that has a digest. */
  get end(): number {
    return this.#digests.end;
  }

  /** Whether recorded slots remain to be verified. A change that no digest has shown yet must not get into a snapshot. */
  get isVerifying(): boolean {
    return this.replica.next < this.#digests.end;
  }

  /** Whether the disk may still have discarded digests. After a crash, they would not match a replay from a newer snapshot. */
  get isDiscarding(): boolean {
    return this.#pendingDiscards > 0;
  }

  /** Whether this node has seen the log cancel commands of that slot. */
  wasCancelled(slot: number): boolean {
    return this.#digests.at(slot)?.isPartial === true;
  }

  /** The replica has just executed `entry`. Throws `ApplyError` (`REPLAY_DIFFERS`). */
  executed(entry: Entry, digest: SlotDigest): void {
    if (digest.slot < this.#digests.end) {
      const verdict = this.#digests.compare(digest);
      if (verdict === 'same' || verdict === 'unknown') return;
      if (verdict !== 'superseded') this.#mismatch(describeMismatch(this.replica, entry, verdict));
      this.discardFrom(digest.slot);
    }
    if (digest.results === 0 && !digest.writes) return;
    this.#digests.add(digest);
    this.#pending.push(digest);
  }

  /** Hands new digests to the node's next log write. */
  flush(): void {
    const [first] = this.#pending;
    if (first === undefined) return;
    this.effects.setAsideLazily(digestRecord(first.slot, this.#pending));
    this.#pending = [];
    this.#hasRecords = this.#isUnsynced = true;
  }

  /** Writes the digests now, for a node that may have no further log write. */
  sync(): void {
    this.flush();
    if (this.#isUnsynced) this.effects.setAside(digestRecord(this.#digests.end, []), { kind: 'proceed' });
    this.#isUnsynced = false;
  }

  /** This node's execution from `slot` on is not the cluster's history, so no replay has to match it. */
  discardFrom(slot: number): void {
    if (slot >= this.#digests.end) return;
    this.flush();
    this.#digests.dropFrom(slot);
    this.effects.setAside(digestRecord(slot, []), { kind: 'digestsDiscarded' });
    this.#hasRecords = true;
    this.#pendingDiscards++;
  }

  /** The record of one `discardFrom` is durable. */
  discarded(): void {
    this.#pendingDiscards--;
  }

  /** A durable snapshot covers everything below `next`. Returns whether the storage has records to release. */
  compact(next: number): boolean {
    this.#digests.dropBelow(next);
    const hadRecords = this.#hasRecords;
    this.#hasRecords = this.#digests.end > 0;
    return hadRecords;
  }

  /** The records that must survive `clearAside`, as of the moment at which the storage reads them. */
  readonly retained: Iterable<Uint8Array> = { [Symbol.iterator]: () => recordsOf([...this.#digests.all]) };

  #mismatch(mismatch: string): void {
    if (this.changedReplay !== 'accept') {
      this.replica.discardUncommitted();
      throw replayDiffers(mismatch);
    }
    const reason = `${mismatch}. The option changedReplay is 'accept', so the new outcome stands, here and in later slots`;
    this.effects.notify({ event: 'replay differs', reason });
    this.context.logger.warn(reason);
    this.onAccepted(this.#digests.end);
  }
}

function* recordsOf(digests: readonly SlotDigest[]): Generator<Uint8Array> {
  for (let i = 0; i < digests.length; i += MAX_DIGESTS_PER_RECORD)
    yield digestRecord((digests[i] as SlotDigest).slot, digests.slice(i, i + MAX_DIGESTS_PER_RECORD));
}
