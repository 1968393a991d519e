import { type Phase1Result, Scout } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.js';
import { Commander } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/commander.js';
import { DEFAULTS } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { majority } from '../../../packages/core/src/consensus/quorums/majority.js';
import type { Entry } from '../../../packages/core/src/replication/log/entry.js';
import { AcceptorBench } from './acceptor-bench.js';
import { Checker } from './checker.js';
import { ballotOf, entryOf, payloadOf } from './fixtures.js';

/** Runs the single-decree schedules of `consensus/RULES.md` on one slot of the Multi-Paxos classes. */
export class SingleSlotCluster {
  readonly checker: Checker;
  readonly acceptors: Readonly<Record<string, AcceptorBench>>;

  constructor(readonly members: readonly string[] = ['a1', 'a2', 'a3']) {
    this.checker = new Checker(Math.floor(members.length / 2) + 1);
    const bench = (node: string): AcceptorBench =>
      new AcceptorBench(node, members, 'without a learner', DEFAULTS, (event) => this.checker.watch(node, event));
    this.acceptors = Object.fromEntries(members.map((node) => [node, bench(node)]));
  }

  /** Returns a proposer at this ballot. It proposes `own` unless phase 1 finds a vote. */
  proposer(ballot: string, own: string): SlotProposer {
    return new SlotProposer(this, ballot, own);
  }

  get chosen(): string | undefined {
    const entry = this.checker.chosen(0);
    return entry && payloadOf(entry);
  }
}

/** Runs phase 1 with a scout and phase 2 with a commander, for one ballot and one slot. */
export class SlotProposer {
  readonly #scout: Scout;
  readonly #commander: Commander;
  #result: Phase1Result | undefined;
  #sent: Entry | undefined;
  /** Whether this proposer has received a quorum of votes. */
  learned = false;

  constructor(
    private readonly synod: SingleSlotCluster,
    readonly ballot: string,
    private readonly own: string,
  ) {
    const quorum = majority(synod.members);
    this.#scout = new Scout(ballotOf(ballot), 0, 0, quorum);
    this.#commander = new Commander(0, quorum);
  }

  /** The value that this proposer must propose, or undefined until a quorum has promised. */
  get value(): string | undefined {
    if (this.#result === undefined) return undefined;
    const found = this.#result.votes.get(0);
    return found === undefined ? this.own : payloadOf(found);
  }

  /** Sends Prepare to these acceptors, and returns the kind of each reply. */
  prepare(...nodes: string[]): string[] {
    return nodes.map((node) => {
      const [answer] = this.#acceptor(node).prepare(this.ballot);
      if (answer?.kind === 'promise') this.#result = this.#scout.onPromise(node, answer) ?? this.#result;
      return answer?.kind ?? 'nothing';
    });
  }

  /** Sends Accept to these acceptors, and returns the kind of each reply. */
  accept(...nodes: string[]): string[] {
    return nodes.map((node) => {
      const value = this.value;
      if (value === undefined) throw new Error(`${this.ballot} has no quorum of promises, and may not propose`);
      if (this.#sent === undefined) this.#commander.propose((this.#sent = entryOf(value)), 0);
      const [answer] = this.#acceptor(node).accept(this.ballot, 0, [value]);
      if (answer?.kind === 'accepted' && this.#commander.accepted(node, answer.first, answer.count).length > 0) this.learned = true;
      return answer?.kind ?? 'nothing';
    });
  }

  #acceptor(node: string): AcceptorBench {
    return this.synod.acceptors[node] as AcceptorBench;
  }
}
