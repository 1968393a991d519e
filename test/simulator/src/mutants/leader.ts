import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them:
 * - Following, ElectionTimer, ElectionTimeout, Contact, the pre-vote, check-quorum, hops, the wait for a learner that comes on, and stepping down at a
 *   higher ballot: they decide who leads and how soon. Ballots keep that safe, and what they cost is not judged while faults last.
 * - `isPlausible`, `chunk >= chunks`, FURTHEST, `round > this.#round`: who keeps the rules sends nothing else, and frames do not lie here.
 * - Which answer of an acceptor a piece of a promise belongs to: a promise has one piece up to 256 KiB; test/core has the others.
 * - Either of what a scout hears is chosen, and what is forgotten, does for the other; the mutant drops both.
 * - Taking a round above those seen: a candidate comes there in the end, one nack after another.
 * - That reads do not join the heartbeat before them: it is younger than any election can be.
 * - `round <= answered` in ReadIndexRounds: an older answer confirms less, not more.
 * - LogClock: that log time never falls the replica sees to.
 * - `isOpen`, `proposal.chosen` and what is sent again too early: sessions and sets of votes make repetition harmless.
 * - Bounds on what waits, and the steps of Truncation: they save memory. The tail saves transfers.
 */

const picks = 'packages/core/src/consensus/multi-paxos/leader/phase-1/value-selection.ts';
const scout = 'packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.ts';
const leading = 'packages/core/src/consensus/multi-paxos/leader/active-leader.ts';
const barrier = 'packages/core/src/consensus/multi-paxos/leader/phase-2/leader-first-entry.ts';
const backlog = 'packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.ts';
const commander = 'packages/core/src/consensus/multi-paxos/leader/phase-2/commander.ts';

/** A leader that does not hear from a quorum steps down about when another may stand: hardly ever are there two. */
const NO_CHECK_QUORUM = {
  file: 'packages/core/src/consensus/multi-paxos/leader/election/check-quorum.ts',
  find: 'if (!quorum.isPhase2(this.since(now - timeoutMs)))',
  replace: 'if (false)',
};

export const leaderMutants: readonly Mutant[] = [
  {
    name: 'phase-1-from-the-commit-index',
    file: 'packages/core/src/consensus/multi-paxos/leader/leader-state.ts',
    find: 'const from = learners.executed;',
    replace: 'const from = learners.own.next + learners.own.behind;',
    breaks: 'phase 1 begins where the learner of the leader stands',
  },
  {
    name: 'leads-after-the-first-promise',
    file: scout,
    find: 'return this.quorum.isPhase1(this.#complete) ? this.#result() : undefined;',
    replace: 'return this.#result();',
    breaks: 'a phase-1 quorum promises before anything is proposed',
  },
  {
    name: 'any-vote-found-is-proposed',
    file: picks,
    find: 'if (compareSteps(at, this.#best.get(slot)?.at ?? NO_BALLOT) > 0)',
    replace: 'if (true)',
    nodes: 5,
    breaks: 'of the votes found the one of the highest ballot is proposed',
  },
  {
    name: 'lowest-vote-found-is-proposed',
    file: picks,
    find: 'if (compareSteps(at, this.#best.get(slot)?.at ?? NO_BALLOT) > 0)',
    replace: 'if (!this.#best.has(slot) || compareSteps(at, this.#best.get(slot).at) < 0)',
    breaks: 'of the votes found the one of the highest ballot is proposed',
  },
  {
    name: 'forgotten-slot-filled',
    file: scout,
    find: `this.#chosen = Math.max(this.#chosen, chosen, truncated);
        this.#truncated = Math.max(this.#truncated, truncated);`,
    replace: '',
    breaks: 'a slot that a member of the quorum has forgotten is not free (S4.6)',
  },
  {
    name: 'new-commands-in-old-slots',
    file: scout,
    find: 'end = Math.max(end, slot + 1);',
    replace: '',
    breaks: 'new commands go above every slot that anyone voted in (S4.3)',
  },
  {
    name: 'votes-found-not-proposed',
    file: scout,
    find: 'votes.get(slot) ?? emptyEntry',
    replace: 'emptyEntry',
    breaks: 'what may have been chosen is proposed again',
  },
  {
    name: 'no-barrier',
    file: barrier,
    find: 'this.#slot = end;',
    replace: '',
    breaks: 'a leader serves reads once all that was chosen before it is known (S4.5)',
  },
  {
    name: 'read-before-the-barrier',
    file: leading,
    find: 'if (this.barrier.isChosen)\n            this.reads.begin(',
    replace: 'this.reads.begin(',
    breaks: 'a leader serves reads once its barrier is chosen (S4.5)',
  },
  {
    name: 'read-at-index-zero',
    file: 'packages/core/src/consensus/multi-paxos/reads/leader-read-confirmation.ts',
    find: 'this.#rounds.begin(reads, commit)',
    replace: 'this.#rounds.begin(reads, 0)',
    breaks: 'a read is served from the commit index of when it came, or later',
  },
  {
    name: 'accept-sent-once',
    file: leading,
    find: 'this.phase2.beat(now, alive, this.barrier.isChosen);',
    replace: '',
    breaks: 'a proposal is sent until it is voted for',
  },
  {
    name: 'batches-mixed-up',
    file: leading,
    find: 'return { type, time, session, seq, floor,',
    replace: 'return { type, time, session, seq: seq === 0 ? 0 : seq + 1, floor,',
    breaks: 'a batch is proposed as it was asked for',
  },
  {
    name: 'window-without-end',
    file: backlog,
    find: 'if (openSlots + taken.length >= this.window.slots || ',
    replace: 'if (',
    breaks: 'a leader proposes within its window',
  },
  {
    name: 'log-without-end',
    file: leading,
    find: ' || this.peerTracker.truncation.bytes > this.options.logBytes',
    replace: '',
    protocol: 'multi-paxos-apart',
    breaks: 'a leader takes no more when too much of the log cannot be truncated',
  },
  {
    name: 'two-values-in-a-slot',
    file: commander,
    find: 'propose(entry, now, slot = this.#next) {',
    replace: 'propose(entry, now, slot = this.#open.size === 3 ? this.#next - 1 : this.#next) {',
    breaks: 'a ballot proposes one value in a slot',
  },
  {
    name: 'votes-counted-as-messages',
    file: commander,
    find: 'proposal.chosen = this.quorum.isPhase2(proposal.votes);',
    replace: 'proposal.count = (proposal.count ?? 0) + 1; proposal.chosen = proposal.count > this.quorum.members.length / 2;',
    breaks: 'a vote counts once, however often it is told',
  },
  {
    name: 'chosen-by-one-vote',
    file: commander,
    find: 'proposal.chosen = this.quorum.isPhase2(proposal.votes);',
    replace: 'proposal.chosen = true;',
    breaks: 'what is chosen has the votes of a quorum',
  },
  {
    name: 'chosen-without-votes',
    file: commander,
    find: 'proposal?.chosen; proposal',
    replace: 'proposal; proposal',
    breaks: 'the commit index passes a slot only once a quorum has voted for it',
  },
  {
    name: 'read-confirmed-by-an-older-answer',
    file: 'packages/core/src/consensus/multi-paxos/reads/read-index.ts',
    find: 'if (answer.round >= oldest.round)',
    replace: 'if (true)',
    also: NO_CHECK_QUORUM,
    breaks: 'a read is confirmed by answers to a heartbeat that was sent after it came (S4.5)',
  },
  {
    name: 'read-confirmed-by-one',
    file: 'packages/core/src/consensus/multi-paxos/reads/read-index.ts',
    find: 'if (!this.isReadQuorum(nodes))',
    replace: 'if (false)',
    also: NO_CHECK_QUORUM,
    breaks: 'a read is confirmed by a phase-2 quorum (S4.5)',
  },
  {
    name: 'one-snapshot-suffices',
    file: 'packages/core/src/consensus/multi-paxos/snapshots/log-truncation-policy.ts',
    find: 'snapshotSlots[this.needed - 1]',
    replace: 'snapshotSlots[0]',
    breaks: 'what may be forgotten is in the durable snapshots of a majority',
  },
  {
    name: 'forgotten-bytes-still-counted',
    file: 'packages/core/src/consensus/multi-paxos/snapshots/log-truncation-policy.ts',
    find: 'this.#truncatedBytes = this.#marks.shift().bytes;',
    replace: 'this.#marks.shift();',
    protocol: 'multi-paxos-apart',
    breaks: 'a log that is full takes more once it may be truncated',
  },
  {
    name: 'slots-counted-again',
    file: 'packages/core/src/consensus/multi-paxos/snapshots/log-truncation-policy.ts',
    find: 'this.#rewindTo(slot);',
    replace: '',
    protocol: 'multi-paxos-apart',
    breaks: 'a leader that leads again counts no slot twice',
  },
  {
    name: 'vote-at-an-earlier-ballot',
    file: 'packages/core/src/consensus/multi-paxos/leader/leader.ts',
    find: 'this.#state.leadingAt(ballot)?.accepted(node, first, count);',
    replace: 'this.#leading?.accepted(node, first, count);',
    breaks: 'a vote counts at its own ballot alone',
  },
  {
    name: 'promise-of-an-earlier-ballot',
    file: 'packages/core/src/consensus/multi-paxos/leader/leader-state.ts',
    find: 'phase1 === undefined || !sameBallot(message.ballot, phase1.ballot)',
    replace: 'phase1 === undefined',
    also: { file: scout, find: 'nonce !== this.nonce', replace: 'false' },
    breaks: 'a promise counts for its own ballot alone',
  },
];
