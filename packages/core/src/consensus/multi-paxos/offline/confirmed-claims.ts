import { type ChainState, type ChecksumAt, checksumIn } from '../../../replication/divergence/checksum-chain.js';
import { type ConfirmationFields, confirmationIn } from '../shared/confirmation-record.js';

/** A snapshot of the slots below `next`, in a copy of a node's data. */
export interface SnapshotFacts {
  readonly next: number;
  readonly chain: ChainState;
  /** The record of the learner that wrote it. */
  readonly record: ConfirmationFields | undefined;
  /** True if it refers to files, which may hold later writes. */
  readonly hasFiles: boolean;
}

/** Returns true if the node was outvoted, and has saved no repaired state since. Its record enters a round later than its snapshot. */
const hasOutvotedFiles = ({ hasFiles, record, chain }: SnapshotFacts): boolean =>
  hasFiles && record?.isOutvoted === true && chain.confirmed.next < record.confirmed.next;

/**
 * The checksums that copies of nodes' data claim to be confirmed. A snapshot may end with writes that were outvoted later, so a restore
 * judges the snapshots and its replay by these. Only the claims of the highest round count, because its state includes all earlier ones.
 * (`RULES.md` §4.13, rule 10)
 */
export class ConfirmedClaims {
  #round = 0;
  #claims: ChecksumAt[] = [];

  /** Adds the claim of a learner's or a witness's record, and returns that record. Throws `MalformedError`. */
  addRecordIn(aside: Iterable<Uint8Array> | undefined): ConfirmationFields | undefined {
    const record = confirmationIn(aside);
    if (record !== undefined) this.add(record);
    return record;
  }

  add({ round, confirmed }: Pick<ChainState, 'round' | 'confirmed'>): void {
    if (round > this.#round) [this.#round, this.#claims] = [round, []];
    if (round === this.#round && confirmed.next > 0) this.#claims.push(confirmed);
  }

  /** Returns whether a state at position `next` has the last claimed checksum up to there, or undefined if it cannot be compared. */
  agreesWith(chain: ChainState, next: number): boolean | undefined {
    const claim = this.#lastClaimUpTo(next);
    const checksum = claim && checksumIn(chain, claim.next);
    return checksum === undefined ? undefined : checksum === claim?.checksum;
  }

  #lastClaimUpTo(position: number): ChecksumAt | undefined {
    return this.#claims.filter(({ next }) => next <= position).sort((a, b) => b.next - a.next)[0];
  }

  isClaimed(position: number): boolean {
    return this.#claims.some(({ next }) => next === position);
  }

  covers(slot: number): boolean {
    return this.#claims.some(({ next }) => next > slot);
  }

  /** Returns the snapshots that have neither lost a tie nor are contradicted. */
  withoutOutvoted<Snapshot extends SnapshotFacts>(snapshots: readonly Snapshot[]): readonly Snapshot[] {
    const possible = snapshots.filter((each) => this.agreesWith(each.chain, each.next) !== false && !hasOutvotedFiles(each));
    const round = Math.max(...possible.map(({ chain }) => chain.round));
    return possible.filter(({ chain }) => chain.round === round);
  }

  /** Returns the last claimed position that a state is known to include, once a replay from `snapshot` has reached `next` uncontradicted. */
  confirmedEnd(snapshot: SnapshotFacts | undefined, next: number): number {
    return Math.max(this.#lastClaimUpTo(next)?.next ?? 0, snapshot?.hasFiles ? this.#ownEnd(snapshot.record) : 0);
  }

  /** Returns the position up to which a replica has found its own writes confirmed, or -1. */
  #ownEnd(record: ConfirmationFields | undefined): number {
    return record?.round === this.#round && !record.isOutvoted ? record.confirmed.next : -1;
  }

  /** Returns true if a snapshot that is not contradicted can conflict with no claim. Otherwise only a replay shows that. */
  isProven({ chain, next, record, hasFiles }: SnapshotFacts): boolean {
    if (this.#claims.every((claim) => claim.next <= chain.confirmed.next)) return true;
    const ownEnd = this.#ownEnd(record);
    if (hasFiles) return this.#claims.every((claim) => claim.next <= ownEnd);
    return Math.max(chain.confirmed.next, ownEnd, this.#lastClaimUpTo(next)?.next ?? 0) >= chain.head.next;
  }
}
