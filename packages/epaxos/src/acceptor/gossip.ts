import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { sizeOfPayloads } from '../command.js';
import { covers, emptyPrefixes, type Prefixes } from '../instances.js';
import type { EPaxosMessage, MoreDecisions, Progress, SnapshotSaved } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { majorityOf, type Placement } from '../placement.js';
import type { InstanceTable } from './instance-table.js';

/** Max number of decisions in one catch-up response, and max total size of their payloads in bytes. */
const CATCH_UP_LIMITS = { instances: 256, bytes: 256 * 1024 };

/** The gossip interval while nothing is undecided, as a multiple of `retry`. */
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
 * An acceptor that is not admitted only catches up. It may be running on an old copy of its data, which will be discarded, so it reports no
 * decisions and no snapshot.
 */
export class Gossip {
  readonly #others: readonly Address[];
  /** The instances in each node's durable snapshot. Holds only snapshots that this node's own snapshot covers. */
  readonly #saved = new Map<string, Prefixes>();
  /** Peer snapshots that this node's own snapshot does not cover yet. Each moves to `#saved` once it is covered. */
  readonly #ahead = new Map<string, Prefixes>();
  /** The decided prefixes last reported to each peer. */
  readonly #told = new Map<string, Prefixes>();
  #turn = 0;
  /** The time in ms of the last progress message from each peer. */
  readonly #heard = new Map<string, number>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly table: InstanceTable,
    private readonly placement: Placement,
    private readonly options: EPaxosOptions,
    private readonly admission: { readonly mayVote: boolean },
  ) {
    this.#others = placement.members.filter((node) => node !== context.self.node).map((node) => context.address('acceptor', node));
    this.#saved.set(context.self.node, table.forgotten.slice());
    for (const { node } of this.#others) this.#heard.set(node, context.now());
  }

  /** Sends a progress message to the next peer in round-robin order, and restarts the timer. */
  tell(): void {
    const next = this.#others[this.#turn++ % this.#others.length];
    if (next !== undefined) this.#tell(next);
    // Do not use the `obstacle` gauge: enrolment resets it on every retry.
    this.context.gauges.silence = this.#obstacle();
    const waits = !covers(this.table.decided, this.table.known);
    this.effects.startTimer('tell', waits ? this.options.retry : IDLE_INTERVAL_FACTOR * this.options.retry, { kind: 'tell' });
  }

  /**
   * Returns the reason why the group is unavailable, if any. Every peer gossips to this node in rotation, so a long silence suggests that
   * it is down.
   */
  #obstacle(): string | undefined {
    const patience = 2 * IDLE_INTERVAL_FACTOR * this.options.retry * this.#others.length;
    const isSilent = ([, heard]: readonly [string, number]): boolean => this.context.now() - heard > patience;
    // A peer that has lost its data still gossips, but does not vote.
    const withoutVote = Object.keys((this.context.gauges.refuses as Readonly<Record<string, string>> | undefined) ?? {});
    const silent = [...this.#heard].filter((each) => isSilent(each) || withoutVote.includes(each[0])).map(([node]) => node);
    const { members } = this.placement;
    if (members.length - silent.length >= majorityOf(members.length)) return undefined;
    return `${majorityOf(members.length)} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}`;
  }

  #tell(other: Address): void {
    const saved = this.admission.mayVote
      ? (this.#saved.get(this.context.self.node) as Prefixes)
      : emptyPrefixes(this.placement.members.length);
    const committed = this.table.decided.slice();
    this.#told.set(other.node, committed);
    this.effects.send(other, { kind: 'progress', committed, saved });
  }

  /** Handles a peer's progress message. Returns true if instances were discarded as a result. */
  progress({ committed, saved }: Progress, other: Address): boolean {
    this.#heard.set(other.node, this.context.now());
    if (this.admission.mayVote) this.#sendMissing(committed, other);
    this.#heardOf(other.node, saved);
    return this.#forget();
  }

  #sendMissing(committed: Prefixes, other: Address): void {
    // The peer lacks decisions that this acceptor does not have, so it needs a snapshot.
    if (!covers(committed, this.table.skipped)) this.effects.send(this.context.address('learner'), { kind: 'help', node: other.node });
    let left = CATCH_UP_LIMITS.instances;
    let bytes = CATCH_UP_LIMITS.bytes;
    for (const [instance, { command, dependencies }] of this.table.decidedBeyond(committed)) {
      this.effects.send(other, { kind: 'commit', instance, command, dependencies });
      bytes -= sizeOfPayloads(command);
      if (--left > 0 && bytes > 0) continue;
      this.effects.send(other, { kind: 'more' });
      break;
    }
  }

  #heardOf(node: string, saved: Prefixes): void {
    const before = this.#ahead.get(node);
    const last = before ?? this.#saved.get(node) ?? [];
    // The peer's snapshot has regressed, so it has lost its data.
    if (!covers(saved, last)) this.#saved.delete(node);
    // Keep the pending snapshot: if newer ones kept replacing it, this node might never catch up with any.
    else if (before !== undefined) return;
    this.#ahead.set(node, saved);
  }

  more(_: MoreDecisions, other: Address): void {
    // Ask for more only after making progress. Otherwise the peer also lacks the first missing decision, or has discarded it, and would
    // repeat the same response forever.
    if (!covers(this.#told.get(other.node) ?? [], this.table.decided)) this.#tell(other);
  }

  /** Records a durable snapshot of this node's learner. Returns true if instances were skipped or discarded. */
  saved({ executed }: SnapshotSaved): boolean {
    this.#saved.set(this.context.self.node, executed);
    // If the snapshot covers instances that are not decided here, it was installed from another node.
    const skips = !covers(this.table.decided, executed);
    if (skips) this.table.skip(executed);
    return this.#forget() || skips;
  }

  #forget(): boolean {
    const { members } = this.placement;
    const own = this.#saved.get(this.context.self.node) as Prefixes;
    for (const [node, saved] of this.#ahead)
      if (covers(own, saved)) {
        this.#saved.set(node, saved);
        this.#ahead.delete(node);
      }
    // Keep the most recent instances for peers that were briefly away, unless they take too much space.
    const tail = this.table.bytes > this.options.logBytes ? 0 : this.options.snapshot;
    const forgettable = own.map((saved, owner) => {
      const all = members.map((node) => this.#saved.get(node)?.[owner] ?? 0).sort((a, b) => b - a);
      const byMajority = all[majorityOf(members.length) - 1] as number;
      return Math.max(this.table.forgotten[owner] as number, Math.min(saved, byMajority) - tail);
    });
    if (covers(this.table.forgotten, forgettable)) return false;
    this.table.forget(forgettable);
    return true;
  }
}
