import type { Topology } from '@synod/core';
import { Leader } from '@synod/core/multi-paxos';
import { NO_BALLOT } from '../../../../../packages/core/src/consensus/ballot.js';
import type { LeaderStrategies } from '../../../../../packages/core/src/consensus/multi-paxos/leader/strategies.js';
import type {
  LearnerState,
  Prepare,
  PreVote,
  ProgressReport,
  Promise1b,
  ReadIndexRequest,
  Request,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { MembershipView } from '../../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { type Entry, NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, membershipViewOf } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';

export const ALL_ACCEPTORS = ['acceptor@a', 'acceptor@b', 'acceptor@c'];

export const requestOf = (seq: number, fields: Partial<Request> = {}): Request => ({
  ...{ kind: 'request', origin: 'p', hops: 0, session: 1, seq, floor: 1, learner: '', payload: Uint8Array.of(seq) },
  ...fields,
});

export const readOf = (id: number, origin = 'p'): ReadIndexRequest => ({
  kind: 'synod:readIndexRequest',
  origin,
  hops: 0,
  id,
  queries: [],
});

export const learnerStateOf = (fields: Partial<LearnerState> = {}): LearnerState => ({
  ...{ kind: 'learnerState', next: 10, behind: 0, fetched: 0, time: 0, format: NEWEST_FORMAT, deadline: undefined },
  ...fields,
});

interface LeaderBenchOptions {
  readonly topology?: Topology;
  readonly options?: Partial<MultiPaxosOptions>;
  readonly strategies?: LeaderStrategies;
  /** Replaces the view of `topology`. */
  readonly view?: MembershipView;
  readonly leaderClass?: typeof Leader;
  /** The state of the local learner. By default it has executed 10 slots, so the first entry of a leader goes into slot 10. */
  readonly learner?: Partial<LearnerState>;
}

/** The leader role of node a, which has enrolled but never campaigned. The test plays all other roles. */
export class LeaderBench extends RoleBench {
  /** The ballot of the last phase 1. */
  ballot = NO_BALLOT;

  constructor({
    topology,
    options,
    strategies,
    learner,
    leaderClass = Leader,
    view = membershipViewOf(topology),
  }: LeaderBenchOptions = {}) {
    super('leader', 'a', { records: [new Uint8Array(8)] });
    const leader = new leaderClass(this.context, this.effects, view, { ...DEFAULTS, ...options }, strategies);
    this.role = leader;
    leader.start();
    this.receive(learnerStateOf(learner));
  }

  /** Returns a leader at ballot 1.a whose first entry is chosen. */
  static active(options?: LeaderBenchOptions): LeaderBench {
    return new LeaderBench(options).elect().vote().clear();
  }

  /** Lets these acceptors support the pending pre-vote. */
  support(promised = NO_BALLOT, nodes = 'bc'): this {
    const { nonce } = this.take('probe').at(-1) as PreVote;
    for (const node of nodes) this.receive({ kind: 'probed', nonce, silent: true, promised }, `acceptor@${node}`);
    return this;
  }

  /** Runs the election until phase 1 has started, and returns its Prepare. */
  campaign(supporters = 'bc'): Prepare {
    const prepare = this.fire('election').support(NO_BALLOT, supporters).take('prepare').at(-1) as Prepare;
    this.ballot = prepare.ballot;
    return prepare;
  }

  promise({ ballot, nonce }: Prepare, nodes: string, fields: Partial<Promise1b> = {}): this {
    const empty = { incarnation: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] };
    for (const node of nodes) this.receive({ kind: 'promise', ballot, nonce, ...empty, ...fields }, `acceptor@${node}`);
    return this;
  }

  elect(fields?: Partial<Promise1b>): this {
    return this.promise(this.campaign(), 'bc', fields);
  }

  /** Lets these acceptors vote for all proposals so far. */
  vote(nodes = 'abc'): this {
    for (const node of nodes) this.receive({ kind: 'accepted', ballot: this.ballot, first: 0, count: 1e6 }, `acceptor@${node}`);
    return this;
  }

  /** Lets these acceptors acknowledge the last heartbeat. */
  acknowledge(nodes = 'abc'): this {
    const round = this.take('heartbeat').at(-1)?.round;
    if (round !== undefined)
      for (const node of nodes) this.receive({ kind: 'synod:heartbeatAck', ballot: this.ballot, round, end: 0 }, `acceptor@${node}`);
    return this;
  }

  /** Runs heartbeat intervals in which these acceptors reply, until the leader becomes quiescent or steps down. */
  beat(times: number, nodes = 'abc'): this {
    for (let i = 0; i < times && this.timers.heartbeat === DEFAULTS.heartbeat; i++) this.fire('heartbeat').acknowledge(nodes);
    return this;
  }

  /** Runs an idle leader until it has stopped its heartbeats. */
  quiesce(): this {
    this.alive = ['b', 'c'];
    if (!this.beat(20).isQuiescent) throw new Error('the leader did not become quiescent');
    return this.clear();
  }

  get isQuiescent(): boolean {
    return (this.timers.heartbeat ?? 0) > DEFAULTS.heartbeat;
  }

  /** Removes and returns the entries that were sent to the local acceptor. */
  proposed(): Entry[] {
    return this.take('accept').flatMap(({ to, entries }) => (to === 'acceptor@a' ? entries : []));
  }

  /** Delivers a heartbeat of another leader. */
  follow(ballot: string, commit = 0, quiesces?: true): this {
    return this.receive({ kind: 'synod:leaderHeartbeat', ballot: ballotOf(ballot), commit, quiesces });
  }

  progress(node: string, applied: number, fields: Partial<ProgressReport> = {}): this {
    return this.receive({ kind: 'synod:progressReport', applied, snapshot: 0, ...fields }, `learner@${node}`);
  }

  /** Reports the newest format that these nodes support. */
  supportFormat(format: number, nodes = 'abc'): this {
    for (const node of nodes) this.receive({ kind: 'synod:nodeInfoResponse', format, clock: this.now }, `acceptor@${node}`);
    return this;
  }
}
