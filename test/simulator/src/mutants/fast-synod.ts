import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - Uncoordinated recovery picks from a phase-1 quorum of votes: after a collision, no value can be chosen at that step.
 * - A coordinator opens a ballot only if no acceptor has voted: it could do so whenever its pick is free.
 * - The order in which proposers take turns, and the time that acceptors wait for each other's votes.
 * - The code shared with single-decree Paxos: admission, first ballots and rounds.
 */

const protocol = 'fast-synod';
const uncoordinated = 'fast-synod-uncoordinated';
const pick = 'packages/fast-paxos/src/safe-value-selection.ts';
const acceptor = 'packages/fast-paxos/src/synod/acceptor.ts';
const tally = 'packages/fast-paxos/src/fast-tally.ts';
const votes = 'packages/core/src/consensus/synod/learner/vote-tally.ts';

/** A free pick takes the most frequent value, which would hide a wrong forced pick. Any other value is equally safe. */
const anything = { file: pick, find: '{ forced: false, value: top.value }', replace: 'FREE' };

export const fastSynodMutants: readonly Mutant[] = [
  {
    name: 'fast-synod-majority-chooses-fast',
    protocol,
    file: votes,
    find: 'this.quorumAt(at)?.isPhase2(valueVotes.voters, at.step)',
    replace: 'this.quorumAt(at)?.isPhase2(valueVotes.voters)',
    breaks: 'at a fast step a fast quorum chooses, not a classic one (S6.3)',
  },
  {
    name: 'fast-synod-majority-ends-fast-step',
    protocol,
    file: tally,
    find: 'this.quorum.isFast(voters)',
    replace: 'this.quorum.isPhase2(voters)',
    breaks: 'a coordinator takes for chosen what a fast quorum has voted for',
  },
  {
    name: 'fast-synod-picks-by-half-of-all',
    protocol,
    file: pick,
    find: 'quorum.isFast(new Set([...voters, ...notReplied]))',
    replace: '2 * voters.size > quorum.members.length',
    also: anything,
    nodes: 4,
    breaks: 'a value that may be chosen with the acceptors that did not reply must be picked (S6.1)',
  },
  {
    name: 'fast-synod-values-compared-by-identity',
    protocol,
    file: pick,
    find: 'valueEquality(one.value, value)',
    replace: 'one.value === value',
    also: anything,
    nodes: 4,
    breaks: 'votes for equal values are votes for one value',
  },
  {
    name: 'fast-synod-votes-collapsed',
    protocol,
    file: pick,
    find: 'known.voters.add(node);',
    replace: '{}',
    also: anything,
    nodes: 4,
    breaks: 'all votes for a value are counted',
  },
  {
    name: 'fast-synod-classic-step-picked-as-fast',
    protocol,
    file: pick,
    find: '(at.step ?? 0) === 0',
    replace: 'false',
    also: anything,
    breaks: 'what one acceptor voted for at a classic step must be picked',
  },
  {
    name: 'fast-synod-second-vote-at-a-step',
    protocol,
    file: acceptor,
    find: 'compareSteps(at, voted) > 0',
    replace: 'true',
    breaks: 'an acceptor votes once at a step',
  },
  {
    name: 'fast-synod-any-forgets-vote',
    protocol,
    file: acceptor,
    find: 'this.#openBallot = ballot;',
    replace: 'this.#openBallot = ballot; this.#voter.state.voted = NO_BALLOT;',
    breaks: 'an acceptor keeps its vote when a step is opened again',
  },
  {
    name: 'fast-synod-votes-unasked',
    protocol,
    file: acceptor,
    find: 'sameBallot(this.#openBallot, NO_BALLOT) || !sameBallot(this.#openBallot, promised)',
    replace: 'sameBallot(promised, NO_BALLOT)',
    breaks: 'an acceptor votes for what is proposed only where the coordinator has opened the ballot',
  },
  {
    name: 'fast-synod-vote-not-persisted',
    protocol,
    file: 'packages/core/src/consensus/synod/acceptor/acceptor-rules.ts',
    find: 'this.#persist(voteRecord(at, value));',
    replace: '',
    breaks: 'a vote is durable before it is sent',
  },
  {
    name: 'fast-synod-votes-counted-across-steps',
    protocol,
    file: votes,
    find: 'sameStep(one.at, at)',
    replace: 'true',
    breaks: 'a learner counts the votes of one step',
  },
  {
    name: 'fast-synod-recovers-by-any-votes',
    protocol,
    file: tally,
    find: 'this.quorum.isPhase1(voters) ? pickAt',
    replace: 'true ? pickAt',
    nodes: 5,
    breaks: 'a coordinator recovers by the votes of a phase-1 quorum',
  },
  {
    name: 'fast-synod-unheard-did-not-vote',
    protocol,
    file: tally,
    find: 'pickAt(LAST_FAST_STEP, this.#votes, voters,',
    replace: 'pickAt(LAST_FAST_STEP, this.#votes, new Set(this.quorum.members),',
    // Here a pick without a value would only start a new ballot, which is safe.
    also: { ...anything, replace: '{ forced: false, value: values.at(-1).value }' },
    nodes: 5,
    breaks: 'an acceptor whose vote has not arrived may have voted',
  },
  {
    name: 'fast-synod-votes-again-without-collision',
    protocol: uncoordinated,
    file: 'packages/fast-paxos/src/uncoordinated-recovery.ts',
    find: 'tally?.collided ? tally.picked?.value : undefined',
    replace: 'tally?.picked?.value',
    also: { file: tally, find: 'this.quorum.isPhase1(voters) ? pickAt', replace: 'true ? pickAt' },
    breaks: 'acceptors that recover by themselves pick by the votes of a phase-1 quorum, once these collided',
  },
  {
    name: 'fast-synod-recovers-below-promise',
    protocol: uncoordinated,
    file: 'packages/fast-paxos/src/synod/acceptor.ts',
    find: 'compareBallots(next.at, promised) < 0 || ',
    replace: '',
    breaks: 'an acceptor that recovers by itself keeps its promise',
  },
];
