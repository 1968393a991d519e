import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType, emptyEntry, VERSIONS_FORMAT } from '../../../replication/log/entry.js';
import { type Ballot, eraOf } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { ReconfigurationFinalizer } from '../members/reconfiguration-finalizer.js';
import type { Roster } from '../members/roster.js';
import type { MultiPaxosMessage, Read, Request } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import type { LeaderContext, LeaderPart, LeaderPartClass } from '../parts.js';
import type { Placement } from '../placement.js';
import { LinearizableReads } from '../reads/linearizable-reads.js';
import type { Truncation } from '../snapshots/truncation.js';
import { timeAfter } from '../time/found-time.js';
import { LeaderAge } from '../time/leader-age.js';
import { LeaderTime } from '../time/log-time.js';
import { LogTimeResync } from '../time/log-time-resync.js';
import { TickScheduler } from '../time/tick-scheduler.js';
import { CheckQuorum, type UnresponsiveDependency } from './election/check-quorum.js';
import { Quiescence } from './election/quiescence.js';
import type { PeerTracker } from './peer-tracker.js';
import { entriesToRepropose, type Phase1Result } from './phase-1/phase-1.js';
import { Backlog } from './phase-2/backlog.js';
import { Barrier } from './phase-2/barrier.js';
import { Decisions } from './phase-2/decisions.js';
import type { Phase2 } from './phase-2/phase-2.js';
import type { Phase2Context } from './phase-2/phase-2-context.js';
import { ReconfigurationReporter } from './status.js';
import type { LeaderStrategies } from './strategies.js';

const EMPTY_BYTES = new Uint8Array(0);

/** The result of a won election. */
interface ElectionResult {
  readonly ballot: Ballot;
  readonly placement: Placement;
  /** Version of the membership configuration that this leader was elected under. */
  readonly version: number;
}

/**
 * The active leader: runs phase 2 for new commands, the read index, log time and check-quorum. It is created after phase 1, and ends
 * permanently at the first higher ballot. A message that concerns only one of its components is sent to that component directly.
 */
export class ActiveLeader implements LeaderContext {
  readonly phase = 'active';
  readonly ballot: Ballot;
  /** Version of the membership configuration that this leader was elected under. */
  readonly version: number;
  /** All slots below this one were executed by learners, and are not proposed again. */
  readonly first: number;
  /** When this leader took office. */
  readonly since: number;
  readonly backlog: Backlog;
  readonly phase2: Phase2;
  readonly decisions: Decisions;
  readonly barrier: Barrier;
  readonly reads: LinearizableReads;
  readonly logTime: LeaderTime;
  readonly ticks: TickScheduler;
  readonly #logTimeResync: LogTimeResync;
  /** The leader's features, and the guard that the group was configured with. */
  readonly #parts: readonly LeaderPart[];
  readonly settling: ReconfigurationFinalizer;
  readonly placement: Placement;
  readonly #checkQuorum: CheckQuorum;
  readonly #age: LeaderAge;
  readonly #idle: Quiescence;
  readonly #reconfigurationReporter: ReconfigurationReporter;
  /** The truncation point last sent to the acceptors. */
  #truncated = 0;

  constructor(
    readonly context: ActorContext,
    readonly effects: Effects<MultiPaxosMessage>,
    readonly options: MultiPaxosOptions,
    private readonly known: PeerTracker,
    { ballot, placement, version }: ElectionResult,
    phase1: Phase1Result,
    { phase2, confirmation, guard }: Pick<Required<LeaderStrategies>, 'phase2' | 'confirmation' | 'guard'>,
    parts: readonly LeaderPartClass[] = [],
  ) {
    const { truncation, facts, clocks } = known;
    const learner = known.learners.own;
    const now = context.now();
    this.ballot = ballot;
    this.version = version;
    this.first = phase1.first;
    this.since = now;
    this.placement = placement;
    const found = [...phase1.votes.values()];
    const leader: Phase2Context = {
      ...{ context, effects, placement, options, truncation, ballot, first: phase1.first },
      chosen: (first, entries, answer) => this.decisions.chosen(first, entries, answer),
      request: (request) => this.request(request),
      stamp: () => this.logTime.stamp(),
      tick: (time) => this.#tick(time),
    };
    this.backlog = new Backlog(context.self, effects, options.window);
    this.phase2 = phase2(leader);
    this.decisions = new Decisions(leader, this.phase2, this.backlog);
    this.settling = new ReconfigurationFinalizer(leader);
    this.barrier = new Barrier(leader, this.phase2, facts, this.backlog, learner, found);
    this.#age = new LeaderAge(leader, this.barrier);
    this.reads = new LinearizableReads(leader, this.phase2, this.decisions, confirmation);
    this.#checkQuorum = new CheckQuorum(context.self.node, placement, now);
    this.#parts = [...parts.map((Part) => new Part(this)), guard(leader)];
    this.#idle = new Quiescence(context, placement, options);
    this.#reconfigurationReporter = new ReconfigurationReporter(context, effects);
    const last = timeAfter(learner, phase1);
    this.logTime = new LeaderTime(context, effects, clocks, last, phase1.time ?? clocks.time);
    this.ticks = new TickScheduler(effects, () => this.logTime.stamp());
    this.#logTimeResync = new LogTimeResync(context, effects, known, this.logTime, this.phase2, () => this.#writeTime());
    // forget: the leader knows all that was chosen before it led
    // forget: the leader knows that all below is chosen
    truncation.limitTo(() => (this.barrier.isChosen ? this.commit : 0));
    this.#tellLeaders();
    for (const node of placement.proposers) this.#age.tell(node);
    this.barrier.proposeAfter(entriesToRepropose(phase1, leader.stamp()), phase1.end);
    this.#tellAcceptors();
    this.barrier.chooseFormat(known.programs);
    this.ticks.want(learner.deadline);
    this.#startHeartbeatTimer();
  }

  /** The era of this leader's ballot, which determines the acceptors that count. */
  get era(): number {
    return eraOf(this.ballot);
  }

  get commit(): number {
    return this.phase2.commit;
  }

  /** True while the group is quiesced, so that no heartbeats are sent. */
  get isResting(): boolean {
    return this.#idle.isResting;
  }

  /** True if this leader may answer reads under its lease, for the node's status. Undefined if leases are disabled. */
  get lease(): boolean | undefined {
    return this.reads.lease && !this.isResting;
  }

  // ── commands ───────────────────────────────────────────────────────────────────────────────────────────────────────

  request(request: Request): void {
    this.wake();
    if (!this.#age.isMeant(request)) return;
    const { session, seq, origin } = request;
    if (seq > 0 && this.phase2.isOpen(session, seq)) return;
    const isFull = this.backlog.isFull || this.known.truncation.bytes > this.options.logBytes;
    if (isFull || !this.#parts.every((part) => part.takes?.(request) ?? true) || !this.backlog.request(request))
      this.effects.send(this.context.address('proposer', origin), { kind: 'busy', session, seq });
  }

  /** Removes and returns the requests that are not proposed yet, and the ones that the next leader may not know of. */
  takeRequests(): readonly Request[] {
    return [...this.backlog.takeRequests(), ...(this.phase2.undecided ?? [])];
  }

  /** Proposes this turn's requests in one Accept, and starts its reads as one batch. */
  flush(): void {
    this.backlog.flushed();
    if (!this.barrier.isWaiting) {
      const entries = this.backlog
        .takeFitting(this.phase2, this.context.now())
        .flatMap((request) => (this.#age.isInTime(request) ? [this.#entryOf(request)] : []));
      if (entries.length > 0) this.phase2.propose(entries);
    }
    // read: it knows all that was chosen before it led
    // readByLease: it knows all that was chosen before it led
    if (this.barrier.isChosen) this.reads.begin(this.backlog.takeReads());
  }

  #entryOf({ session, seq, floor, origin, learner, payload, ballot, until: last }: Request): Entry {
    const { firstBallot } = this.barrier;
    const time = this.logTime.stamp();
    const isQuestion = seq > 0 && payload.length === 0;
    const until = firstBallot === undefined ? undefined : isQuestion ? 0 : ballot === undefined ? last : undefined;
    const type = seq === 0 ? EntryType.Open : EntryType.Batch;
    // propose: nothing that was given up
    // After its deadline a batch is proposed only to determine its outcome, so its commands are omitted.
    const asked = until !== undefined && until < time ? EMPTY_BYTES : payload;
    return { type, time, session, seq, floor, origin, learner, payload: asked, firstBallot, until };
  }

  accepted(node: string, first: number, count: number): void {
    this.#checkQuorum.heard(node, this.context.now());
    this.phase2.accepted(node, first, count);
  }

  // ── features ───────────────────────────────────────────────────────────────────────────────────────────────────────

  get roster(): Roster {
    return this.known.roster;
  }

  get truncation(): Truncation {
    return this.known.truncation;
  }

  write(entry: (time: number, firstBallot: string | undefined) => Entry): number | undefined {
    if (this.barrier.isWaiting) return undefined;
    this.wake();
    const slot = this.phase2.next;
    this.phase2.propose([entry(this.logTime.stamp(), this.barrier.firstBallot)]);
    return slot;
  }

  /** Returns this leader's component of the given class, if it has one. */
  part<Part extends LeaderPart>(kind: LeaderPartClass<Part>): Part | undefined {
    return this.#parts.find((part) => part instanceof kind) as Part | undefined;
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Returns true if the node's acceptor has replied at or after `since`. */
  hasHeard(node: string, since: number): boolean {
    return this.#checkQuorum.since(since).has(node);
  }

  /**
   * Returns the nodes that have not confirmed support for `format`, ignoring the nodes in `leave`. If there are none, switches the log to
   * that format.
   */
  missingFor(format: number, leave: readonly string[]): readonly string[] {
    if (this.barrier.format >= format) return [];
    const missing = this.known.facts.missing(
      this.known.facts.nodes.filter((node) => !leave.includes(node)),
      format,
    );
    if (missing.length === 0) this.barrier.switchTo(format);
    return missing;
  }

  // ── reads ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  read(read: Read): void {
    this.wake();
    this.backlog.read(read);
  }

  heard(node: string, round: number, end: number): void {
    if (!this.reads.heard(node, round, end)) return;
    this.#idle.heard(node, round);
    this.barrier.heartbeatAnswered(node);
    this.#checkQuorum.heard(node, this.context.now());
  }

  // ── formats of the log, and versions of the state machine ──────────────────────────────────────────────────────────

  /** Activates the newest state machine version that all learners support, once all nodes support the log format that this needs. */
  putVersionInForce(): void {
    const { common } = this.known.programs;
    if (common === 1 || this.barrier.isWaiting || this.missingFor(VERSIONS_FORMAT, []).length > 0) return;
    this.wake();
    this.barrier.putInForce(common);
  }

  /** Switches to a format that the log already has, or that all nodes support. */
  switchTo(format: number): void {
    if (format > this.barrier.format) this.wake();
    this.barrier.switchTo(format);
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Sends the heartbeat, and resends unanswered proposals. If the quorum or the local disk has been silent for `patience` ms, sends nothing
   * and returns which. `mayRest` is true if this group may quiesce.
   */
  heartbeatTimer(patience: number, mayRest: boolean): UnresponsiveDependency | undefined {
    const { changes, facts } = this.known;
    const waitsFor = changes.waitsFor(this);
    this.#reconfigurationReporter.look(waitsFor);
    const now = this.context.now();
    if (this.#idle.isResting) this.#resume();
    const silent = this.#checkQuorum.silent(now, patience);
    if (silent !== undefined) return silent;
    const alive = this.#checkQuorum.since(now - patience);
    for (const part of this.#parts) part.beat?.(alive);
    this.barrier.chooseFormat(this.known.programs);
    facts.refresh();
    if (this.barrier.isChosen) this.#logTimeResync.look();
    if (!this.#logTimeResync.isBusy) this.logTime.look();
    const { commit, next } = this.phase2;
    const isDone =
      waitsFor === undefined && !changes.isRetired && !this.#logTimeResync.isBusy && commit === next && this.backlog.requests === 0;
    const isIdle = mayRest && isDone && this.barrier.isChosen && !this.#parts.some((part) => part.isBusy);
    this.#idle.look(isIdle, next, (node) => (this.placement.acceptors.includes(node) ? alive.has(node) : facts.answers(node)));
    if (!this.#idle.isResting) this.#heartbeat();
    else if (this.context.tracing) this.effects.trace({ event: 'rest', ballot: this.ballot } satisfies ConsensusEvent);
    this.phase2.beat(now, alive, this.barrier.isChosen);
    // Resume the requests that the throttle has held back.
    if (this.backlog.requests > 0) this.backlog.resume();
    this.#startHeartbeatTimer();
    return undefined;
  }

  /** Restarts heartbeats if the leader is quiesced. Called when there is work, or when another node doubts that this one leads. */
  wake(): void {
    const { isResting } = this.#idle;
    if (isResting) this.#resume();
    this.#idle.busy();
    if (!isResting) return;
    if (this.context.tracing) this.effects.trace({ event: 'wake', ballot: this.ballot } satisfies ConsensusEvent);
    this.#heartbeat();
    this.#startHeartbeatTimer();
  }

  /** Wakes a quiesced leader if a node's silence leaves no phase-2 quorum alive. */
  nodeSilent(): void {
    if (this.#idle.isResting && !this.placement.quorum.isPhase2(this.#idle.here)) this.wake();
  }

  /** Wakes a quiesced leader if a learner's progress lets the acceptors truncate more. */
  learnerTold(): void {
    if (this.isResting && this.known.truncation.below !== this.#truncated) this.wake();
  }

  /** Ends quiescence. No acceptor was asked in the meantime, so only acceptors whose nodes are down count as silent. */
  #resume(): void {
    const { here } = this.#idle;
    const { acceptors, quorum } = this.placement;
    for (const node of quorum.isPhase2(here) ? here : acceptors) this.#checkQuorum.heard(node, this.context.now());
    this.#idle.resume();
  }

  tickTimer(): void {
    const time = this.ticks.due();
    if (time === undefined) return;
    this.wake();
    this.phase2.propose([this.#tick(time)]);
  }

  /** Steps log time forward to the wall clocks, which an operator has confirmed as correct. */
  believeClocks(): void {
    this.wake();
    this.#logTimeResync.ask();
  }

  /** Proposes a tick after log time was stepped forward. */
  #writeTime(): void {
    const time = this.ticks.due() ?? this.logTime.stamp();
    this.phase2.propose([this.#tick(time)]);
  }

  /** A tick names its ballot, so that acceptors learn its time, and replicas ignore that time once the tick is superseded. */
  #tick(time: number): Entry {
    return { ...emptyEntry(EntryType.Tick, time), firstBallot: this.barrier.firstBallot };
  }

  end(): void {
    for (const timer of ['commit', 'tick', 'heartbeat']) this.effects.stopTimer(timer);
    this.phase2.end();
    this.reads.end();
  }

  #heartbeat(): void {
    this.#tellAcceptors();
    this.#tellLeaders();
  }

  #tellAcceptors(): void {
    this.#truncated = this.known.truncation.below;
    this.reads.heartbeat((node, round) => this.#idle.invites(node, round));
  }

  #tellLeaders(): void {
    const { commit } = this.phase2;
    const reign = this.#age.forLeaders();
    for (const node of this.placement.leaders) {
      if (node === this.context.self.node) continue;
      const leader = this.context.address('leader', node);
      if (reign !== undefined) this.effects.send(leader, reign);
      this.effects.send(leader, { kind: 'leading', ballot: this.ballot, commit, rests: this.#idle.invites(node) });
    }
  }

  #startHeartbeatTimer(): void {
    this.effects.startTimer('heartbeat', this.#idle.pause, { kind: 'heartbeatTimer' });
  }
}
