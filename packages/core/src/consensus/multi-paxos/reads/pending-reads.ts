import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { MalformedError } from '../../../encoding/bytes.js';
import { decodeOutcomes, type Outcome } from '../../../replication/log/batch.js';
import type { QueryCall } from '../client/calls.js';
import type { Answers, EndIs, MultiPaxosMessage, Tell, ToldByQuorum } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import type { LeaderHint } from '../proposer/leader-hint.js';
import { type KnownMembers, QuorumRead } from './quorum-read.js';

/** Max number of read rounds in flight. */
const MAX_PENDING_ROUNDS = 1024;

interface Round {
  readonly calls: readonly QueryCall[];
  /** True if the round needs a read index, which determines how much of the log its queries must see. */
  readonly isLinearizable: boolean;
  readonly waiting: Set<QueryCall>;
  /** True if the round is on behalf of another node's proposer. */
  readonly isForOther: boolean;
  sentAt: number;
  sent: number;
  /** The pending quorum read, until enough acceptors have responded. */
  asked: QuorumRead | undefined;
  /** True if the round bypassed the leader. */
  passesLeader: boolean;
}

/**
 * A proposer's in-flight reads. The queries of one turn share a round. Linearizable queries first get a read index from the leader or a
 * quorum, and then go to a learner; all others go to the learner directly. (Read index: `RULES.md` §4.3)
 */
export class PendingReads {
  readonly #rounds = new Map<number, Round>();
  /**
   * The next round id. Starts at a random number, so that responses to an earlier incarnation of this node are not mistaken for current
   * ones.
   */
  #nextId: number;
  /** Local callers have observed all slots below this index. */
  #shown = 0;
  /** True if the last quorum read got its index from the acceptors, so the next one need not ask the leader in parallel. */
  #passLeader = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly belief: LeaderHint,
    private readonly members: KnownMembers,
    private readonly options: MultiPaxosOptions,
    private readonly tell: Tell,
  ) {
    this.#nextId = context.random.uint32() * 2 ** 20 + 1;
  }

  /** True if any read may still have to be resent or timed out. */
  get isBusy(): boolean {
    return this.#rounds.size > 0;
  }

  /** Starts the queries of one turn, which share a round. */
  ask(calls: readonly QueryCall[]): void {
    this.#take(calls, false);
  }

  /** Starts queries on behalf of a node that gets no response from the leader. */
  askForOther(calls: readonly QueryCall[]): void {
    this.#take(calls, true);
  }

  #take(calls: readonly QueryCall[], isForOther: boolean): void {
    const room = this.#rounds.size < MAX_PENDING_ROUNDS ? this.options.queue.commands : 0;
    if (calls.length > room)
      this.tell(calls.slice(room), { status: 'overloaded', reason: 'too many queries wait in the proposer already' });
    const taken = calls.slice(0, room);
    // Each consistency level gets its own round, so that a local read does not wait for entries that a stricter read must see.
    for (const consistency of ['linearizable', 'sequential', 'local'] as const)
      this.#begin(
        taken.filter((call) => call.consistency === consistency),
        consistency === 'linearizable',
        isForOther,
      );
  }

  /** The index below which local callers have observed all slots. */
  get seen(): number {
    return this.#shown;
  }

  /** Records that a caller has observed the slots below `index`. Later reads at this node must see at least as much. */
  shown(index: number): void {
    this.#shown = Math.max(this.#shown, index);
  }

  /** Handles the leader's read index: a learner that has executed all slots below `index` may answer. */
  readIndex(id: number, index: number, from?: string): void {
    const round = this.#rounds.get(id);
    if (round === undefined) return;
    if (from !== undefined) this.belief.answered(from, round.sent === 1 ? this.context.now() - round.sentAt : undefined);
    this.#query(id, round, index);
  }

  /** Handles an acceptor's response to a quorum read. */
  endIs(answer: EndIs, node: string): void {
    const round = this.#rounds.get(answer.id);
    const asked = round?.asked;
    if (round === undefined || asked?.told(answer, node) !== true) return;
    round.asked = undefined;
    this.#passLeader = true;
    this.#query(answer.id, round, asked.end, asked);
  }

  answers({ id, index, first, outcomes }: Answers): void {
    const round = this.#rounds.get(id);
    if (round === undefined) return;
    this.shown(index);
    const answered = readOutcomes(outcomes);
    if (answered === undefined) return;
    const behind: QueryCall[] = [];
    const calls = answered.map((_, i) => {
      const call = round.calls[first + i];
      if (call === undefined || !round.waiting.delete(call)) return undefined;
      if (call.atLeast <= index) return call;
      behind.push(call);
      return undefined;
    });
    if (round.waiting.size === 0) this.#rounds.delete(id);
    this.tell(calls, { outcomes: answered });
    if (behind.length === 0) return;
    // Every position ever returned to a caller is below the read index, so a position beyond it never existed.
    if (round.isLinearizable) this.tell(behind, { status: 'beyond the log', end: index });
    else this.#begin(behind, true, round.isForOther);
  }

  newLeader(): void {
    for (const [id, round] of this.#rounds) if (!round.passesLeader) this.#send(id, round);
  }

  isOverdue(now: number): boolean {
    for (const { sentAt, passesLeader } of this.#rounds.values()) if (!passesLeader && sentAt + this.belief.patience <= now) return true;
    return false;
  }

  sendAgain(now: number): void {
    for (const [id, round] of this.#rounds) {
      if (round.sentAt + this.belief.patience > now) continue;
      if (round.passesLeader) this.#passLeader = false;
      this.#send(id, round);
    }
  }

  giveUp(now: number): void {
    for (const [id, { waiting }] of this.#rounds) {
      const late = [...waiting].filter(({ deadline }) => deadline <= now);
      if (late.length === 0) continue;
      for (const call of late) waiting.delete(call);
      if (waiting.size === 0) this.#rounds.delete(id);
      this.tell(late, { status: 'refused', reason: 'no answer in time' });
    }
  }

  /** Starts one round for all the calls, or several if their queries do not fit in one message. */
  #begin(all: readonly QueryCall[], isLinearizable: boolean, isForOther: boolean): void {
    for (let at = 0; at < all.length; ) {
      const first = at;
      for (let bytes = 0; at < all.length && bytes < this.options.batchBytes; at++) bytes += (all[at] as QueryCall).bytes.length + 4;
      const calls = all.slice(first, at);
      const id = this.#nextId++;
      const round = {
        calls,
        isLinearizable,
        waiting: new Set(calls),
        isForOther,
        sentAt: 0,
        sent: 0,
        asked: undefined,
        passesLeader: false,
      };
      this.#rounds.set(id, round);
      this.#send(id, round);
    }
  }

  #send(id: number, round: Round): void {
    round.sentAt = this.context.now();
    round.sent++;
    if (!round.isLinearizable) {
      const sequential = round.calls.some(({ consistency }) => consistency === 'sequential');
      return this.#query(id, round, sequential ? this.#shown : 0);
    }
    if (round.sent === 1 && this.options.reads === 'quorum')
      round.asked = QuorumRead.begin(id, Math.floor(this.options.election.most), this.members, this.context, this.effects);
    round.passesLeader = round.sent === 1 && round.asked !== undefined && this.#passLeader;
    if (round.passesLeader) return;
    const queries = this.members.learners.includes(this.context.self.node) ? [] : round.calls.map(({ bytes }) => bytes);
    const read = { kind: 'read', origin: this.context.self.node, id, hops: 0, queries } as const;
    this.effects.send(this.context.address('leader', this.belief.leader), read);
    const { through } = this.belief;
    // Never forward a proxied read: two nodes without leader contact would pass it back and forth forever.
    if (through === undefined || round.isForOther) return;
    // The leader's response would not reach this node, so another proposer performs the read.
    const asked = round.calls.map(({ bytes }) => bytes);
    this.effects.send(this.context.address('proposer', through), { kind: 'readFor', id, queries: asked });
  }

  #query(id: number, { calls }: Round, index: number, told?: ToldByQuorum): void {
    const queries = calls.map(({ bytes }) => bytes);
    const query = { kind: 'query', origin: this.context.self.node, id, index, queries, told } as const;
    // `told` is not encoded on the wire, so a quorum read must go to the local learner.
    const learner = told === undefined ? this.belief.learner : this.context.self.node;
    this.effects.send(this.context.address('learner', learner), query);
  }
}

/** Decodes query outcomes. Returns undefined for malformed bytes, which no correct replica sends; they are ignored. */
const readOutcomes = (bytes: Uint8Array): readonly [Outcome, ...Outcome[]] | undefined => {
  try {
    return decodeOutcomes(bytes);
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
};
