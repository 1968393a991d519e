import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Ballot, compareBallots, eraOf, NO_BALLOT, type Step, sameBallot } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { DiskHeadroom } from '../shared/disk-headroom.js';
import { trackVotes, withinRetentionBudget } from '../shared/log-memory.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { isSwitched, startedFast } from '../shared/protocol-switch.js';
import { type AcceptorState, acceptorCheckpoint, headRecord } from './acceptor-log.js';
import { DeferredCheckpoint } from './deferred-checkpoint.js';
import type { VotedLog } from './voted-log.js';

/**
 * Max size of the log, as a fraction of the `logBytes` option, up to which the acceptor delays truncation until this node's learner has its
 * own snapshot. Even a large snapshot is due after half of that size, and the log keeps growing while it is written.
 */
const MAX_RETAINED_LOG_FRACTION = 0.5;
/** When disk space is low, a checkpoint must free at least this many times its own size. */
const MIN_CHECKPOINT_GAIN_FACTOR = 2;
/** Size in bytes of the retained votes from which a checkpoint waits for their truncation. Fewer are cheap to write again. */
export const MIN_DEFERRED_VOTE_BYTES = 8 * 1024 * 1024;
/** Max size of the records that a deferred checkpoint may keep on disk, as a multiple of `snapshot.bytes`. */
const MAX_DEFERRED_LOG_FACTOR = 2;

/** Bounds an acceptor's log: truncates it in memory as far as the leader allows, and replaces its records on disk with checkpoints. */
export class LogCompactor {
  /** Bytes that votes have added to the node's log since the last checkpoint. */
  loggedBytes: number;
  /** The step of the last fast vote, while the disk may hold any. Truncation does not reset it, because the records stay. */
  lastFastVote: Step | undefined;
  /** The value of `lastFastVote` when the pending checkpoint dropped the fast votes. */
  #droppedFastVote: Step | undefined;
  #checkpointing = false;
  #deferred: DeferredCheckpoint | undefined;
  /** The last truncation point that a leader allowed, and that leader's ballot. */
  #allowedTruncation = { below: 0, ballot: NO_BALLOT };
  /**
   * This node's learner has all slots below this one in a durable snapshot. Infinity if the node has no learner, so that truncation never
   * waits for one.
   */
  #snapshottedBelow = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly options: Pick<MultiPaxosOptions, 'snapshot' | 'logBytes'>,
    private readonly state: AcceptorState,
    private readonly voting: { readonly log: VotedLog; readonly promised: Ballot; readonly room: DiskHeadroom },
  ) {
    this.loggedBytes = voting.log.bytes;
    trackVotes(context, voting.log);
    for (const { ballot } of voting.log.votes)
      if (ballot.step !== undefined && compareBallots(ballot, this.lastFastVote ?? NO_BALLOT) >= 0) this.lastFastVote = ballot;
  }

  allowTruncation(below: number): void {
    this.#allowedTruncation = { below, ballot: this.voting.promised };
    this.#truncateAllowed();
  }

  onSnapshotSaved(next: number): void {
    this.#snapshottedBelow = next;
    this.#truncateAllowed();
  }

  #truncateAllowed(): void {
    const { below, ballot } = this.#allowedTruncation;
    // Truncate only if the leader that allowed it still holds this acceptor's promise.
    // Spec rule "forget: it has promised that ballot"
    if (sameBallot(ballot, this.voting.promised)) this.#truncate(this.#retainsForLearner(below) ? this.#snapshottedBelow : below, ballot);
  }

  /**
   * Returns true if the log should retain slots that other nodes have in snapshots, but this node's learner does not. Without them, the
   * node would have to fetch the whole state after a restart.
   */
  #retainsForLearner(below: number): boolean {
    const isUseful = this.voting.log.truncatedBelow <= this.#snapshottedBelow && this.#snapshottedBelow < below;
    const maxBytes = withinRetentionBudget(this.context, this.options.logBytes * MAX_RETAINED_LOG_FRACTION);
    return isUseful && this.voting.log.bytes <= maxBytes && !this.voting.room.isLow;
  }

  #truncate(below: number, ballot?: Ballot): void {
    if (!this.voting.log.truncate(below)) return;
    this.#deferred?.onTruncated();
    if (this.context.tracing) this.effects.trace({ event: 'truncate', below, ballot } satisfies ConsensusEvent);
  }

  startLogAt(first: number): void {
    this.voting.log.learnCommit(NO_BALLOT, first);
    this.#truncate(first);
    this.effects.persist(headRecord(this.state));
  }

  checkpointIfDue(): void {
    if (this.#deferred !== undefined && this.#shouldRelease(this.#deferred)) this.#deferred.stopWaiting();
    if (this.#checkpointing || this.loggedBytes < this.#checkpointThreshold) return;
    if (this.voting.log.truncatedBelow === 0) return;
    this.#checkpointing = true;
    const deferred = this.#shouldDefer ? new DeferredCheckpoint(this.state, this.loggedBytes) : undefined;
    this.#deferred = deferred;
    this.loggedBytes = 0;
    if (deferred === undefined) this.effects.checkpoint(acceptorCheckpoint(this.state), { kind: Kind.checkpointDurable });
    else this.effects.checkpoint(deferred, { kind: Kind.checkpointDurable }, () => deferred.released$);
  }

  /**
   * Writes a checkpoint without the fast votes, once a group that started as Multi-Paxos has settled an era without fast quorums. Release
   * 0.10 refuses data that has any. Those below the floor are in snapshots, and the others were never chosen. (`RULES.md` §4.5, W6)
   */
  dropFastVotes(): void {
    if (this.lastFastVote === undefined || this.#checkpointing || this.state.membership === undefined) return;
    const { newest, settled } = this.state.membership;
    if (newest.began === undefined || startedFast(newest.began) || isSwitched(newest)) return;
    // Only this condition makes the deletion safe. A variant of Fast Paxos with its own fingerprint meets the ones above in a fast era.
    // Spec rule "drop: a later era is settled"
    if (settled.era <= eraOf(this.lastFastVote)) return;
    this.voting.log.dropFastVotes();
    this.#droppedFastVote = this.lastFastVote;
    this.#checkpointing = true;
    this.loggedBytes = 0;
    this.effects.checkpoint(acceptorCheckpoint(this.state), { kind: Kind.checkpointDurable });
  }

  /** True if a checkpoint would rewrite many votes now, and the records that it replaces can stay on disk for another snapshot interval. */
  get #shouldDefer(): boolean {
    const maxLoggedBytes = MAX_DEFERRED_LOG_FACTOR * this.options.snapshot.bytes;
    return this.voting.log.bytes >= MIN_DEFERRED_VOTE_BYTES && this.loggedBytes <= maxLoggedBytes && !this.voting.room.isLow;
  }

  /** Returns true if a deferred checkpoint cannot shrink any further, or if the disk needs the space that it frees. */
  #shouldRelease({ bytes, replacedBytes, followsTruncation }: DeferredCheckpoint): boolean {
    return bytes === 0 || !followsTruncation || (replacedBytes >= MIN_CHECKPOINT_GAIN_FACTOR * bytes && this.voting.room.isLow);
  }

  /**
   * Min bytes that the acceptor must log after a checkpoint (a compact rewrite of its state) before it writes the next one. When disk space
   * is low this is small, but still more than the next checkpoint's size.
   */
  get #checkpointThreshold(): number {
    const { bytes } = this.voting.log;
    return this.voting.room.isLow
      ? Math.max(this.voting.room.minLoggedBytes, MIN_CHECKPOINT_GAIN_FACTOR * bytes)
      : Math.max(this.options.snapshot.bytes / 2, bytes);
  }

  onCheckpointDurable(): void {
    this.#checkpointing = false;
    this.#deferred = undefined;
    if (this.lastFastVote === this.#droppedFastVote) this.lastFastVote = undefined;
    this.#droppedFastVote = undefined;
    this.dropFastVotes();
  }
}
