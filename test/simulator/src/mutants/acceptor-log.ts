import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - `first + i >= truncatedBelow` during recovery: keeping chosen entries too long is harmless.
 * - `commit <= this.#commit`: every commit index that a leader ever sent is true.
 * - `below > this.#commit` in `truncate`: the leader truncates only chosen slots, whether or not this acceptor knows that.
 * - `!sameStep` in `compareVotes`: a leader proposes recovered entries together with its barrier, which has no earlier votes.
 * - The feed to the learner: duplicates are executed once, and missing entries are requested.
 */

const file = 'packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.ts';
const log = 'packages/core/src/consensus/multi-paxos/acceptor/voted-log.ts';

export const acceptorLogMutants: readonly Mutant[] = [
  {
    name: 'promise-not-recovered',
    file,
    find: 'state.promised = higherBallot(state.promised, ballotField.read(reader));',
    replace: '',
    breaks: 'an acceptor recovers its promise after a restart',
  },
  {
    name: 'promise-of-votes-not-recovered',
    file,
    find: 'state.promised = higherBallot(state.promised, ballotOf(at));',
    replace: '',
    breaks: 'a vote also counts as a promise after a restart',
  },
  {
    name: 'promise-not-in-checkpoint',
    file,
    find: 'Object.assign(state, { promised: higherBallot(state.promised, promised), admission });',
    replace: 'Object.assign(state, { admission });',
    breaks: 'a checkpoint of an acceptor holds its promise',
  },
  {
    name: 'last-vote-not-in-checkpoint',
    file,
    find: 'left > 0; left--) {',
    replace: 'left > 1; left--) {',
    breaks: 'a checkpoint of an acceptor holds all votes that it keeps',
  },
  {
    name: 'truncation-not-in-checkpoint',
    file,
    find: 'state.log.truncate(truncatedBelow);',
    replace: '',
    breaks: 'a checkpoint of an acceptor holds its truncation point, so that truncated slots do not look free',
  },
  {
    name: 'generations-not-in-checkpoint',
    file: 'packages/core/src/consensus/enrolment/admission-log.ts',
    find: 'new Map(namedNodes.read(reader).map(nodeOf))',
    replace: '(namedNodes.read(reader), new Map())',
    breaks: 'a checkpoint of an acceptor holds the generations on record',
  },
  {
    name: 'forgets-by-leave-of-an-earlier-leader',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/log-compactor.ts',
    find: 'if (sameBallot(ballot, this.voting.promised))',
    replace: 'if (true)',
    breaks: 'an acceptor performs a deferred truncation only while it follows the leader that allowed it',
  },
  {
    name: 'repetition-by-its-first-slot',
    file: log,
    find: 'for (let i = 0; i < entries.length; i++) {\n            const existing',
    replace: 'for (let i = 0; i < 1; i++) {\n            const existing',
    breaks: 'an Accept is a duplicate only if all its slots have votes',
  },
  {
    name: 'commit-index-without-ballot',
    file: log,
    find: 'if (vote === undefined || compareSteps(vote.ballot, ballot) < 0)',
    replace: 'if (vote === undefined)',
    breaks: 'a vote below the ballot of the commit index is not taken for what was chosen (S4.2)',
  },
  {
    name: 'commit-index-of-an-earlier-leader',
    file: log,
    find: 'this.#earlierCommits.find(({ commit }) => slot < commit)',
    replace: 'this.#earlierCommits.at(0)',
    breaks: 'the commit index of an earlier leader confirms only the votes below it',
  },
  {
    name: 'commit-index-of-no-ballot',
    file: log,
    find: 'this.#commitBallot = ballot;',
    replace: '',
    breaks: 'a commit index is remembered with its ballot (S4.2)',
  },
  {
    name: 'truncation-turned-back',
    file: log,
    find: 'if (below <= this.#truncatedBelow || below > this.#commit)',
    replace: 'if (below > this.#commit)',
    breaks: 'the truncation point never decreases',
  },
  {
    name: 'promise-without-chosen-slots',
    file: log,
    find: 'if (vote.slot < from)',
    replace: 'if (vote.slot < from || vote.slot < this.#commit)',
    breaks: 'a promise repeats the votes of chosen slots too (S4.1)',
  },
  {
    name: 'votes-handed-over',
    file: log,
    find: 'slot < this.#commit; slot++',
    replace: 'this.#votes.has(slot); slot++',
    breaks: 'an acceptor passes only chosen entries to its learner',
  },
  {
    name: 'gap-handed-over',
    file: log,
    find: 'break;\n            const size',
    replace: 'continue;\n            const size',
    breaks: 'an acceptor passes entries to its learner in order, and stops at a gap',
  },
];
