import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { recordsInitialState } from '../../../../replication/format-rules.js';
import type { ReplicaPermissions } from '../../../../replication/health/replica-permissions.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { initialPartOf } from '../../../../replication/log/initial-state-assembler.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { CatchUpRequest, MultiPaxosMessage, SnapshotRequest, SnapshotWindow } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { MESSAGE_CHUNK_BYTES, messageChunkOf } from '../../shared/message-size-limits.js';
import { ReplicaProbes } from '../../shared/replica-probes.js';
import type { SnapshotWriter } from '../snapshots/snapshot-writer.js';
import type { LogTail } from './log-tail.js';
import { SnapshotSender } from './snapshot-transfer.js';

/** Min interval in ms between the requests to throttle proposals that a learner sends to the leaders while it serves or writes a snapshot. */
const RATE_LIMIT_INTERVAL_MS = 250;

/**
 * The serving side of catch-up. Sends a lagging learner the entries that this learner still retains, or else a snapshot followed by the
 * entries executed since. (`RULES.md` §4.2)
 */
export class CatchUpServer {
  #sender: SnapshotSender;
  /** The first slot after the snapshot from which this learner has started. */
  readonly #firstSlot: number;
  #throttledAt = Number.NEGATIVE_INFINITY;
  /** True if a `sendNextFragment` message to this learner itself is pending. */
  #isSending = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Replica,
    private readonly tail: LogTail,
    private readonly snapshots: Pick<SnapshotWriter, 'estimate'> & Partial<Pick<SnapshotWriter, 'logMemory'>>,
    private readonly permissions: Pick<ReplicaPermissions, 'may' | 'holds'>,
    /** Updates the replica's health with any damage that the state machine has found. */
    private readonly checkDamage: () => void,
    /** The option `tail`. For a learner that lags by more slots, a snapshot may be a smaller transfer than the acceptor's log. */
    private readonly tailSlots: number,
  ) {
    this.#firstSlot = replica.next;
    this.#sender = this.#newSender();
  }

  #newSender(): SnapshotSender {
    return new SnapshotSender(this.context.random, undefined, (node, transfer) =>
      this.#refuse(this.context.address('learner', node), transfer),
    );
  }

  #refuse(requester: Address, transfer: number): void {
    this.effects.send(requester, { kind: Kind.snapshotSizeOrGone, transfer, bytes: 0 });
  }

  /** Answers a learner that has all slots below `next`, with entries or a snapshot offer. */
  onCatchUpRequest({ next }: CatchUpRequest, requester: Address): void {
    if (this.permissions.holds('wrong')) return;
    const retained = messageChunkOf(this.#entriesFrom(next));
    const entries = next === 0 && this.#dependsOnInitial(retained[0]) ? [] : retained;
    this.tail.onCatchUpRequest(requester.node, next, entries.length, this.context.now());
    if (next >= this.replica.next) return;
    // The requester repeats its request for the first fragment until this replica may vote.
    if (entries.length === 0 && !this.permissions.may('donate', 'aheadOfOwnVote')) return;
    if (entries.length === 0) return this.effects.send(requester, { kind: Kind.snapshotOffer, next: this.replica.next });
    this.effects.send(requester, { kind: Kind.catchUpResponse, first: next, entries, commit: this.replica.next });
  }

  /** The tail is empty after a restart from a snapshot, but the local acceptor's log still ends with the entries that this covers. */
  #entriesFrom(next: number): readonly Entry[] {
    const { context, tail } = this;
    const isJustBeforeStart = next > 0 && next < this.#firstSlot && next >= this.#firstSlot - this.tailSlots;
    if (!isJustBeforeStart || tail.firstRetained > this.#firstSlot) return tail.from(next, MESSAGE_CHUNK_BYTES);
    return (
      context
        .shared?.(ReplicaProbes)
        .chosenFrom.get(context.address('acceptor'))?.(next)
        .slice(0, this.#firstSlot - next) ?? []
    );
  }

  /** True if the log was upgraded, and a replay from its `first` entry would start from the requester's own `initial`. */
  #dependsOnInitial(first: Entry | undefined): boolean {
    const { format, isValue } = this.replica;
    return first !== undefined && recordsInitialState(format) && initialPartOf(first) === undefined && isValue;
  }

  /** Sends the requested snapshot fragment. */
  onSnapshotRequest({ transfer, fragment }: SnapshotRequest, requester: Address): void {
    this.checkDamage();
    // The check is needed here too, because a learner under repair requests a snapshot without waiting for an offer.
    // Spec rule "copy: the donor's state is trusted"
    if (!this.permissions.may('donate', 'defective')) return;
    // A damaged receiver pauses while a transfer runs, so one that is likely to fail must not begin.
    if (fragment === 0 && !this.permissions.may('donate')) return this.#refuse(requester, transfer);
    const now = this.context.now();
    const cut = () => ({ next: this.replica.next, pieces: this.replica.snapshot() });
    const found = this.#sender.fragment(requester.node, transfer, fragment, now, cut);
    if (found === undefined) return;
    this.tail.retainFor(requester.node, found.next, now);
    if (this.#sender.transferTo(requester.node)?.isAllowed) {
      this.effects.send(requester, { kind: Kind.snapshotSizeOrGone, transfer, bytes: Math.max(1, this.snapshots.estimate) });
      this.#sendSoon();
    }
    this.effects.send(requester, found);
  }

  onSnapshotWindow(ahead: SnapshotWindow, requester: Address): void {
    const now = this.context.now();
    if (!this.#sender.updateSendWindow(requester.node, ahead, now)) return this.#refuse(requester, ahead.transfer);
    const transfer = this.#sender.transferTo(requester.node);
    if (transfer?.requestedAt === now) this.tail.retainFor(requester.node, transfer.next, now);
    this.#sendSoon();
  }

  /**
   * Sends the next fragment that a receiver's window allows. Sending one at a time lets other messages be handled in between, without
   * letting them starve the transfer.
   */
  onSendNextFragment(): void {
    this.#isSending = false;
    const found = this.#sender.nextUnrequested();
    if (found === undefined) return;
    this.effects.send(this.context.address('learner', found.node), found.fragment);
    this.#sendSoon();
  }

  #sendSoon(): void {
    if (!this.#isSending) this.effects.send(this.context.self, { kind: Kind.sendNextFragment });
    this.#isSending = true;
  }

  /** Releases the snapshots and entries retained for idle receivers. Called periodically. */
  releaseIdle(): void {
    const now = this.context.now();
    this.#sender.releaseIdle(now);
    this.tail.releaseIdle(now);
  }

  /** Aborts all outgoing snapshot transfers. Receivers must start over. */
  abortTransfers(): void {
    this.#sender.endAll();
    this.#sender = this.#newSender();
  }

  /**
   * Asks the leaders to throttle proposals if the entries retained for snapshot receivers are approaching their limit, or if the log
   * would fill the memory before this node's own snapshot frees it. Call after executing entries.
   */
  throttleLeaders({ mayLead }: Pick<MembershipView, 'mayLead'>): void {
    const now = this.context.now();
    if (now < this.#throttledAt + RATE_LIMIT_INTERVAL_MS) return;
    const bytes = Math.min(
      this.tail.maxBytesPerSecond(now) ?? Number.POSITIVE_INFINITY,
      this.snapshots.logMemory?.maxBytesPerSecond() ?? Number.POSITIVE_INFINITY,
    );
    if (bytes === Number.POSITIVE_INFINITY) return;
    this.#throttledAt = now;
    for (const node of mayLead) this.effects.send(this.context.address('leader', node), { kind: Kind.throttleForSnapshotTransfer, bytes });
  }
}
