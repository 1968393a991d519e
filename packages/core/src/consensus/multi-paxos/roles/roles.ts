import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import type { Role } from '../../../actor/role-to-actor.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import type { SkipBatch } from '../../../wiring/quarantined-batch.js';
import { DivergenceHandler } from '../features/divergence/divergence-handler.js';
import { StateHasher } from '../features/divergence/state-hasher.js';
import { QuarantineCoordinator } from '../features/quarantine/quarantine-coordinator.js';
import { WriteVerifier } from '../features/verification/write-verifier.js';
import { ChecksumExchange, isLegacyRequest } from '../legacy/checksum-exchange.js';
import { StateComparator } from '../legacy/state-comparator.js';
import { UnmarkedAudit } from '../legacy/unmarked-audit.js';
import type {
  BatchStatusRequest,
  BatchStatusResponse,
  CatchUpRequest,
  ChecksumReport,
  ChecksumRequest,
  ChecksumsDurable,
  ContentDigest,
  DigestMismatch,
  LearnerMessage,
  MultiPaxosMessage,
  SnapshotFragment,
  SnapshotRequest,
  SnapshotSize,
  SnapshotWindow,
  StateDigest,
} from '../messages.js';
import { DEFAULT_COMPARE_INTERVAL_MS, type MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';
import type { LearnerOptions } from './learner-components.js';
import { LogLearner } from './log-learner.js';

/** The Multi-Paxos learner role: executes chosen entries in log order and snapshots the state. (Paxos Made Simple §2.3) */
export class Learner extends LogLearner implements Role<LearnerMessage> {
  readonly #hasher: StateHasher;
  readonly #divergence: DivergenceHandler;
  readonly #quarantine: QuarantineCoordinator;
  readonly #verifier: WriteVerifier | undefined;
  readonly #legacyComparison: StateComparator;
  readonly #legacyAudit: UnmarkedAudit | undefined;
  readonly #checksumExchange: ChecksumExchange;

  constructor(
    context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    placement: Placement,
    options: LearnerOptions & Pick<MultiPaxosOptions, 'compareInterval'>,
    replica: Replica,
  ) {
    super(context, effects, placement, options, replica);
    const { shared, applyLoop, replay, guard, repair, catchUp } = this.parts;
    const { compareInterval = DEFAULT_COMPARE_INTERVAL_MS } = options;
    const mayBeOutvotedBy = (voters: readonly string[], at: number): boolean => this.#verifier?.mayBeOutvotedBy(voters, at) ?? true;
    this.#hasher = new StateHasher(shared, () => repair.checkDamage());
    this.#divergence = new DivergenceHandler(shared, applyLoop, this.#hasher, compareInterval, mayBeOutvotedBy);
    this.#legacyAudit = replica.repair && new UnmarkedAudit(shared, compareInterval, this.#hasher, this.#divergence);
    this.#legacyComparison = new StateComparator(shared, applyLoop, this.#divergence);
    this.#checksumExchange = new ChecksumExchange(shared);
    this.#verifier =
      replica.verification &&
      new WriteVerifier(shared, replica.verification, {
        isUnsaved: () => this.checkpoints.isInstallUnsaved,
        describe: (from, to) => applyLoop.describe(from, to),
        flushDigests: () => replay.flush(),
        abandonFetch: () => {
          if (catchUp.isFetching) catchUp.abandonSnapshot();
        },
        exchange: this.#checksumExchange,
      });
    this.#quarantine = new QuarantineCoordinator(shared, applyLoop, guard);
    exposeGauges(context.gauges, {
      quarantined: () => this.#quarantine.status,
      stallReason: () => replica.stallReason ?? this.#verifier?.stallReason,
    });
  }

  override start(): void {
    this.#verifier?.start();
    super.start();
    this.#divergence.scheduleAudit();
  }

  protected override afterSlot(entry?: Entry): void {
    if (entry?.type === EntryType.Tick) this.#divergence.hashIfMarked(entry);
    this.#legacyAudit?.afterSlot();
    this.#verifier?.executed();
  }

  protected override afterInstall(): void {
    super.afterInstall();
    this.#cancelComparisons();
    this.#legacyAudit?.startPeriod();
    this.#verifier?.reset('verifiable');
    this.#verifier?.start();
    if (this.replica.health.current.split.isOpen && !this.#legacyComparison.applies) this.#divergence.compare();
  }

  protected override afterExecution(): void {
    this.#verifier?.update();
  }

  protected override get isDisputed(): boolean {
    return this.#verifier?.isDisputed ?? false;
  }

  protected override get featureRecords(): readonly Uint8Array[] {
    return this.#verifier ? [this.#verifier.log.retained] : [];
  }

  protected override onRepairStart(isWrong = true): void {
    super.onRepairStart(isWrong);
    if (!isWrong) return;
    this.#cancelComparisons();
    this.#verifier?.reset('repairing');
  }

  #cancelComparisons(): void {
    this.#divergence.reset();
    this.#legacyComparison.cancel();
  }

  checksumReport(report: ChecksumReport, { node }: Address): void {
    this.#checksumExchange.onReport(node);
    this.#verifier?.onReport(report, node);
    this.proceed();
  }

  checksumRequest(_: ChecksumRequest, sender: Address): void {
    this.#verifier?.onReportRequest(sender);
    this.proceed();
  }

  checksumsDurable({ end }: ChecksumsDurable): void {
    this.#verifier?.onDurable(end);
    this.proceed();
  }

  verificationTimer(): void {
    this.#verifier?.onTimer();
    this.proceed();
  }

  override catchUp(request: CatchUpRequest, sender: Address): void {
    const needsSnapshot = request.next < this.parts.applyLoop.tail.first;
    if (!needsSnapshot || this.#verifier?.maySendSnapshotTo(sender.node, request.next) !== false) super.catchUp(request, sender);
    else this.parts.reports.snapshotRefused(sender.node, request.next);
  }

  override snapshotRequest(request: SnapshotRequest, sender: Address): void {
    if (this.#verifier?.maySendSnapshotTo(sender.node) !== false) super.snapshotRequest(request, sender);
  }

  /** Handles the flow-control window of a snapshot transfer. In older log formats, an empty one stands for a `checksumRequest`. */
  override snapshotAhead(window: SnapshotWindow, sender: Address): void {
    if (this.#verifier !== undefined && isLegacyRequest(window)) this.checksumRequest({ kind: 'checksumRequest' }, sender);
    else super.snapshotAhead(window, sender);
  }

  override snapshotSize(message: SnapshotSize, peer: Address): void {
    super.snapshotSize(message, peer);
    if (this.#verifier !== undefined && this.#checksumExchange.onSnapshotSize(message, peer.node)) this.proceed();
  }

  override checkpointed(): void {
    super.checkpointed();
    if (this.#verifier !== undefined) this.proceed();
  }

  auditTimer(): void {
    this.#divergence.scheduleAudit();
    if (this.#legacyAudit?.onTimer() || this.#hasher.isBusy || this.parts.demand.isDormant) return;
    const { isServing, current } = this.replica.health;
    const isUseful = current.split.isOpen || (this.#divergence.isAudited && this.parts.shared.peers.length > 0);
    if (isServing && isUseful && !this.#legacyComparison.applies) this.#divergence.compare();
  }

  scanTimer(): void {
    this.#hasher.step();
  }

  contentDigest(message: ContentDigest, { node }: Address): void {
    this.#divergence.onHash(message, node);
  }

  stateDigest(message: StateDigest, { node }: Address): void {
    this.#divergence.onHash(message, node);
  }

  override proceed(): void {
    super.proceed();
    this.#quarantine.update();
  }

  /** Handles a peer's question about this replica's status on a batch that the peer has quarantined. */
  askStance(request: BatchStatusRequest, { node }: Address): void {
    this.#quarantine.onStatusRequest(request, node);
  }

  /** Handles a peer's status on the batch that this replica has quarantined. */
  stanceIs(answer: BatchStatusResponse, { node }: Address): void {
    this.#quarantine.onStatusResponse(answer, node);
  }

  skipBatch(request: SkipBatch): void {
    this.#quarantine.skipBatch(request);
  }

  quarantineTimer(): void {
    this.#quarantine.poll();
  }

  /** Handles the local leader role's finding that the learners' digests differ. */
  contradicted(message: DigestMismatch): void {
    const { status, repairs } = this.replica.health.current;
    if (this.parts.repair.checkDamage() || status.cause === 'tied' || message.to < repairs.next) return;
    if (message.most === 'hold the same') return this.#divergence.conclude('majority', message);
    if (message.most !== 'differed earlier' && this.#verifier?.mayBeOutvotedBy(message.others, message.to + 1) === false) return;
    if (!this.#legacyComparison.compare(message)) this.#divergence.compare(message);
  }

  comparisonTimer(): void {
    this.#divergence.onTimer();
  }

  /** Polls the comparison of states in older log formats. */
  doubtTimer(): void {
    this.#legacyComparison.poll();
  }

  override snapshotFragment(fragment: SnapshotFragment, from: Address): void {
    this.#legacyComparison.onFragment(fragment, from.node);
    super.snapshotFragment(fragment, from);
  }
}
