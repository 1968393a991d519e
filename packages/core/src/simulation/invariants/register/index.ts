import type { Quorums } from '../../../consensus/quorum.js';
import { quorumsOf } from '../../../consensus/quorums/quorum-module.js';
import type { RegisterEvent } from '../../../consensus/register/events.js';
import type { Coverage, Invariant } from '../../../consensus/simulation-observer-types.js';
import type { EraQuorums } from '../../../specification/register/specification.js';
import type { Topology } from '../../../wiring/topology.js';
import { eventCoverage } from '../ballots/event-coverage.js';
import { type DependentGroupOptions, restrictToGroup } from '../ballots/inherited-membership-observer.js';
import { asSpecified } from './as-specified.js';
import { lineage } from './lineage.js';
import { oneProposal } from './one-proposal.js';
import { inTerm } from './proposes-in-current-membership.js';

export interface RegisterInvariantsOptions {
  readonly topology: Pick<Topology, 'playing'>;
  /** The quorum rule that the group was given; `majority` by default. */
  readonly quorums?: Quorums;
}

/**
 * Returns the invariants that every history of a register group must satisfy, whether or not the group follows a log. Throws
 * `ConfigurationError` (`BAD_QUORUMS`).
 */
export const registerInvariants = (options: RegisterInvariantsOptions | DependentGroupOptions): readonly Invariant[] => {
  if ('log' in options) return [...[lineage, oneProposal, inTerm].map((one) => restrictToGroup(options.group, one)), asSpecified(options)];
  const { topology, quorums } = options;
  const quorum = quorumsOf(topology.playing('acceptor'), quorums);
  const members: EraQuorums = {
    members: quorum.members,
    proposers: topology.playing('proposer'),
    isPhase1: (acceptors) => quorum.isPhase1(acceptors),
    isPhase2: (acceptors) => quorum.isPhase2(acceptors),
  };
  return [lineage, oneProposal, inTerm, asSpecified(members)];
};

/** Returns the coverage goals: situations that simulated register histories should contain. */
export const registerCoverage = (): readonly Coverage[] => [
  eventCoverage<Extract<RegisterEvent, { event: 'vote' }>>('next ballot promised with a vote', 'vote', ({ next }) => next.round > 0),
  eventCoverage<RegisterEvent>('proposer made to forget a key', 'fence'),
  eventCoverage<RegisterEvent>('tombstone erased', 'erase'),
  eventCoverage<RegisterEvent>('vote not admitted, or outdated', 'ignore'),
];
