import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - `isPlausible`: correct nodes do not skip far ahead, and simulated frames are not forged.
 * - Counting only members toward a quorum: no other node replies.
 * - The record of a completed bootstrap (RoundLog.begin): the other nodes would confirm it again.
 * - One checkpoint at a time in RoundLog: a node rarely campaigns twice during one, and the durability gate refuses a second checkpoint of
 *   any role (two-checkpoints-of-a-role).
 */

const ballot = 'packages/core/src/consensus/ballot.ts';
const quorum = 'packages/core/src/consensus/quorums/majority.ts';
const rounds = 'packages/core/src/consensus/round-log.ts';

/** Before it campaigns, a candidate learns the promised rounds from other nodes, including its own earlier rounds. */
const PROBED = {
  file: 'packages/core/src/consensus/multi-paxos/leader/leadership.ts',
  find: 'if (this.observeBallot(promised) && ',
  replace: 'if (',
};

/** A node refuses to start with quorums that do not intersect. */
const UNCHECKED = { file: 'packages/core/src/consensus/quorums/quorum-module.ts', find: 'if (gap !== undefined)', replace: 'if (false)' };

export const ballotMutants: readonly Mutant[] = [
  {
    name: 'ballots-of-a-round-equal',
    file: ballot,
    find: 'a.round - b.round || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0)',
    replace: 'a.round - b.round',
    breaks: 'ballots of two nodes are never equal',
  },
  {
    name: 'ballots-of-a-round-the-same',
    file: ballot,
    find: 'a.round === b.round && a.node === b.node',
    replace: 'a.round === b.round',
    breaks: 'an answer counts for exactly the ballot that it was given to',
  },
  {
    name: 'rounds-compared-as-text',
    file: ballot,
    find: 'a.round - b.round || ',
    replace: '(String(a.round) < String(b.round) ? -1 : String(a.round) > String(b.round) ? 1 : 0) || ',
    breaks: 'rounds compare as numbers',
  },
  {
    name: 'lower-ballot-taken-for-higher',
    file: ballot,
    find: '(compareBallots(a, b) >= 0 ? a : b)',
    replace: '(compareBallots(a, b) >= 0 ? b : a)',
    breaks: 'of two ballots the higher one counts',
  },
  {
    name: 'half-is-a-majority',
    file: quorum,
    find: 'Math.floor(members.length / 2) + 1',
    replace: 'Math.ceil(members.length / 2)',
    also: UNCHECKED,
    breaks: 'any two quorums intersect',
    nodes: 4,
  },
  {
    name: 'one-promise-suffices',
    file: quorum,
    find: 'isPhase1: isMajority',
    replace: 'isPhase1: (nodes) => nodes.size > 0',
    also: UNCHECKED,
    breaks: 'every phase-1 quorum intersects every phase-2 quorum',
  },
  {
    name: 'one-vote-chooses',
    file: quorum,
    find: 'isPhase2: isMajority',
    replace: 'isPhase2: (nodes) => nodes.size > 0',
    also: UNCHECKED,
    breaks: 'every phase-2 quorum intersects every phase-1 quorum',
  },
  {
    name: 'round-of-an-earlier-life',
    file: rounds,
    find: 'Math.max(this.#highestRound, seen) + 1',
    replace: 'seen + 1',
    also: PROBED,
    breaks: 'a node uses each round once, across restarts',
  },
  {
    name: 'round-not-persisted',
    file: rounds,
    find: 'this.effects.persist(roundRecord(this.#highestRound));\n        this.#checkpointer.persisted();',
    replace: '',
    also: PROBED,
    breaks: 'a round is durable before a ballot of it is used',
  },
];
