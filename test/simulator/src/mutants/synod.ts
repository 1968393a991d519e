import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - `isPlausible`: correct nodes send only plausible messages, and simulated frames are not forged.
 * - The bootstrap of a proposer, and its record: a proposer queries the acceptors before its first ballot, which is above all of theirs.
 * - The backoff, the proposer hint, and the recipients of votes and decisions: a node that misses the decision asks for it.
 * - `leaderIs`: it is only a hint.
 * - Attempt, and matching replies to its ballot: a history has one decree, and votes for two values at two ballots are too rare. The
 *   schedules in test/core/consensus/synod cover them.
 */

const protocol = 'synod';
const rules = 'packages/core/src/consensus/synod/acceptor/acceptor-rules.ts';
const log = 'packages/core/src/consensus/synod/acceptor/acceptor-log.ts';
const proposer = 'packages/core/src/consensus/synod/proposer/proposer.ts';
const votes = 'packages/core/src/consensus/synod/learner/vote-tally.ts';

export const synodMutants: readonly Mutant[] = [
  {
    name: 'synod-promise-not-persisted',
    protocol,
    file: rules,
    find: 'this.#persist(promiseRecord(ballot));',
    replace: '',
    breaks: 'a promise is durable before it is sent',
  },
  {
    name: 'synod-vote-not-persisted',
    protocol,
    file: rules,
    find: 'this.#persist(voteRecord(at, value));',
    replace: '',
    breaks: 'a vote is durable before it is sent',
  },
  {
    name: 'synod-late-vote',
    protocol,
    file: rules,
    find: "if (this.#rejectIfNotAllowed('accept', ballot, proposer, 'may vote'))",
    replace: "if (this.hooks.refuses(ballot, 'may promise', proposer) !== undefined)",
    breaks: 'an acceptor refuses to vote below its promise (S2.4)',
  },
  {
    name: 'synod-late-promise',
    protocol,
    file: rules,
    find: "if (this.#rejectIfNotAllowed(message, ballot, proposer, 'may promise'))",
    replace: "if (this.hooks.refuses(ballot, 'may promise', proposer) !== undefined)",
    breaks: 'an acceptor refuses to promise below its promise',
  },
  {
    name: 'synod-vote-raises-no-promise',
    protocol,
    file: rules,
    find: 'this.state.promised = ballotOf(at);\n        this.state.voted = at;',
    replace: 'this.state.voted = at;',
    breaks: 'a vote is a promise too (S2.5)',
  },
  {
    name: 'synod-not-admitted',
    protocol,
    file: rules,
    find: 'if (reason !== undefined)\n            this.ignore(message, reason);\n        else if',
    replace: 'if',
    breaks: 'an acceptor promises and votes only after the bootstrap, and once a majority has recorded its incarnation',
  },
  {
    name: 'synod-promise-not-in-checkpoint',
    protocol,
    file: log,
    find: 'Object.assign(state, head.read(reader));',
    replace: 'Object.assign(state, { ...head.read(reader), promised: NO_BALLOT });',
    breaks: 'a checkpoint of an acceptor holds its promise',
  },
  {
    name: 'synod-votes-counted-not-acceptors',
    protocol,
    file: votes,
    find: 'this.quorumAt(at)?.isPhase2(valueVotes.voters, at.step)',
    replace: 'this.quorumAt(at).isPhase2(new Set(this.quorumAt(at).members.slice(0, (valueVotes.heard = (valueVotes.heard ?? 0) + 1))))',
    breaks: 'a vote that comes twice counts once',
  },
  {
    name: 'synod-votes-counted-across-ballots',
    protocol,
    file: votes,
    find: 'sameStep(one.at, at)',
    replace: 'true',
    breaks: 'a learner counts the votes of one ballot, not of one value (S2.3)',
  },
  {
    name: 'synod-own-value-proposed',
    protocol,
    file: proposer,
    find: 'attempt.found ?? this.#requests.proposedValue',
    replace: 'this.#requests.proposedValue ?? attempt.found',
    breaks: 'a proposer proposes what phase 1 found, and its own value only if that is nothing',
  },
  {
    name: 'synod-value-cut-short',
    protocol,
    file: 'packages/core/src/consensus/synod/proposer/pending-requests.ts',
    find: 'this.#proposedValue ??= value.slice();',
    replace: 'this.#proposedValue ??= value.slice(0, -1);',
    breaks: 'what is proposed is what a client wants, byte for byte',
  },
  {
    name: 'synod-first-ballot-unasked',
    protocol,
    file: 'packages/core/src/consensus/promise-survey.ts',
    find: 'return meetsEveryPhase1(this.quorum, this.#answered);',
    replace: 'return true;',
    also: {
      file: 'packages/core/src/consensus/synod/proposer/ballot-allocator.ts',
      find: 'this.#quorum.members.includes(node) && !this.#survey.has(node)',
      replace: 'false',
    },
    breaks: 'a proposer whose data is an old copy takes no ballot that it used before',
  },
  {
    name: 'synod-decision-left-behind',
    protocol: 'synod-members',
    file: proposer,
    find: 'const isDone = settled.era >= newest.era || this.#migratedTerm >= term;',
    replace: 'const isDone = true;',
    breaks: 'acceptors are turned off once what they may have decided is decided again',
  },
];
