import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { sizeOfPayloads } from '../command.js';
import type { AcceptorGauges } from '../gauges.js';
import { covers, emptyPrefixes, type Prefixes } from '../instance-numbering.js';
import type { EPaxosMessage, MoreDecisions, ProgressGossip, SnapshotSaved } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { majorityOf, type Placement } from '../placement.js';
import type { InstanceTable } from './instance-table.js';

/** Max number of decisions in one catch-up response, and max total size of their payloads in bytes. */
const CATCH_UP_LIMITS = { instances: 256, bytes: 256 * 1024 };

/** The gossip interval while all known instances are decided, as a multiple of the retransmission interval (`retry`). */
const IDLE_INTERVAL_FACTOR = 10;

/**
 * Anti-entropy gossip and log compaction between acceptors. Each acceptor reports its decided prefixes to one peer at a time, and a peer
 * that knows more sends the missing decisions. A lost message therefore leaves no node lagging.
 *
 * Acceptors also report which instances their durable snapshots cover. An acceptor discards an instance once its own snapshot and the
 * snapshots of a majority cover it. A node that needs the instance later gets a snapshot.
 *
 * A node counts only snapshots that its own snapshot covers. Otherwise two nodes could each discard instances that the other lacks, by
 * counting a third node. If that node died, neither could install the other's state. The rule prevents this because two majorities share a
 * node, and a node's later snapshot covers its earlier ones.
 *
 * An acceptor that may not vote only catches up. It may be running on an old copy of its data, which will be discarded, so it reports no
 * decisions and no snapshot.
 */
export class Gossip {
  readonly #peers: readonly Address[];
  /**
   * The instances in each node's durable snapshot, by node. A peer's snapshot is entered only once this node's own includes all of its
   * instances, because only then may it count toward log compaction.
   */
  readonly #snapshots = new Map<string, Prefixes>();
  /**
   * The instances in each peer's snapshot, by node, if that snapshot has instances that this node's own lacks. It cannot justify discarding
   * log entries until this node's snapshot has caught up; it then moves to `#snapshots`.
   */
  readonly #uncoveredSnapshots = new Map<string, Prefixes>();
  /** The decided instances that this node last reported to each peer, as the length of each member's gap-free prefix of instances. */
  readonly #lastReported = new Map<string, Prefixes>();
  #nextPeer = 0;
  /** The time in ms of the last progress message from each peer. */
  readonly #lastSeenAt = new Map<string, number>();
  /** The time in ms at which a quorum last voted for one of this node's proposals. */
  #quorumSeenAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly table: InstanceTable,
    private readonly placement: Placement,
    private readonly options: EPaxosOptions,
    private readonly admission: { readonly mayVote: boolean; readonly noVote: string | undefined },
  ) {
    this.#peers = placement.members.filter((node) => node !== context.self.node).map((node) => context.address('acceptor', node));
    this.#snapshots.set(context.self.node, table.compacted.slice());
    for (const { node } of this.#peers) this.#lastSeenAt.set(node, context.now());
  }

  /** Sends a progress message to the next peer in round-robin order, and restarts the timer. */
  tick(): void {
    const next = this.#peers[this.#nextPeer++ % this.#peers.length];
    if (next !== undefined) this.#sendProgress(next);
    // Publish in the node's status whether too many peers are silent. This needs a field of its own, because the general `obstacle` field
    // is reset whenever this node retries its registration as a voter.
    this.#gauges.silence = this.#unavailableReason();
    const hasUndecided = !covers(this.table.decided, this.table.known);
    this.effects.startTimer('tell', hasUndecided ? this.options.retry : IDLE_INTERVAL_FACTOR * this.options.retry, { kind: 'tell' });
  }

  /** Ends a reported outage, since votes arrive sooner than gossip. */
  onQuorumResponded(): void {
    this.#quorumSeenAt = this.context.now();
    this.#gauges.silence = undefined;
  }

  /**
   * Returns a status text if too many peers seem to be down for the group to be available. Each peer gossips to this node regularly, so a
   * peer that has been silent for long is presumed down.
   */
  #unavailableReason(): string | undefined {
    const timeoutMs = 2 * IDLE_INTERVAL_FACTOR * this.options.retry * this.#peers.length;
    const isSilent = ([, lastSeenAt]: readonly [string, number]): boolean =>
      this.context.now() - Math.max(lastSeenAt, this.#quorumSeenAt) > timeoutMs;
    // A peer that has lost its data still gossips, but does not vote.
    const withoutVote = Object.keys(this.#gauges.refuses ?? {});
    const silent = [...this.#lastSeenAt].filter((each) => isSilent(each) || withoutVote.includes(each[0])).map(([node]) => node);
    if (this.admission.noVote !== undefined) silent.push(this.context.self.node);
    const { members } = this.placement;
    if (members.length - silent.length >= majorityOf(members.length)) return undefined;
    // A node without a vote leads no command, so it learns of a peer's return only from that peer's next gossip.
    return `${majorityOf(members.length)} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}, as far as this node knows (it can take several seconds to notice a member's return)`;
  }

  #sendProgress(peer: Address): void {
    const saved = this.admission.mayVote
      ? (this.#snapshots.get(this.context.self.node) as Prefixes)
      : emptyPrefixes(this.placement.members.length);
    const committed = this.table.decided.slice();
    this.#lastReported.set(peer.node, committed);
    this.effects.send(peer, { kind: 'progress', committed, saved });
  }

  /** Handles a peer's gossip: sends it the decisions that it lacks, and notes its snapshot. Returns true if that allowed log compaction. */
  onProgress({ committed, saved }: ProgressGossip, peer: Address): boolean {
    this.#lastSeenAt.set(peer.node, this.context.now());
    if (this.#gauges.silence !== undefined) this.#gauges.silence = this.#unavailableReason();
    if (this.admission.mayVote) this.#sendMissing(committed, peer);
    this.#recordPeerSnapshot(peer.node, saved);
    return this.#compact();
  }

  #sendMissing(committed: Prefixes, peer: Address): void {
    // The peer lacks instances that this node got only through a snapshot and holds no decisions for, so have the learner send it a
    // snapshot.
    if (!covers(committed, this.table.skipped)) this.effects.send(this.context.address('learner'), { kind: 'help', node: peer.node });
    let left = CATCH_UP_LIMITS.instances;
    let bytes = CATCH_UP_LIMITS.bytes;
    for (const [instance, { command, dependencies }] of this.table.decidedBeyond(committed)) {
      this.effects.send(peer, { kind: 'commit', instance, command, dependencies });
      bytes -= sizeOfPayloads(command);
      if (--left > 0 && bytes > 0) continue;
      this.effects.send(peer, { kind: 'more' });
      break;
    }
  }

  #recordPeerSnapshot(node: string, saved: Prefixes): void {
    const before = this.#uncoveredSnapshots.get(node);
    const last = before ?? this.#snapshots.get(node) ?? [];
    // The peer's snapshot has regressed, so it has lost its data.
    if (!covers(saved, last)) this.#snapshots.delete(node);
    // Ignore the peer's newer snapshot until this node's own has caught up with the one already recorded. Compaction counts only peer
    // snapshots that this node has caught up with, and a target that kept moving might never be reached.
    else if (before !== undefined) return;
    this.#uncoveredSnapshots.set(node, saved);
  }

  onMoreDecisions(_: MoreDecisions, peer: Address): void {
    // Request the peer's next batch of decisions only if the last batch filled this node's first gap. Otherwise the peer lacks or has
    // discarded that decision too, and would send the same batch forever.
    if (!covers(this.#lastReported.get(peer.node) ?? [], this.table.decided)) this.#sendProgress(peer);
  }

  /**
   * Called when this node's snapshot of executed commands is durable. Discards the instances that are no longer needed. Returns true if any
   * were discarded, or were marked as decided because the snapshot came from a peer.
   */
  onSnapshotSaved({ executed }: SnapshotSaved): boolean {
    this.#snapshots.set(this.context.self.node, executed);
    // A snapshot that includes instances whose decisions this acceptor lacks must have come from a peer. Mark those instances as executed.
    const skips = !covers(this.table.decided, executed);
    if (skips) this.table.markCoveredBySnapshot(executed);
    return this.#compact() || skips;
  }

  #compact(): boolean {
    const { members } = this.placement;
    const own = this.#snapshots.get(this.context.self.node) as Prefixes;
    for (const [node, saved] of this.#uncoveredSnapshots)
      if (covers(own, saved)) {
        this.#snapshots.set(node, saved);
        this.#uncoveredSnapshots.delete(node);
      }
    // Retain recent instances even if snapshots include them, so that a briefly absent peer can catch up without a snapshot transfer.
    // Retain none if the log exceeds its size limit.
    const tail = this.table.bytes > this.options.logBytes ? 0 : this.options.snapshot;
    const compactable = own.map((saved, owner) => {
      const all = members.map((node) => this.#snapshots.get(node)?.[owner] ?? 0).sort((a, b) => b - a);
      const byMajority = all[majorityOf(members.length) - 1] as number;
      return Math.max(this.table.compacted[owner] as number, Math.min(saved, byMajority) - tail);
    });
    if (covers(this.table.compacted, compactable)) return false;
    this.table.compact(compactable);
    return true;
  }

  get #gauges(): AcceptorGauges {
    return this.context.gauges;
  }
}
