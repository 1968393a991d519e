import type { Quorums } from '../../../consensus/quorum.js';
import { quorumsOf } from '../../../consensus/quorums/quorum-module.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { Topology } from '../../../wiring/topology.js';
import { ballotInvariants } from '../ballots/ballot-invariants.js';
import { type DependentGroupOptions, restrictToGroup } from '../ballots/inherited-membership-observer.js';
import { evidence } from './acceptor-evidence.js';
import { asSpecified } from './as-specified.js';
import { oneDecision } from './one-decision.js';
import { validity } from './validity.js';

export interface SynodInvariantsOptions {
  readonly topology: Pick<Topology, 'playing'>;
  /** The quorum rule that the group was configured with. Defaults to `majority`. */
  readonly quorums?: Quorums;
}

/**
 * Returns the invariants for every history of one single-decree group, whether or not it follows a log's membership. Operations must record
 * the value that they propose as `arg`. Throws `ConfigurationError` (`BAD_QUORUMS`).
 */
export const synodInvariants = (options: SynodInvariantsOptions | DependentGroupOptions): readonly Invariant[] => {
  if ('log' in options)
    return [asSpecified(options), restrictToGroup(options.group, oneDecision), restrictToGroup(options.group, validity)];
  const { topology, quorums } = options;
  const quorum = quorumsOf(topology.playing('acceptor'), quorums);
  return [...ballotInvariants(quorum, evidence), asSpecified(quorum), oneDecision, validity];
};
