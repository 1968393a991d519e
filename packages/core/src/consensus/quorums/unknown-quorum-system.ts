import type { QuorumSystem } from '../quorum.js';

/** A placeholder for a quorum system that this node cannot construct. No set is a quorum, so the node decides nothing with it. */
export class UnknownQuorumSystem implements QuorumSystem {
  constructor(
    readonly members: readonly string[],
    readonly why: string,
    readonly fingerprint = 'unknown',
  ) {}

  isPhase1(): boolean {
    // Spec rule "campaign: its program knows the quorums of each era that counts"
    return false;
  }

  isPhase2(): boolean {
    return false;
  }

  /** Always false. Provided for protocols whose quorum systems also have fast quorums. */
  isFast(): boolean {
    return false;
  }
}
