import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { sizeOfPayloads } from '../command.js';
import { covers, noneOf, type Prefixes } from '../instances.js';
import type { EPaxosMessage, More, Progress, Saved } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { majorityOf, type Placement } from '../placement.js';
import type { InstanceTable } from './instance-table.js';

/** Decisions that one answer holds, at most, and their payloads, in bytes. */
const ANSWER = { instances: 256, bytes: 256 * 1024 };

/** How many times rarer than `retry` the others are told while there is nothing to decide. */
const IDLE = 10;

/**
 * Acceptors tell each other how far they know decisions, one at a time, and who knows more tells that: so nobody stays behind for a lost
 * message. They also tell which instances are in durable snapshots. What is in those of a majority, and in its own, each forgets; who needs
 * it later gets a snapshot.
 *
 * A node counts only snapshots of which it lacks nothing. Otherwise two nodes could each forget what the other lacks, with the help of a third:
 * if that one died, neither could take over the state of the other. But two majorities have a node in common, and of two snapshots of one node the
 * later has all that the earlier has.
 *
 * An acceptor that is not admitted only catches up. It may be running on an old copy of its data, which will be discarded, so it reports no
 * decisions and no snapshot.
 */
export class Gossip {
  readonly #others: readonly Address[];
  /** By node, what it holds in a durable snapshot. This node lacks nothing of it. */
  readonly #saved = new Map<string, Prefixes>();
  /** The same of others, as soon as this node lacks nothing of it. */
  readonly #ahead = new Map<string, Prefixes>();
  /** By node, how far this one last told it that it knows decisions. */
  readonly #told = new Map<string, Prefixes>();
  #turn = 0;
  /** By node, when it spoke last, ms. */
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

  /** Tells the next in turn, and goes on. */
  tell(): void {
    const next = this.#others[this.#turn++ % this.#others.length];
    if (next !== undefined) this.#tell(next);
    // Not `obstacle`: the enrolment resets that gauge whenever it asks again.
    this.context.gauges.silence = this.#obstacle();
    const waits = !covers(this.table.decided, this.table.known);
    this.effects.startTimer('tell', waits ? this.options.retry : IDLE * this.options.retry, { kind: 'tell' });
  }

  /** Why nothing can be decided, as far as this node hears: each of the others speaks to it in turn. */
  #obstacle(): string | undefined {
    const patience = 2 * IDLE * this.options.retry * this.#others.length;
    const isSilent = ([, heard]: readonly [string, number]): boolean => this.context.now() - heard > patience;
    // Who lost its data speaks, and does not vote.
    const withoutVote = Object.keys((this.context.gauges.refuses as Readonly<Record<string, string>> | undefined) ?? {});
    const silent = [...this.#heard].filter((each) => isSilent(each) || withoutVote.includes(each[0])).map(([node]) => node);
    const { members } = this.placement;
    if (members.length - silent.length >= majorityOf(members.length)) return undefined;
    return `${majorityOf(members.length)} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}`;
  }

  #tell(other: Address): void {
    const saved = this.admission.mayVote ? (this.#saved.get(this.context.self.node) as Prefixes) : noneOf(this.placement.members.length);
    const committed = this.table.decided.slice();
    this.#told.set(other.node, committed);
    this.effects.send(other, { kind: 'progress', committed, saved });
  }

  /** Returns whether something can be forgotten now. */
  progress({ committed, saved }: Progress, other: Address): boolean {
    this.#heard.set(other.node, this.context.now());
    if (this.admission.mayVote) this.#sendMissing(committed, other);
    this.#heardOf(other.node, saved);
    return this.#forget();
  }

  #sendMissing(committed: Prefixes, other: Address): void {
    // What it lacks cannot be told here.
    if (!covers(committed, this.table.skipped)) this.effects.send(this.context.address('learner'), { kind: 'help', node: other.node });
    let left = ANSWER.instances;
    let bytes = ANSWER.bytes;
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
    // It has lost its data.
    if (!covers(saved, last)) this.#saved.delete(node);
    // While there are always newer ones, this node must catch up with one of them.
    else if (before !== undefined) return;
    this.#ahead.set(node, saved);
  }

  more(_: More, other: Address): void {
    // Otherwise the first that is missing here is unknown there too, or forgotten: the same answer would come again, without end.
    if (!covers(this.#told.get(other.node) ?? [], this.table.decided)) this.#tell(other);
  }

  /** This node's learner has a durable snapshot. */
  saved({ executed }: Saved): boolean {
    this.#saved.set(this.context.self.node, executed);
    // Executed before it was decided here: the snapshot is another's.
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
    // The last ones are kept for who was away for a moment, unless they are large.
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
