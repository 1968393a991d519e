import type { Ballot } from '../ballot.js';

/**
 * Max number of rounds in a term.
 *
 * A term is a reconfiguration phase (not a Raft term): it determines which members count at a ballot in a group without a log. Each
 * membership change starts two terms. The first, odd one is a joint configuration: state is still being migrated from the previous
 * acceptors, so phase 1 asks them too. In the second, even one they are no longer needed. Term 0 is the initial configuration. (`RULES.md`
 * §3.6)
 *
 * A ballot's round encodes its term, and rounds increase from one term to the next. Every change of a register uses a round, and versions
 * need some for each proposer, so a term has more rounds than an era of a log.
 */

const ROUNDS_PER_PHASE = 2 ** 41;

/** Returns the term of a ballot's round, or of a state's version. */
export const configPhaseOf = (round: number): number => Math.floor(round / ROUNDS_PER_PHASE);

/** Returns the base round of a term. All of the term's ballots have higher rounds. */
export const baseRoundOfPhase = (term: number): number => term * ROUNDS_PER_PHASE;

/** Returns the era of the configuration whose acceptors vote in the term. */
export const eraOfPhase = (term: number): number => Math.ceil(term / 2);

/** Returns the joint term of an era, in which state is migrated from the previous era. */
export const jointPhaseOf = (era: number): number => 2 * era - 1;

/** Returns the stable term of an era, in which only its own members count. */
export const stablePhaseOf = (era: number): number => 2 * era;

/** Returns true for a joint term, in which state is still being migrated. */
export const isJointPhase = (term: number): boolean => term % 2 === 1;

/**
 * Returns the first term whose votes count at ballots of `term`. Every value chosen earlier has since been rewritten, unless its key was
 * deleted, and an acceptor that returns with old data must not resurrect such a key.
 */
export const firstCountedPhase = (term: number): number => Math.max(0, isJointPhase(term) ? term - 2 : term - 1);

/** Max number of rounds that a correct node skips at once. */
const MAX_SKIPPED_ROUNDS = 2 ** 32;

/** Returns true if `ballot`, of an existing term, is not implausibly far ahead of `known`, the highest round seen. */
export const isPlausible = ({ round }: Ballot, known: number, term: number): boolean =>
  round - Math.max(known, baseRoundOfPhase(term)) <= MAX_SKIPPED_ROUNDS;
