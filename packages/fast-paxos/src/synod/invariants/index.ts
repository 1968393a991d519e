import type { Quorums, Topology } from '@synod/core';
import { asSpecified, oneDecision, validity } from '@synod/core/internal/simulation';
import { ballotInvariants, type Invariant } from '@synod/core/simulation';
import { specifiedWith } from '../../invariants/checked-specification.js';
import { fastQuorumValid } from '../../invariants/fast-quorum-valid.js';
import { fastQuorumsOf } from '../../quorums.js';
import { evidence } from './acceptor-evidence.js';

export interface FastSynodInvariantsOptions {
  readonly topology: Pick<Topology, 'playing'>;
  /** The group's quorum rule. Default: `fastMajority`. */
  readonly quorums?: Quorums;
  /** The group's max number of uncoordinated recovery attempts. Default: 0. */
  readonly uncoordinated?: number;
}

/**
 * Returns the invariants to check in simulations of one `fastSynod` group. The history's operations must record their proposed value as
 * `arg`. Throws `ConfigurationError` (`BAD_QUORUMS`).
 */
export const fastSynodInvariants = ({ topology, quorums, uncoordinated = 0 }: FastSynodInvariantsOptions): readonly Invariant[] => {
  const quorum = fastQuorumsOf(topology.playing('acceptor'), quorums);
  return [
    ...ballotInvariants(quorum, evidence),
    fastQuorumValid(quorum),
    asSpecified(quorum, evidence, undefined, specifiedWith(1 + uncoordinated)),
    oneDecision,
    validity,
  ];
};
