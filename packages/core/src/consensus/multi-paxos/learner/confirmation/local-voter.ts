import { type ChainState, type ChecksumAt, type ChecksumChain, checksumIn } from '../../../../replication/divergence/checksum-chain.js';
import { ConfirmationRecord } from '../../shared/confirmation-record.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { HealthContext } from '../health/health-context.js';
import { CopiedWrites } from './copied-writes.js';
import { Electorates } from './electorate.js';
import { PeerReports } from './peer-reports.js';

/** Returns true if a state at position `next` continues `checksum`, or is confirmed beyond it, which makes another outcome impossible. */
const covers = (chain: ChainState, next: number, checksum: ChecksumAt): boolean =>
  checksum.next <= chain.confirmed.next || (checksum.next <= next && checksumIn(chain, checksum.next) === checksum.checksum);

/**
 * A replica as a voter on checksums: what it has promised and voted for, and what it has received. It decides when the replica may vote, and
 * which state may replace its own, so that it never retracts a vote that could still count. (`RULES.md` §4.13, rules 1, 4 and 5)
 */
export class LocalVoter {
  readonly chain: ChecksumChain;
  readonly record: ConfirmationRecord;
  readonly peers: PeerReports;
  readonly electorates: Electorates;
  readonly copied: CopiedWrites;
  /** True while the state has been copied or has entered a round, and is in no durable snapshot yet. A replay could not rebuild it. */
  isUnsaved = false;
  /** The claim that has outvoted the current state. The record may still hold one against an earlier state, which can be void by now. */
  outvotingClaim: ChecksumAt | undefined;
  /** True after a restart that may have lost the last records, until the replica has checked what the other voters remember. */
  mayHaveForgotten: boolean;
  /** The position that each voter had confirmed in its first report. */
  readonly #firstClaims = new Map<string, number>();

  constructor(
    readonly healthContext: HealthContext,
    private readonly changedReplay: MultiPaxosOptions['changedReplay'],
  ) {
    const { context, effects, membershipView, replica } = healthContext;
    this.chain = replica.chain;
    this.record = new ConfirmationRecord(context, effects);
    this.peers = new PeerReports(healthContext);
    this.electorates = new Electorates(membershipView, replica);
    this.copied = new CopiedWrites(this);
    this.mayHaveForgotten = context.mayHaveLostData === true;
    this.onSaved();
  }

  /** Call when another replica's snapshot has replaced the state. */
  onInstalled(): void {
    this.onNewState();
    this.copied.onInstalled();
  }

  /** Call when the state has been copied, or has entered a round. */
  onNewState(): void {
    this.isUnsaved = true;
    this.outvotingClaim = undefined;
    this.peers.restart();
  }

  /** Call when the state is in a durable snapshot. */
  onSaved(): void {
    this.isUnsaved = false;
    const { chain, record } = this;
    if (chain.round <= record.round) return;
    // The state may have been outvoted while it was saved. Only the recorded claim shows that to a restore.
    record.enter(chain.round, (!this.hasState && this.outvotingClaim) || chain.confirmed);
  }

  /** True unless the state is being replaced. */
  get hasState(): boolean {
    const { health } = this.healthContext.replica;
    return health.isTrusted && !health.needsSnapshot;
  }

  /** True while it waits for the outcome of a tie-break round. */
  get hasYielded(): boolean {
    return this.record.promised > this.chain.round;
  }

  /** True once a replay has arrived at the state that was confirmed before the restart. */
  get hasReachedClaim(): boolean {
    return this.record.round < this.chain.round || this.record.confirmed.next <= this.chain.confirmed.next;
  }

  /** True if the state continues the last vote. */
  get honorsVote(): boolean {
    const { chain, record } = this;
    return record.round < chain.round || record.vote === chain.head || covers(chain, this.healthContext.replica.next, record.vote);
  }

  /** True if a replay has given another checksum than the replica had voted for. */
  get contradictsVote(): boolean {
    return this.record.vote.next <= this.healthContext.replica.next && !this.honorsVote;
  }

  /** True while only another replica's claim can confirm the next slot. */
  get needsClaim(): boolean {
    // With either option, a claim may never arrive, and replicas may replace what callers have seen anyway.
    return this.electorates.precedesSettlement && !this.peers.hasPassive && this.changedReplay !== 'accept';
  }

  get mayCount(): boolean {
    const { replica, self } = this.healthContext;
    // Spec rule "confirm: it has confirmed a settled change, or counts the old voters up to it"
    if (this.needsClaim) return false;
    // Spec rule "confirm: it has promised no higher round"
    return replica.health.isTrusted && !this.isUnsaved && !this.hasYielded && this.electorates.current.replicas.includes(self);
  }

  get mayVote(): boolean {
    // Spec rule "vouch: its state extends its last vote, or it has confirmed that far"
    return this.mayCount && !this.mayHaveForgotten && this.hasReachedClaim && this.honorsVote && this.copied.verdict === 'vote';
  }

  /** Writes the record, with a vote for the current state if that is allowed. Call before sending a vote or showing a state. */
  persist(): void {
    const { chain, record } = this;
    if (this.mayVote) record.setVote(chain.head);
    if (this.hasState && record.round === chain.round && this.hasReachedClaim) {
      record.setConfirmed(chain.confirmed);
      record.isOutvoted &&= this.isUnsaved;
    }
    // Spec rule "recover: its vote was recorded before it was sent"
    record.write();
  }

  /** Returns true if a snapshot of the slots below `next`, which holds `chain`, may replace the state. */
  accepts(chain: ChainState, next: number): boolean {
    const { promised, round, vote, confirmed } = this.record;
    if (!this.chain.isEnforced) return true;
    // Spec rule "transfer: the snapshot is of the promised round or a later one"
    if (chain.round < Math.max(promised, this.chain.round)) return false;
    // Spec rule "transfer: the snapshot supersedes its vote"
    return chain.round > round || (covers(chain, next, vote) && covers(chain, next, confirmed));
  }

  /** The learners whose state `accepts` would allow, according to their last reports. */
  get donors(): readonly string[] {
    const { promised, round, vote, confirmed } = this.record;
    return [...this.peers.all].flatMap(({ node, report }) => {
      if (report.standing === 'stateless' || report.standing === 'witness' || report.round < promised) return [];
      const isConfirmed = report.standing === 'passive' || report.confirmed.next >= Math.max(vote.next, confirmed.next);
      return report.round > round || isConfirmed ? [node] : [];
    });
  }

  /** Ends `mayHaveForgotten` once every voter that is not down has reported, and the replica has reached the positions that they name. */
  recall(): void {
    const { replica, self } = this.healthContext;
    for (const { node, report } of this.peers.all) if (!this.#firstClaims.has(node)) this.#firstClaims.set(node, report.confirmed.next);
    const { voters, replicas } = this.electorates.current;
    const isChecked = (node: string): boolean =>
      node === self || (this.#firstClaims.has(node) ? (this.#firstClaims.get(node) as number) <= replica.next : this.peers.isDown(node));
    this.mayHaveForgotten = ![...voters, ...replicas].every(isChecked);
  }
}
