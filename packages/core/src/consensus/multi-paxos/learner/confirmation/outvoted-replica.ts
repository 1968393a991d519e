import { type ChecksumAt, NO_CHECKSUM } from '../../../../replication/divergence/checksum-chain.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import type { HealthCause } from '../../../../status/replica-health.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { replayDivergedError } from '../replay/slot-digests.js';
import type { DisputeReporter } from './dispute-reporter.js';
import type { LocalVoter } from './local-voter.js';

/** Number of consecutive repairs after which each waits for `REPAIR_PAUSE_MS`, unless the other replicas need this one. */
const MAX_PROMPT_REPAIRS = 2;
const REPAIR_PAUSE_MS = 2000;
/** Time in ms for which all replicas must lack the confirmed state before one whose replay differs stops. Reports may be outdated. */
const HOPELESS_AFTER_MS = 2000;

export interface ReplayPolicy {
  readonly changedReplay: MultiPaxosOptions['changedReplay'];
  /** Has a snapshot cover all slots below `end`. */
  onReplayAccepted(end: number): void;
}

/**
 * Starts the repair of a replica whose state differs from a confirmed one, and selects its donors. No caller has seen the difference, so
 * any number of such repairs may follow each other. The `by…` methods return false, unless the replica keeps its state.
 */
export class OutvotedReplica {
  #since: number | undefined;
  #hadDonors = false;
  #hopelessSince: number | undefined;

  constructor(
    private readonly voter: LocalVoter,
    private readonly disputes: DisputeReporter,
    private readonly host: ReplayPolicy & { pollDonors(): void },
  ) {}

  get isRepairing(): boolean {
    return this.#since !== undefined;
  }

  reset(): void {
    this.#since = this.#hopelessSince = undefined;
    this.#hadDonors = false;
  }

  /** `node` has confirmed another checksum. `isReplay` is true if this replica may have executed that slot before its restart. */
  byClaim(node: string, claim: ChecksumAt, isReplay: boolean): false {
    const { record } = this.voter;
    // Votes for this state can no longer count. A vote from before a replay that differs still can.
    // Spec rule "adopt: it retracts only a vote that the claim contradicts"
    if (this.voter.honorsVote) record.setVote(NO_CHECKSUM);
    // A restart then finds the difference again, unless its program computes the confirmed state.
    if (claim.next > record.confirmed.next) record.setConfirmed(claim);
    record.isOutvoted = true;
    this.voter.outvotingClaim = claim;
    record.write();
    this.disputes.onDifference([node], claim.next);
    return this.#repair(isReplay ? 'replay differs' : 'outvoted', this.disputes.difference);
  }

  /** `node` has another state, which a tie-break or the operator has chosen. */
  byRound(node: string): false {
    return this.#repair('outvoted', `a tie-break or a repair has chosen the state of ${node}`);
  }

  /** The replay has not arrived at the state that this replica had confirmed. `mismatch` describes the first difference, if it is known. */
  byOwnRecord(mismatch?: string): boolean {
    const { healthContext, record, chain } = this.voter;
    const { next } = record.confirmed;
    if (mismatch === undefined) this.disputes.onDifference([], next);
    const reason = mismatch ?? `replaying the log up to slot ${next - 1} changes the state differently than a majority has confirmed`;
    if (this.host.changedReplay !== 'accept') return this.#repair('replay differs', reason);
    record.enter(record.round, chain.confirmed);
    const accepted = `${reason}. The option changedReplay is 'accept', so the new outcome stands, here and in later slots`;
    emitEvent(healthContext.effects, { event: 'replay differs', reason: accepted });
    logEvent(healthContext.context.logger, 'replay differs', accepted);
    this.host.onReplayAccepted(next);
    return true;
  }

  #repair(cause: HealthCause, reason: string): false {
    const { context, membershipView, replica, self } = this.voter.healthContext;
    const donors = membershipView.catchUpSources.learners.filter((node) => node !== self);
    const finding = { cause, slot: this.voter.chain.confirmed.next, reason };
    this.#since = context.now();
    if (donors.length === 0) this.#stop(finding);
    else replica.health.report({ kind: 'confirmed', ...finding, donors, isUnseen: true });
    return false;
  }

  #stop(finding: { readonly cause: HealthCause; readonly slot: number; readonly reason: string }): void {
    const { replica } = this.voter.healthContext;
    replica.discardUncommitted();
    replica.health.report({ kind: 'fatal', ...finding, error: replayDivergedError(finding.reason, 'node') });
  }

  /** The learners whose state may be copied now. Undefined unless this class has started the repair. */
  get donors(): readonly string[] | undefined {
    if (this.#since === undefined) return undefined;
    const { electorates, healthContext, peers } = this.voter;
    const isRepeated = healthContext.replica.health.current.repairs.unseen > MAX_PROMPT_REPAIRS;
    // A witness does not count. It holds no state, so the pause could leave the confirmed one in the memory of a single process.
    const isAgreeing = (node: string): boolean => peers.get(node)?.report.standing === 'agreeing';
    const hasRound = [...peers.all].every(({ report }) => report.round <= this.voter.record.round);
    const isSpare = hasRound && electorates.current.isMajority((node) => !peers.isDown(node) && isAgreeing(node));
    return isRepeated && isSpare && healthContext.context.now() < this.#since + REPAIR_PAUSE_MS ? [] : this.voter.donors;
  }

  /** Continues the repair once there is a donor. Stops the node if its replay differs, and every replica has lost the confirmed state. */
  update(): void {
    const { donors } = this;
    if (donors === undefined) return;
    const { electorates, healthContext, peers } = this.voter;
    if (donors.length > 0 && !this.#hadDonors) this.host.pollDonors();
    this.#hadDonors = donors.length > 0;
    const isStateless = (node: string): boolean => node === healthContext.self || peers.get(node)?.report.standing === 'stateless';
    const now = healthContext.context.now();
    this.#hopelessSince = !this.#hadDonors && electorates.current.replicas.every(isStateless) ? (this.#hopelessSince ?? now) : undefined;
    const { cause, slot = 0, reason = '' } = healthContext.replica.health.current.status;
    if (cause === 'replay differs' && now >= (this.#hopelessSince ?? Number.POSITIVE_INFINITY) + HOPELESS_AFTER_MS)
      this.#stop({ cause, slot, reason });
  }
}
