import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - A coordinator waits until earlier ballots are settled: it opens only slots in which it has proposed nothing.
 * - Uncoordinated recovery waits for a collision: the value picked from a phase-1 quorum of votes is always safe.
 * - Losing commands are proposed again: their proposers send them to the leader after a timeout.
 * - Votes are counted by the quorums of their era: after a membership change, the next ballot starts within milliseconds. test/fast-paxos
 *   covers it.
 * - Acceptors refuse expired proposals: without a leader, only the replica that executed one could notice. test/fast-paxos/log covers it.
 * - The code shared with Multi-Paxos: records, admission, elections, sessions and snapshots.
 * - An acceptor votes only within the window, and resolves collisions only once its incarnation is recorded. test/fast-paxos/log covers
 *   both.
 */

const protocol = 'fast-paxos';
const apart = 'fast-paxos-apart';
const members = 'fast-paxos-members';
const log = 'packages/fast-paxos/src/log';
const acceptor = 'packages/core/src/consensus/multi-paxos/acceptor';
const pick = 'packages/fast-paxos/src/safe-value-selection.ts';
const tally = 'packages/fast-paxos/src/fast-tally.ts';
const phase2 = `${log}/fast-phase-2.ts`;

/** A free pick takes the most frequent value, which would hide a wrong forced pick. The least frequent value is equally safe. */
const leastPopular = { file: pick, find: '{ forced: false, value: top.value }', replace: '{ forced: false, value: values.at(-1).value }' };
const leastPopularGoesOn = {
  file: `${log}/strategies.ts`,
  find: 'const chosen = rule(collision);',
  replace: 'const chosen = collision.votes.at(-1);',
};

export const fastPaxosMutants: readonly Mutant[] = [
  {
    name: 'fast-majority-chooses',
    protocol,
    file: tally,
    find: 'this.quorum.isFast(voters)',
    replace: 'this.quorum.isPhase2(voters)',
    breaks: 'at a fast step a fast quorum chooses, not a classic one (S6.3)',
  },
  {
    name: 'fast-picks-by-half-of-all',
    protocol,
    file: pick,
    find: 'quorum.isFast(new Set([...voters, ...notReplied]))',
    replace: '2 * voters.size > quorum.members.length',
    also: [leastPopular, leastPopularGoesOn],
    nodes: 4,
    breaks: 'a value that may be chosen with the acceptors that did not reply must be picked (S6.1)',
  },
  {
    name: 'fast-values-compared-by-identity',
    protocol,
    file: `${log}/fast-value-picker.ts`,
    find: 'eraQuorums.quorum, sameValue)',
    replace: 'eraQuorums.quorum, (a, b) => a === b)',
    also: leastPopular,
    nodes: 4,
    breaks: 'votes for equal entries are votes for one value',
  },
  {
    name: 'fast-highest-vote-picked',
    protocol,
    file: `${log}/fast-leader.ts`,
    find: 'picks: (electorate) => FastValuePicker.forPhase1(electorate),',
    replace: '',
    nodes: 4,
    breaks: 'after phase 1 the votes of one step are counted, and not just one of them taken',
  },
  {
    name: 'fast-unasked-did-not-vote',
    protocol,
    file: `${log}/fast-value-picker.ts`,
    find: 'const names = eraQuorums.among(replied);',
    replace: 'const names = new Set(eraQuorums.quorum.members);',
    also: leastPopular,
    nodes: 4,
    breaks: 'an acceptor outside the phase-1 quorum may have voted',
  },
  {
    name: 'fast-second-vote-at-a-step',
    protocol,
    file: `${log}/fast-acceptor.ts`,
    find: 'existing === undefined || compareBallots(existing.ballot, ballot) < 0',
    replace: 'true',
    breaks: 'an acceptor votes once at a step',
  },
  {
    name: 'fast-open-below-promise',
    protocol,
    file: `${log}/fast-acceptor.ts`,
    find: "|| this.voting.refuses('any', ballot, coordinator)",
    replace: '',
    breaks: 'an acceptor opens no ballot below the one that it has promised',
  },
  {
    name: 'fast-vote-below-promise',
    protocol,
    file: `${log}/fast-acceptor.ts`,
    find: 'sameBallot(ballot, this.voting.promised) &&',
    replace: '',
    breaks: 'an acceptor votes for no proposal at a ballot below the one that it has promised',
  },
  {
    name: 'fast-unrecorded-promise',
    protocol,
    file: `${log}/fast-acceptor.ts`,
    find: "!this.voting.has('may vote', 'any', ballot, coordinator) ||",
    replace: '',
    breaks: 'an acceptor that may have forgotten promises opens no ballot',
  },
  {
    name: 'fast-recovers-by-any-votes',
    protocol,
    file: tally,
    find: 'this.quorum.isPhase1(voters) ? pickAt',
    replace: 'true ? pickAt',
    nodes: 4,
    breaks: 'a coordinator settles a slot by the votes of a phase-1 quorum',
  },
  {
    name: 'fast-unheard-did-not-vote',
    protocol,
    file: tally,
    find: 'pickAt(LAST_FAST_STEP, this.#votes, voters,',
    replace: 'pickAt(LAST_FAST_STEP, this.#votes, new Set(this.quorum.members),',
    also: leastPopularGoesOn,
    nodes: 4,
    breaks: 'an acceptor whose vote has not arrived may have voted',
  },
  {
    name: 'fast-read-at-the-commit-index',
    protocol,
    file: phase2,
    find: 'return Math.max(commit, end);',
    replace: 'return commit;',
    breaks: 'a read includes entries that other learners saw chosen before the coordinator did',
  },
  {
    name: 'fast-read-from-a-classic-quorum',
    protocol: apart,
    file: phase2,
    find: 'return !this.#quorum.isFast(new Set(this.#quorum.members.filter((member) => !nodes.has(member))));',
    replace: 'return true;',
    breaks: 'a read is confirmed by acceptors without which no fast quorum chooses',
  },
  {
    name: 'fast-slots-proposed-in-unasked',
    protocol,
    file: phase2,
    find: 'if (this.#fastPath.firstOpenSlot === undefined)\n            return this.#classic.propose(entries);',
    replace: 'return this.#classic.propose(entries);',
    breaks: 'a coordinator proposes in an open slot like any other proposer',
  },
  {
    name: 'unheard-fast-vote',
    protocol,
    file: phase2,
    find: 'this.#advanceLogTime();',
    replace: '',
    nodes: 5,
    breaks: 'log time advances in an open log, so that a vote that the coordinator missed has no late effect',
  },
  {
    name: 'dropped-when-full',
    protocol: members,
    file: phase2,
    find: 'if (entry.type !== EntryType.Noop)',
    replace: 'if (false)',
    breaks: 'an entry of the coordinator that finds no room, or loses its slot, is proposed again',
  },
  {
    name: 'fast-vote-taken-for-a-decision',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/acceptor/voted-log.ts',
    find: 'compareSteps(vote.ballot, ballot) < 0',
    replace: 'compareBallots(vote.ballot, ballot) < 0',
    nodes: 4,
    breaks: 'a vote at a fast step may differ from the entry that is chosen in the slot',
  },
  {
    name: 'fast-votes-counted-across-steps',
    protocol: apart,
    file: `${log}/fast-learner.ts`,
    find: 'this.#talliesOf(slot, voters.quorum).at(at)',
    replace: 'this.#talliesOf(slot, voters.quorum).at({ step: 0 })',
    nodes: 4,
    breaks: 'a learner counts the votes of one step',
  },
  {
    name: 'fast-votes-counted-across-ballots',
    protocol: 'fast-paxos-interrupted',
    file: `${log}/fast-learner.ts`,
    find: 'this.#tallies.clear();',
    replace: '',
    breaks: 'a learner counts the votes of one ballot',
  },
  {
    name: 'fast-recovers-twice',
    protocol: apart,
    file: `${log}/fast-acceptor.ts`,
    find: 'existing !== undefined && compareSteps(existing.ballot, next.at) >= 0',
    replace: 'false',
    nodes: 5,
    breaks: 'an acceptor that recovers by itself votes once at each step',
  },
  {
    name: 'fast-picked-by-the-newest-quorums',
    protocol: members,
    file: `${log}/fast-value-picker.ts`,
    find: 'electorate.of(era)',
    replace: 'electorate.all[0]',
    nodes: 4,
    breaks: 'what may be chosen at a fast step is judged by the acceptors of its era, and by their quorums',
  },
  {
    name: 'fast-records-any-vote',
    protocol,
    file: `${log}/fast-learner.ts`,
    find: 'const known = tally.chosen;',
    replace: 'const known = tally.chosen; this.#learned.push({ first: slot, entries: [entry] });',
    nodes: 4,
    breaks: 'a learner passes on only chosen entries (L1)',
  },
  {
    name: 'fast-reference-to-a-losing-vote',
    protocol,
    file: `${acceptor}/learned-entries.ts`,
    find: 'this.#copied.has(slot) ? sizeOfEntry(entry) : 0',
    replace: '0',
    nodes: 4,
    breaks: 'a record refers to a vote only if that is for the chosen entry (L3)',
  },
  {
    name: 'fast-learned-entry-replayed-in-another-slot',
    protocol,
    file: `${acceptor}/acceptor-log.ts`,
    find: 'log.learn(slot, vote.entry)',
    replace: 'log.learn(slot + 1, vote.entry)',
    nodes: 4,
    breaks: 'a replay resolves a reference in its own slot (L3)',
  },
  {
    name: 'fast-reference-to-a-replaced-vote',
    protocol,
    file: `${acceptor}/voted-log.ts`,
    find: 'this.learned.onVoteChanged(slot);',
    replace: '',
    breaks: 'a record does not refer to a vote that has changed since the entry was learned (L3)',
  },
  {
    name: 'fast-record-written-after-later-votes',
    protocol,
    file: `${acceptor}/vote-recorder.ts`,
    find: 'this.#unsaved.length > 0 && this.context.now() - this.#learnedSavedAt >= LEARNED_INTERVAL_MS',
    replace: 'false',
    also: {
      file: `${acceptor}/vote-recorder.ts`,
      find: 'this.#votedAt = this.context.now();',
      replace: `this.#votedAt = this.context.now();
        if (this.#unsaved.length > 0 && this.context.now() - this.#learnedSavedAt >= LEARNED_INTERVAL_MS) this.persistLearned();`,
    },
    breaks: 'a record refers only to votes that are stored before it (L3)',
  },
  {
    name: 'fast-learned-entry-promised',
    protocol,
    file: `${acceptor}/voted-log.ts`,
    find: 'chunk.push(vote);',
    replace: 'chunk.push({ ...vote, entry: this.learned.entries.get(vote.slot) ?? vote.entry });',
    breaks: 'phase 1 never reads a learned entry (L2)',
  },
  {
    name: 'fast-record-implies-a-promise',
    protocol,
    file: `${acceptor}/vote-recorder.ts`,
    find: 'compareBallots(log.commitBallot, promised) <= 0',
    replace: 'true',
    breaks: 'a record of learned entries names no ballot above the promise (L4)',
  },
  {
    name: 'fast-nothing-recorded',
    protocol,
    file: `${log}/fast-acceptor.ts`,
    find: 'message.learned !== undefined',
    replace: 'false',
    breaks: 'a crashed node replays its own log',
  },
];
