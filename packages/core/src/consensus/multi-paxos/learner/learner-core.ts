import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { StorageError } from '../../../errors.js';
import type { Replica } from '../../../replication/replica.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';
import type { ThrowRules } from './apply-errors/apply-error-handler.js';
import { ApplyLoop, type ApplyLoopHost } from './apply-loop.js';
import { CatchUpClient } from './catch-up/catch-up-client.js';
import { CatchUpServer } from './catch-up/catch-up-server.js';
import { ChangeLogSaver } from './change-feed/change-log-saver.js';
import { gatedEffects } from './confirmation/confirmation-gate.js';
import { WriteConfirmer } from './confirmation/write-confirmer.js';
import { AuditSchedule } from './divergence/audit-schedule.js';
import { DivergenceHandler } from './divergence/divergence-handler.js';
import { StateHasher } from './divergence/state-hasher.js';
import type { ExecutionBatcher } from './execution-batcher.js';
import { CrashGuard } from './health/crash-guard.js';
import { HealthContext } from './health/health-context.js';
import { HealthRecord } from './health/health-record.js';
import { HealthSupervisor } from './health/health-supervisor.js';
import { ReplicaRepair } from './health/replica-repair.js';
import { StateSaver } from './health/state-saver.js';
import type { LearnerHooks } from './learner-hooks.js';
import { ProgressReporter } from './progress-reporter.js';
import { QuarantineCoordinator } from './quarantine/quarantine-coordinator.js';
import { QueryExecutor } from './query-executor.js';
import { ReplayCheck } from './replay/replay-check.js';
import { ReplicaRetentionPolicy } from './replica-retention-policy.js';
import { ShutdownSnapshot } from './snapshots/shutdown-snapshot.js';
import { SnapshotWriter, withByteCount } from './snapshots/snapshot-writer.js';
import { InitialStateClient } from './versions/initial-state-client.js';
import { SwitchSnapshotTrigger } from './versions/switch-snapshot-trigger.js';
import { VersionAnnouncer } from './versions/version-announcer.js';

export type LearnerOptions = Pick<
  MultiPaxosOptions,
  'retry' | 'snapshot' | 'tail' | 'logBytes' | 'resultBytes' | 'changedReplay' | 'compareInterval' | 'confirm'
> &
  Partial<Pick<MultiPaxosOptions, 'commandBytes'>>;

/**
 * Restores a learner's replica from its checkpoint, and creates the components that hold its state. `LearnerComponents` adds those that
 * coordinate them.
 */
export abstract class LearnerCore {
  readonly membershipView: MembershipView;
  readonly healthContext: HealthContext;
  readonly record: HealthRecord;
  readonly retention: ReplicaRetentionPolicy;
  readonly replay: ReplayCheck;
  readonly guard: CrashGuard;
  readonly catchUp: CatchUpClient;
  readonly reports: ProgressReporter;
  readonly queries: QueryExecutor;
  readonly snapshots: SnapshotWriter;
  readonly finalSnapshot: ShutdownSnapshot;
  readonly changeLogSaver: ChangeLogSaver;
  readonly applyLoop: ApplyLoop;
  readonly catchUpServer: CatchUpServer;
  readonly saver: StateSaver;
  readonly repair: ReplicaRepair;
  readonly supervisor: HealthSupervisor;
  readonly versionAnnouncer: VersionAnnouncer;
  readonly initialState: InitialStateClient;
  readonly switchSnapshots: SwitchSnapshotTrigger;
  readonly hasher: StateHasher;
  readonly audits: AuditSchedule;
  readonly divergence: DivergenceHandler;
  readonly quarantine: QuarantineCoordinator;
  readonly confirmer: WriteConfirmer;
  /** The auxiliary storage records that must be kept when `clearAside` deletes the rest. Evaluated only when the storage reads them. */
  readonly retained: Iterable<Uint8Array>;

  // The coordinators import this class, so it declares only the members that other components call.
  abstract readonly admission: { readonly holdsQueries: boolean; holdsExecution(): boolean; poll(): void };
  abstract readonly batcher: ExecutionBatcher;
  abstract readonly checkpoints: { writeIfDue(): void };
  abstract readonly commitProbe: { start(): void };
  abstract readonly manualRepair: {
    readonly isChosen: boolean;
    readonly mayDiscard: boolean;
    onSnapshotRefused(): void;
    afterInstall(donor: string): void;
  };
  abstract readonly replicaRecovery: { onSaveEnded(): void; resumeServing(): void };

  constructor(
    readonly context: ActorContext,
    readonly effects: Effects<MultiPaxosMessage>,
    placement: Placement,
    options: LearnerOptions,
    readonly replica: Replica,
    readonly hooks: LearnerHooks,
    throwRules: ThrowRules,
  ) {
    replica.chain.isEnforced = options.confirm !== false;
    const { checkpoint } = context.recovered;
    let restoredBytes = 0;
    const count = (bytes: number): number => (restoredBytes = bytes);
    const lostStateMessage = checkpoint && this.#restore(withByteCount(checkpoint, count), placement);
    const membershipView = (this.membershipView = MembershipView.of(placement));
    if (replica.membership !== undefined) membershipView.learn(replica.membership);
    const isDiskLow = (): boolean => this.snapshots.isDiskSpaceLow;
    const healthContext = (this.healthContext = new HealthContext(context, effects, membershipView, options.retry, replica, isDiskLow));
    this.record = new HealthRecord(healthContext);
    this.retained = {
      [Symbol.iterator]: () =>
        [
          ...this.record.retained,
          ...this.replay.retained(),
          ...this.changeLogSaver.retained,
          ...this.confirmer.voter.record.retained,
        ].values(),
    };
    this.retention = new ReplicaRetentionPolicy(context, effects, membershipView, options.retry, replica, () => {
      this.commitProbe.start();
      this.catchUp.requestFromNextPeer();
      // Report the progress before the pending change is repeated, so that it need not wait for another round.
      effects.startTimer('report', options.retry / 3, { kind: Kind.progressReportTimer });
      this.announceVersion();
    });
    this.replay = new ReplayCheck(healthContext, options.changedReplay, (end) => this.snapshots.request(end), {
      onMismatch: (slot, mismatch) => this.confirmer.onReplayDiffers(slot, mismatch),
      isUnproven: () => this.confirmer.isReplayUnproven,
    });
    this.guard = new CrashGuard(healthContext, this.record, this.replay);
    const missing = (): number => this.applyLoop.missing;
    this.catchUp = new CatchUpClient(
      context,
      effects,
      membershipView,
      options.retry,
      replica,
      missing,
      options.snapshot.bytes,
      this.retained,
      this.retention,
    );
    if (lostStateMessage !== undefined) this.catchUp.lostState(lostStateMessage);
    this.reports = new ProgressReporter(context, effects, membershipView, replica, this.catchUp, (end) =>
      this.confirmer.reportableEnd(end),
    );
    const isReadable = (): boolean => !this.initialState.isWaiting;
    const isPaused = (): boolean => this.admission.holdsQueries;
    this.queries = new QueryExecutor(context, effects, replica, options, isReadable, isPaused, gatedEffects(context, effects));
    this.snapshots = new SnapshotWriter(context, effects, options.snapshot, replica, options.logBytes, restoredBytes);
    this.finalSnapshot = new ShutdownSnapshot(context, effects, options.retry, replica, this.snapshots);
    this.changeLogSaver = new ChangeLogSaver(replica.changes, context.recovered.aside);
    const loopHost: ApplyLoopHost = {
      isFrozen: () =>
        this.finalSnapshot.isFrozen || this.retention.isDormant || this.admission.holdsExecution() || this.confirmer.holdsExecution(),
      beforeReply: (origin) => this.confirmer.disputes.onRequestFrom(origin),
      sendResults: hooks.sendResults,
      executed: hooks.afterSlot,
      recoversFrom: (error) => this.initialState.recoversFrom(error) || this.repair.checkDamage(error),
    };
    this.applyLoop = new ApplyLoop(healthContext, options, this.snapshots, this.replay, this.guard, loopHost, throwRules);
    this.catchUpServer = new CatchUpServer(context, effects, replica, this.applyLoop.tail, this.snapshots);
    this.saver = new StateSaver(healthContext, this.snapshots, {
      onAttemptEnded: () => this.replicaRecovery.onSaveEnded(),
      awaitsRound: () => this.confirmer.voter.hasYielded,
      mayDiscard: () => this.manualRepair.mayDiscard,
    });
    this.repair = new ReplicaRepair(healthContext, this.catchUp, this.saver, {
      abandoned: () => this.replicaRecovery.resumeServing(),
      donors: () => this.confirmer.outvoted.donors,
    });
    this.supervisor = new HealthSupervisor(healthContext, this.record, this.guard, this.replay, this.saver, {
      distrusted: () => this.catchUpServer.abortTransfers(),
      needsSnapshot: hooks.onRepairStart,
    });
    this.confirmer = new WriteConfirmer(healthContext, {
      log: this.applyLoop,
      changedReplay: options.changedReplay,
      onReplayAccepted: (end) => this.snapshots.request(end),
      isDormant: () => this.retention.isDormant,
      isChosen: () => this.manualRepair.isChosen,
      saveState: () => {
        this.snapshots.onStateInstalled();
        healthContext.wake();
      },
      pollDonors: () => effects.startTimer('repair', 0, { kind: Kind.repairRetryTimer }),
    });
    this.versionAnnouncer = new VersionAnnouncer(context, effects, membershipView, replica, this.catchUp);
    this.initialState = new InitialStateClient(healthContext, this.catchUp, options.commandBytes);
    this.switchSnapshots = new SwitchSnapshotTrigger(replica, this.snapshots);

    const mayBeOutvoted = (): boolean => !this.manualRepair.isChosen;
    this.hasher = new StateHasher(healthContext, () => this.repair.checkDamage());
    this.audits = new AuditSchedule(healthContext, options.compareInterval);
    this.divergence = new DivergenceHandler(healthContext, this.applyLoop, this.hasher, this.audits, mayBeOutvoted, this.confirmer.gate);
    this.quarantine = new QuarantineCoordinator(healthContext, this.applyLoop, this.guard);
  }

  /** True if this node's acceptor is a cluster member, and so delivers chosen entries to this learner. */
  get hasAcceptor(): boolean {
    return this.membershipView.acceptors.includes(this.context.self.node);
  }

  announceVersion(): void {
    if (!this.retention.isDormant) this.versionAnnouncer.announce();
    if (!this.retention.isDormant) this.initialState.executed();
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
      // `learners` are those of the founding cluster, which may have grown since.
      const newest = this.replica.lostMembership?.newest;
      const laterLearners = newest === undefined ? [] : membersWithRole(newest, 'learner').map(({ node }) => node);
      if (!isLost || [...learners, ...laterLearners].every((node) => node === this.context.self.node)) throw error;
      this.context.logger.warn(
        `${error.message}. This node fetches the state from another node. If none has it, the group is unavailable until the state is put back or a backup is restored`,
      );
      return error.message;
    }
  }
}
