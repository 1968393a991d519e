import { type ActorContext, type Address, type Admitting, assertionFailed, type Effects } from '@synod/core/consensus';
import { type SupportedFormat, tracesAt, UpgradingAdmission, upgradePayloads } from '@synod/core/internal';
import { ballotOwnerOf, NO_BALLOT, OWNERS_BALLOT, ownBallotAbove } from '../ballots.js';
import { type Command, sameCommand, UPGRADE, withCopiedPayloads } from '../command.js';
import type { AcceptorGauges } from '../gauges.js';
import { covers, isWithin, ownerOf, type Prefixes, union } from '../instance-numbering.js';
import type {
  Accept,
  AcceptorMessage,
  AssignInstance,
  Commit,
  CommitFast,
  DecisionsAfterSnapshotRequest,
  DependencyQuery,
  EPaxosMessage,
  LeaderMessage,
  MoreDecisions,
  PreAccept,
  Prepare,
  ProgressGossip,
  ProposalOutbid,
  ReadWithDependencies,
  SnapshotSaved,
} from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { checkpointOf, type DurableState, decidedRecord, promiseRecord, recoverState, voteRecord } from './acceptor-log.js';
import { Gossip } from './gossip.js';
import type { InstanceState, InstanceTable } from './instance-table.js';
import { RecoveryTimers } from './recovery-timers.js';

/**
 * Max number of each member's undecided instances that this acceptor watches for recovery at once. It exceeds what one node has in flight,
 * but keeps a node that returns after a long absence from recovering everything that it missed at the same time.
 */
const MAX_WATCHED_INSTANCES = 256;

/**
 * The EPaxos acceptor. It votes on the commands of all members, reports their dependencies and stores decisions. It assigns instances to
 * its own node's commands, and starts recovery of instances that stay undecided. The runtime holds back its messages until its state is
 * durable. (`RULES.md`)
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly admission: UpgradingAdmission;
  readonly #durableState: DurableState;
  readonly #table: InstanceTable;
  readonly #gossip: Gossip;
  readonly #recoveryTimers: RecoveryTimers;
  readonly #self: number;
  /** For each undecided instance, the highest ballot that other acceptors reported having promised. */
  readonly #outbidBallots = new Map<number, number>();
  /**
   * Undecided instances that this node's leader role is still working on. The acceptor starts no recovery for them, because the leader
   * keeps retrying each one until a higher ballot preempts it.
   */
  readonly #ledLocally = new Set<number>();
  /** Bytes persisted since the last checkpoint started. */
  #bytesSinceCheckpoint = 0;
  #checkpointing = false;
  /** The last data format upgrade (`UPGRADE`) that this acceptor has proposed. */
  #upgrade: { readonly instance: number; readonly format: number } | undefined;
  /** The format of the last upgrade that this node has executed, or 0. */
  #executedFormat = 0;

  /**
   * `isValue` is true if the state machine was defined with `replicated` or `state`. Only such a machine needs the data format upgrade
   * (`UPGRADE`). `initialState` returns the machine's state, which that command records in a new group.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly placement: Placement,
    private readonly options: EPaxosOptions,
    isValue = false,
    private readonly initialState: (format: number) => readonly Uint8Array[] = () => [],
  ) {
    const { members, quorum } = placement;
    this.#durableState = recoverState(context.recovered, members.length);
    this.#table = this.#durableState.table;
    this.#self = members.indexOf(context.self.node);
    this.#recoveryTimers = new RecoveryTimers(options.timeout, context.random);
    const upgrader = isValue ? { proposeUpgrade: () => this.#proposeUpgrade() } : undefined;
    this.admission = new UpgradingAdmission(
      context,
      effects,
      { acceptors: members, quorum },
      options.retry,
      this.#durableState.admission,
      upgrader,
    );
    this.#gossip = new Gossip(context, effects, this.#table, placement, options, this.admission);
  }

  start(): void {
    if (this.context.tracing) this.effects.trace({ event: 'start', members: this.placement.members });
    for (const [instance, { command, dependencies }] of this.#table.decidedBeyond(this.#table.compacted))
      this.#sendToLearner(instance, command, dependencies);
    // A previous incarnation of this node led these instances, so they have no leader. Recover them without delay.
    for (const instance of this.#table.undecided(Number.POSITIVE_INFINITY))
      if (ownerOf(instance, this.placement.members.length) === this.#self) this.#recoveryTimers.expire(instance);
    this.#updateGauges();
    this.watch();
    this.tell();
  }

  /** Assigns this node's next instance to one of its commands. */
  lead({ command }: AssignInstance): void {
    if (!this.admission.mayVote) return this.#sendToLeader({ kind: 'notLed', command });
    const instance = this.#table.nextUnusedInstance(this.#self);
    const dependencies = this.#table.interference.dependenciesOf(command);
    const vote = { promised: NO_BALLOT, voted: OWNERS_BALLOT, status: 'pre-accepted', command, dependencies, unchanged: true } as const;
    this.#vote(instance, vote);
    this.#ledLocally.add(instance);
    this.#sendToLeader({ kind: 'led', instance, command, dependencies });
  }

  preAccept({ instance, ballot, command, dependencies }: PreAccept, leader: Address): void {
    const before = this.#checkBallot(instance, ballot, leader);
    if (before === undefined) return;
    if (before.voted < ballot) {
      const own = this.#addedDependencies(instance, command);
      const unchanged = ballot === OWNERS_BALLOT && covers(dependencies, own);
      const vote = { promised: ballot, voted: ballot, status: 'pre-accepted', command: withCopiedPayloads(command), unchanged } as const;
      this.#vote(instance, { ...vote, dependencies: union(dependencies, own) });
    }
    const answer = this.#table.get(instance);
    // Ignore a late message: the instance has already advanced past pre-accept at this ballot.
    if (answer.status !== 'pre-accepted') return;
    this.effects.send(leader, { kind: 'preAccepted', instance, ballot, dependencies: answer.dependencies, unchanged: answer.unchanged });
  }

  accept({ instance, ballot, command, dependencies }: Accept, leader: Address): void {
    const before = this.#checkBallot(instance, ballot, leader);
    if (before === undefined) return;
    if (before.voted < ballot || before.status !== 'accepted')
      this.#vote(instance, {
        promised: ballot,
        voted: ballot,
        status: 'accepted',
        command: withCopiedPayloads(command),
        dependencies,
        unchanged: false,
      });
    this.effects.send(leader, { kind: 'accepted', instance, ballot });
  }

  /** Commits one of this node's instances on the fast path, unless the acceptor has promised a higher ballot for its recovery. */
  commitFast({ instance }: CommitFast): void {
    const { promised, command, dependencies } = this.#table.get(instance);
    if (promised > OWNERS_BALLOT) return;
    if (tracesAt(this.context, instance)) this.effects.trace({ event: 'fast path', instance });
    this.#commit(instance, command, dependencies, true);
  }

  /**
   * Reports the instances that a read must wait for. They are durable before the reply leaves, so no read waits for an instance that is
   * lost in a crash.
   */
  survey({ incarnation, call, classes }: DependencyQuery, leader: Address): void {
    // Reply only if this acceptor may vote. Otherwise it may have lost its data, and would omit instances that the read must wait for.
    const knowsAll = this.admission.mayVote;
    if (!knowsAll) return;
    const dependencies = this.#table.interference.dependenciesOf({ type: 'query', classes });
    this.effects.send(leader, { kind: 'surveyed', incarnation, call, dependencies });
  }

  read(message: ReadWithDependencies): void {
    this.#table.markKnown(message.dependencies);
    this.effects.send(this.context.address('learner'), message);
  }

  recall({ state, executed }: DecisionsAfterSnapshotRequest): void {
    const decisions = new Map(this.#table.decidedBeyond(executed));
    this.effects.send(this.context.address('learner'), { kind: 'recalled', state, decisions });
  }

  /** Records a decision, which holds regardless of any promise. */
  commit({ instance, command, dependencies }: Commit, from: Address): void {
    this.#commit(instance, withCopiedPayloads(command), dependencies, from.node === this.context.self.node);
  }

  prepare({ instance, ballot }: Prepare, leader: Address): void {
    const before = this.#checkBallot(instance, ballot, leader);
    if (before === undefined) return;
    if (before.promised < ballot) this.#promise(instance, ballot);
    this.effects.send(leader, { kind: 'promised', instance, ballot, ...reportOf(before) });
  }

  outbid({ instance, promised }: ProposalOutbid): void {
    this.#outbidBallots.set(instance, promised);
    this.#ledLocally.delete(instance);
    this.#recoveryTimers.restart(instance, this.context.now());
  }

  /**
   * Periodic timer: starts recovery of the instances that have been undecided for too long, and proposes the data format upgrade if it is
   * due.
   */
  watch(): void {
    const now = this.context.now();
    if (this.admission.mayVote)
      for (const instance of this.#table.undecided(MAX_WATCHED_INSTANCES))
        if (!this.#ledLocally.has(instance) && this.#recoveryTimers.checkExpired(instance, now)) this.#recover(instance);
    this.#proposeUpgrade();
    this.effects.startTimer('watch', this.options.timeout / 2, { kind: 'watch' });
  }

  tell(): void {
    this.#gossip.tick();
  }

  progress(message: ProgressGossip, peer: Address): void {
    if (this.#gossip.onProgress(message, peer)) this.#afterCompaction();
  }

  more(message: MoreDecisions, peer: Address): void {
    this.#gossip.onMoreDecisions(message, peer);
  }

  saved(message: SnapshotSaved): void {
    if (this.#gossip.onSnapshotSaved(message)) this.#afterCompaction();
  }

  checkpointed(): void {
    this.#checkpointing = false;
  }

  supportedFormat(message: SupportedFormat, from: Address): void {
    this.admission.announced(message, from);
  }

  /** Records that this node's learner has executed the data format upgrade (`UPGRADE`), so that it is not proposed again. */
  upgraded({ format }: { readonly format: number }): void {
    this.#executedFormat = format;
  }

  #proposeUpgrade(): void {
    const format = this.admission.commonFormat;
    if (format <= this.#executedFormat) return;
    const last = this.#upgrade?.format === format ? this.#upgrade.instance : undefined;
    // If this node has already proposed the data format upgrade, repeat it only if recovery may have decided that instance as a no-op
    // instead.
    if (last !== undefined && !isWithin(last, this.#table.skipped) && this.#table.get(last).command.type === 'upgrade') return;
    this.#upgrade = { instance: this.#table.nextUnusedInstance(this.#self), format };
    const { skipped, states } = this.#table;
    const isNewGroup = skipped.every((count) => count === 0) && [...states.values()].every(({ command }) => command.type !== 'command');
    this.lead({ kind: 'lead', command: { ...UPGRADE, payloads: upgradePayloads(format, isNewGroup ? this.initialState(format) : []) } });
  }

  #afterCompaction(): void {
    const isOpen = (instance: number): boolean => !isWithin(instance, this.#table.skipped);
    this.#recoveryTimers.retain(isOpen);
    for (const seen of [this.#outbidBallots, this.#ledLocally])
      for (const instance of seen.keys()) if (!isOpen(instance)) seen.delete(instance);
    this.#updateGauges();
  }

  /**
   * Returns the instance's state if the acceptor may vote or promise at this ballot. Otherwise returns undefined, after replying with the
   * decision or the higher promise if there is one.
   */
  #checkBallot(instance: number, ballot: number, leader: Address): InstanceState | undefined {
    // Clients have the role `leader` too, but own no ballot.
    const { members } = this.placement;
    if (members[ballotOwnerOf(instance, ballot, members.length)] !== leader.node) return undefined;
    if (!this.admission.mayVote || isWithin(instance, this.#table.compacted)) return undefined;
    const state = this.#table.get(instance);
    const { promised, status, command, dependencies } = state;
    if (status === 'committed') {
      this.effects.send(this.context.address('acceptor', leader.node), { kind: 'commit', instance, command, dependencies });
      return undefined;
    }
    if (ballot < promised) {
      this.effects.send(leader, { kind: 'refused', instance, promised });
      return undefined;
    }
    if (ballot > promised && leader.node !== this.context.self.node) this.#ledLocally.delete(instance);
    return state;
  }

  /**
   * Returns the dependencies that this acceptor adds to a command: the known instances that interfere with it. Instances of the same owner
   * are left out, because an owner already makes each of its commands depend on its earlier ones.
   */
  #addedDependencies(instance: number, command: Command): Prefixes {
    const owner = ownerOf(instance, this.placement.members.length);
    return this.#table.interference.dependenciesOf(command).map((count, memberIndex) => (memberIndex === owner ? 0 : count));
  }

  #recover(instance: number): void {
    const before = this.#table.get(instance);
    const seen = Math.max(before.promised, this.#outbidBallots.get(instance) ?? NO_BALLOT);
    const ballot = ownBallotAbove(seen, this.#self, this.placement.members.length);
    // Persist this acceptor's own promise first, so that no later incarnation of this node reuses the ballot.
    this.#promise(instance, ballot);
    this.#ledLocally.add(instance);
    this.#sendToLeader({ kind: 'recover', instance, ballot });
    this.#sendToLeader({ kind: 'promised', instance, ballot, ...reportOf(before) });
  }

  #promise(instance: number, ballot: number): void {
    const { promised } = this.#table.get(instance);
    if (ballot < promised) assertionFailed('a promise never decreases', { instance, promised, ballot });
    this.#table.promise(instance, ballot);
    this.#recoveryTimers.restart(instance, this.context.now());
    this.#persist(promiseRecord(instance, ballot));
    this.admission.onPromiseOrVote();
    if (this.context.tracing) this.effects.trace({ event: 'promise', instance, ballot });
  }

  #vote(instance: number, vote: InstanceState): void {
    const { promised, status } = this.#table.get(instance);
    if (vote.promised < promised) assertionFailed('a promise never decreases', { instance, promised, ballot: vote.promised });
    if (status === 'committed') assertionFailed('a committed instance never changes', { instance, ballot: vote.voted });
    this.#table.set(instance, vote);
    this.#recoveryTimers.restart(instance, this.context.now());
    this.#persist(voteRecord(instance, vote));
    this.admission.onPromiseOrVote();
    if (tracesAt(this.context, instance)) this.effects.trace({ event: 'vote', instance, ...vote });
  }

  #commit(instance: number, command: Command, dependencies: Prefixes, broadcast: boolean): void {
    const before = this.#table.get(instance);
    if (before.status === 'committed' || isWithin(instance, this.#table.compacted)) return;
    const matchesVote =
      sameCommand(before.command, command) && covers(before.dependencies, dependencies) && covers(dependencies, before.dependencies);
    const state: InstanceState = { ...before, status: 'committed', command, dependencies };
    this.#table.set(instance, state);
    this.#persist(matchesVote && before.status !== 'unknown' ? decidedRecord(instance) : voteRecord(instance, state));
    if (tracesAt(this.context, instance)) this.effects.trace({ event: 'commit', instance, command, dependencies });
    this.#recoveryTimers.cancel(instance);
    this.#outbidBallots.delete(instance);
    this.#ledLocally.delete(instance);
    if (broadcast) this.#gossip.onQuorumResponded();
    // The decision is persisted above, so it is durable before any message reveals it. Recovery relies on that.
    if (broadcast)
      for (const node of this.placement.members)
        if (node !== this.context.self.node)
          this.effects.send(this.context.address('acceptor', node), { kind: 'commit', instance, command, dependencies });
    this.#sendToLeader({ kind: 'decided', instance, isNoOp: command.type === 'no-op' });
    this.#sendToLearner(instance, command, dependencies);
    this.#updateGauges();
  }

  #persist(record: Uint8Array): void {
    this.effects.persist(record);
    this.#bytesSinceCheckpoint += record.length;
    if (this.#checkpointing || this.#bytesSinceCheckpoint < this.options.logBytes) return;
    this.#checkpointing = true;
    this.#bytesSinceCheckpoint = 0;
    this.effects.checkpoint(checkpointOf(this.#durableState), { kind: 'checkpointed' });
  }

  #sendToLeader(message: LeaderMessage): void {
    this.effects.send(this.context.address('leader'), message);
  }

  #sendToLearner(instance: number, command: Command, dependencies: Prefixes): void {
    this.effects.send(this.context.address('learner'), { kind: 'learn', instance, command, dependencies });
  }

  #updateGauges(): void {
    const { decided, known, states } = this.#table;
    const sum = (prefixes: Prefixes): number => prefixes.reduce((all, count) => all + count, 0);
    const gauges: AcceptorGauges = this.context.gauges;
    gauges.chosen = sum(decided);
    gauges.undecided = sum(known) - sum(decided);
    gauges.kept = states.size;
  }
}

const reportOf = ({ voted, status, command, dependencies, unchanged }: InstanceState): Omit<InstanceState, 'promised'> => ({
  voted,
  status,
  command,
  dependencies,
  unchanged,
});
