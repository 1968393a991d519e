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

/** Returns the term (reconfiguration phase, not a Raft term) that a ballot's round or a state's version belongs to. */
export const configPhaseOf = (round: number): number => Math.floor(round / ROUNDS_PER_PHASE);

/** Returns the round at which a term (reconfiguration phase) begins. All of the term's ballots have higher rounds. */
export const baseRoundOfPhase = (term: number): number => term * ROUNDS_PER_PHASE;

/**
 * Returns the number (era) of the configuration whose acceptors vote in a term. Each membership change has two terms: a joint one, then a
 * stable one.
 */
export const eraOfPhase = (term: number): number => Math.ceil(term / 2);

/** Returns the first of the two terms of an era, in which state is migrated from the previous acceptors. */
export const jointPhaseOf = (era: number): number => 2 * era - 1;

/** Returns the second of the two terms of an era, in which only its own members count. */
export const stablePhaseOf = (era: number): number => 2 * era;

/** Returns true if the term (reconfiguration phase) is a joint one, in which state is still being migrated from the previous acceptors. */
export const isJointPhase = (term: number): boolean => term % 2 === 1;

/**
 * Returns the oldest term (reconfiguration phase) whose votes still count at ballots of `term`. Every value chosen earlier has since been
 * rewritten, unless its key was deleted. Ignoring older votes keeps an acceptor that returns with old data from resurrecting such a key.
 */
export const firstCountedPhase = (term: number): number => Math.max(0, isJointPhase(term) ? term - 2 : term - 1);

/**
 * Max distance by which a received ballot's round may exceed the highest known round. Without it, one corrupt ballot could use up all
 * rounds.
 */
const MAX_SKIPPED_ROUNDS = 2 ** 32;

/**
 * Guards against a corrupt ballot that would exhaust the round numbers. Returns true if its round is at most 2^32 above `highestRound` or
 * the first round of its reconfiguration phase `term`, whichever is higher. That phase must exist.
 */
export const isPlausible = ({ round }: Ballot, highestRound: number, term: number): boolean =>
  round - Math.max(highestRound, baseRoundOfPhase(term)) <= MAX_SKIPPED_ROUNDS;
