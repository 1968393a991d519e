import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import { StorageError } from '../../../errors.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import { LEGACY_THROW_RULES } from '../legacy/throw-agreement.js';
import type { MultiPaxosMessage, Reply } from '../messages.js';
import type { ApplyLoopHost } from '../replica/apply-loop.js';
import { ApplyLoop } from '../replica/apply-loop.js';
import { CatchUpClient } from '../replica/catch-up/catch-up-client.js';
import { CatchUpServer } from '../replica/catch-up/catch-up-server.js';
import { CrashGuard } from '../replica/health/crash-guard.js';
import { HealthContext } from '../replica/health/health-context.js';
import { HealthRecord } from '../replica/health/health-record.js';
import { HealthSupervisor } from '../replica/health/health-supervisor.js';
import { ReplicaRepair } from '../replica/health/replica-repair.js';
import { ProgressReporter } from '../replica/progress-reporter.js';
import { QueryExecutor } from '../replica/query-executor.js';
import { ReplayCheck } from '../replica/replay/replay-check.js';
import { ReplicaRetentionPolicy } from '../replica/replica-retention-policy.js';
import { ShutdownSnapshot } from '../replica/snapshots/shutdown-snapshot.js';
import { SnapshotWriter, withByteCount } from '../replica/snapshots/snapshot-writer.js';
import { InitialStateClient } from '../replica/versions/initial-state-client.js';
import { SwitchSnapshotTrigger } from '../replica/versions/switch-snapshot-trigger.js';
import { VersionAnnouncer } from '../replica/versions/version-announcer.js';
import { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';

export type LearnerOptions = Pick<MultiPaxosOptions, 'retry' | 'snapshot' | 'tail' | 'logBytes' | 'resultBytes' | 'changedReplay'>;

/** The learner's reactions to the events of its components. */
export interface LearnerHooks {
  slotExecuted(entry: Entry): void;
  sendResults(proposer: Address, reply: Reply): void;
  isReadable(index: number): boolean;
  /** The replica starts to replace its state with a peer's. `isWrong` is true if that state is damaged or has diverged. */
  repairStarted(isWrong: boolean): void;
  /** Returns the auxiliary storage records of the optional features. */
  featureRecords(): readonly Uint8Array[];
}

/** Restores a learner's replica from its checkpoint, creates the learner's components, and exposes their state as gauges. */
export class LearnerComponents {
  readonly roster: MembershipView;
  readonly shared: HealthContext;
  readonly record: HealthRecord;
  readonly demand: ReplicaRetentionPolicy;
  readonly replay: ReplayCheck;
  readonly guard: CrashGuard;
  readonly catchUp: CatchUpClient;
  readonly reports: ProgressReporter;
  readonly queries: QueryExecutor;
  readonly snapshots: SnapshotWriter;
  readonly finalSnapshot: ShutdownSnapshot;
  readonly applyLoop: ApplyLoop;
  readonly donor: CatchUpServer;
  readonly repair: ReplicaRepair;
  readonly supervisor: HealthSupervisor;
  readonly versionAnnouncer: VersionAnnouncer;
  readonly initialState: InitialStateClient;
  readonly switchSnapshots: SwitchSnapshotTrigger;
  /** The auxiliary storage records that must be kept when `clearAside` deletes the rest. Evaluated only when the storage reads them. */
  readonly retained: Iterable<Uint8Array>;

  constructor(
    readonly context: ActorContext,
    readonly effects: Effects<MultiPaxosMessage>,
    placement: Placement,
    options: LearnerOptions,
    readonly replica: Replica,
    hooks: LearnerHooks,
  ) {
    const { checkpoint } = context.recovered;
    let restoredBytes = 0;
    const count = (bytes: number): void => {
      restoredBytes = bytes;
    };
    const lostStateMessage = checkpoint && this.#restore(withByteCount(checkpoint, count), placement);
    const roster = (this.roster = MembershipView.of(placement));
    if (replica.membership !== undefined) roster.learn(replica.membership);
    const shared = (this.shared = new HealthContext(context, effects, roster, options.retry, replica, () => this.snapshots.isDiskSpaceLow));
    this.record = new HealthRecord(shared);
    this.retained = { [Symbol.iterator]: () => [...this.record.retained, ...this.replay.retained(), ...hooks.featureRecords()].values() };
    this.demand = new ReplicaRetentionPolicy(context, effects, roster, options.retry, replica, () => {
      this.catchUp.requestFromNextPeer();
      // Report the progress before the pending change is repeated, so that it need not wait for another round.
      effects.startTimer('report', options.retry / 3, { kind: 'reportTimer' });
      this.announceVersion();
    });
    this.replay = new ReplayCheck(shared, options.changedReplay, (end) => this.snapshots.request(end));
    this.guard = new CrashGuard(shared, this.record, this.replay);
    const missing = (): number => this.applyLoop.missing;
    this.catchUp = new CatchUpClient(
      context,
      effects,
      roster,
      options.retry,
      replica,
      missing,
      options.snapshot.bytes,
      this.retained,
      this.demand,
    );
    if (lostStateMessage !== undefined) this.catchUp.lostState(lostStateMessage);
    this.reports = new ProgressReporter(context, effects, roster, replica, this.catchUp);
    const isReadable = (index: number): boolean => !this.initialState.isWaiting && hooks.isReadable(index);
    this.queries = new QueryExecutor(context, effects, replica, options.resultBytes, isReadable);
    this.snapshots = new SnapshotWriter(context, effects, options.snapshot, replica, options.logBytes, restoredBytes);
    this.finalSnapshot = new ShutdownSnapshot(context, effects, options.retry, replica, this.snapshots);
    const loopHost: ApplyLoopHost = {
      isFrozen: () => this.finalSnapshot.isFrozen || this.demand.isDormant,
      sendResults: hooks.sendResults,
      executed: hooks.slotExecuted,
      recoversFrom: (error) => this.initialState.recoversFrom(error) || this.repair.checkDamage(error),
    };
    this.applyLoop = new ApplyLoop(shared, options, this.snapshots, this.replay, this.guard, loopHost, LEGACY_THROW_RULES);
    this.donor = new CatchUpServer(context, effects, replica, this.applyLoop.tail, this.snapshots);
    this.repair = new ReplicaRepair(shared, this.catchUp, {
      stateBytes: () => this.snapshots.estimate,
      abandoned: () => {
        this.reports.repaired(this.snapshots.next);
        this.reports.resumeAcceptor();
        shared.wake();
      },
    });
    this.supervisor = new HealthSupervisor(shared, this.record, this.guard, this.replay, {
      distrusted: () => this.donor.abortTransfers(),
      needsSnapshot: hooks.repairStarted,
    });
    this.versionAnnouncer = new VersionAnnouncer(context, effects, roster, replica, this.catchUp);
    this.initialState = new InitialStateClient(context, effects, roster, replica, this.catchUp);
    this.switchSnapshots = new SwitchSnapshotTrigger(replica, this.snapshots);
    this.#registerGauges();
  }

  /** True if this node's acceptor is a cluster member, and so delivers chosen entries to this learner. */
  get hasAcceptor(): boolean {
    return this.roster.acceptors.includes(this.context.self.node);
  }

  announceVersion(): void {
    if (!this.demand.isDormant) this.versionAnnouncer.announce();
  }

  /**
   * Restores the replica from the checkpoint. A state machine that keeps its own state on disk may lose that state while the log is intact.
   * In that case this returns the error message, and the learner fetches the state from its peers as a new node would.
   */
  #restore(checkpoint: Iterable<Uint8Array>, { learners }: Placement): string | undefined {
    try {
      this.replica.restore(checkpoint);
      return undefined;
    } catch (error) {
      const isLost = error instanceof StorageError && error.code === 'STATE_LOST';
      if (!isLost || learners.length < 2) throw error;
      this.context.logger.warn(
        `${error.message}. This node fetches the state from another node. If none has it, the group is unavailable until the state is put back or a backup is restored`,
      );
      return error.message;
    }
  }

  #registerGauges(): void {
    const { replica, catchUp, snapshots, finalSnapshot } = this;
    exposeGauges(this.context.gauges, {
      isDormant: () => this.demand.isDormant,
      chosen: () => Math.max(catchUp.commit, replica.next),
      applied: () => replica.next,
      logTime: () => replica.time,
      format: () => replica.format,
      version: () => replica.version,
      newestVersion: () => replica.newestVersion,
      canDeleteBefore: () => this.switchSnapshots.canDeleteBefore,
      engine: () => replica.engine,
      // Return a function, so that the replica's digests are computed only when the node's full status is requested.
      digests: () => () => replica.digests,
      sessions: () => replica.sessions,
      snapshot: () => snapshots.next,
      saving: () => !finalSnapshot.isDone || (this.record.isWriting && !snapshots.isDiskSpaceLow),
      saveProgress: () => finalSnapshot.progress,
      behind: () => catchUp.behind,
      catchingUp: () => (catchUp.isFetching ? undefined : this.repair.status) ?? catchUp.status,
      health: () => replica.health.current.status,
      isSplit: () => replica.health.current.split.isOpen || undefined,
      stallReason: () => replica.stallReason,
      writeTurn: () => replica.writeTurn,
    });
  }
}
