import type { Mutant, Piece } from './mutant.js';

const MEDIAN_OF_ALL: Piece = {
  file: 'packages/core/src/consensus/multi-paxos/time/new-leader-log-time.ts',
  find: 'return Math.min(median, ',
  replace: 'return median; Math.min(',
};

const EXPIRES_BY_LOG_TIME: Piece = {
  file: 'packages/coordination/src/lock-table.ts',
  find: 'this.#runs.prune(time);',
  replace: 'for (const held of [...this.#held.values()]) if (held.until <= time) this.#free(held);',
};

/*
 * No mutants, since no invariant can tell; `test/core/consensus/multi-paxos/time/late-commands.more.test.ts` does:
 * - That an entry has no effect after its last moment in log time: only older versions rely on that, and Fast Paxos while nobody leads.
 * - That a batch which came too late is not proposed again for those who do not wait any more: they are told so a moment later anyway.
 */

const reign = 'packages/core/src/replication/log/leader-fence.ts';
const leaderAge = 'packages/core/src/consensus/multi-paxos/time/leader-deadline-enforcer.ts';

export const lateCommandMutants: readonly Mutant[] = [
  {
    name: 'leader-ignored',
    file: reign,
    find: 'if (type === EntryType.Batch || type === EntryType.Tick)\n            return firstBallot !== this.ballot;',
    replace: 'if (type === EntryType.Batch || type === EntryType.Tick)\n            return false;',
    breaks: 'what an earlier leader proposed, and the one after it did not find, has no effect',
  },
  {
    name: 'old-barrier',
    file: reign,
    find: "return isLowerBallot(firstBallot ?? '', this.ballot);",
    replace: 'return false;',
    breaks: 'an old barrier that is found again brings nothing back',
  },
  {
    name: 'request-for-another-leader',
    file: leaderAge,
    find: 'return isForThisLeader;',
    replace: 'return true;',
    breaks: 'a leader proposes nothing that was meant for another ballot',
  },
  {
    name: 'proposed-after-its-last-moment',
    file: leaderAge,
    find: 'return !isExpired;',
    replace: 'return true;',
    breaks: 'a leader proposes no commands after their last moment',
  },
  {
    name: 'asked-before-the-last-moment',
    file: leaderAge,
    find: 'return isExpired && this.barrier.firstBallot !== undefined;',
    replace: 'return this.barrier.firstBallot !== undefined;',
    breaks: 'the question what has become of commands is proposed only after their last moment',
  },
  {
    name: 'late-at-a-lower-ballot',
    file: 'packages/core/src/consensus/multi-paxos/time/batch-deadlines.ts',
    find: '(lateAt === undefined || isLowerBallot(lateAt, last.ballot))',
    replace: 'lateAt === undefined',
    breaks: 'that a copy came too late says nothing of those for higher ballots',
  },
  {
    name: 'reign-told-too-long',
    file: leaderAge,
    find: 'time: this.#age',
    replace: 'time: this.#age + 1000',
    breaks: 'a leader tells no more than for how long it has led',
  },
  {
    name: 'last-moment-after-the-deadline',
    file: 'packages/core/src/consensus/multi-paxos/time/proposal-deadlines.ts',
    find: 'until: tenure.time',
    replace: 'until: tenure.time + 1000',
    breaks: 'a request names no later moment than the deadline of its callers',
  },
  {
    name: 'log-time-jumps-with-the-clocks',
    file: 'packages/core/src/consensus/log-clock.ts',
    find: 'Math.min(wall, this.#time + elapsed * MAX_LOG_TIME_RATE)',
    replace: 'wall',
    breaks: 'log time gains only an eighth on the clock of the leader, so that clocks that jump end nothing at once',
  },
  {
    name: 'late-proposal-tells-time',
    file: 'packages/core/src/consensus/multi-paxos/time/log-time-estimator.ts',
    find: ' && first + i >= end',
    replace: '',
    breaks: 'an acceptor takes no log time from a proposal that comes again, or late',
  },
  {
    name: 'latest-clock-counts',
    file: 'packages/core/src/consensus/multi-paxos/time/new-leader-log-time.ts',
    find: 'return Math.min(median, ',
    replace: 'return Math.max(...estimates.map(({ time }) => time), ',
    breaks: 'a new leader begins at the lower median of what acceptors reckon, so that one wrong clock sets nothing ahead',
  },
  {
    name: 'newest-voters-outvoted',
    ...MEDIAN_OF_ALL,
    breaks: 'a new leader starts no later than the estimate of a voter of the last entry',
    nodes: 5,
  },
  {
    name: 'lease-ends-by-log-time',
    ...EXPIRES_BY_LOG_TIME,
    breaks: 'a lease ends only when a node has measured its full length',
    protocol: 'multi-paxos-locks',
  },
  {
    name: 'two-lock-holders',
    ...EXPIRES_BY_LOG_TIME,
    also: MEDIAN_OF_ALL,
    breaks: 'a lock has one holder, even if votes come late and the majority changes',
    protocol: 'multi-paxos-locks',
    nodes: 5,
  },
  {
    name: 'ahead-forgotten',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.ts',
    find: 'state.ahead = index.read(reader) - TIME_OFFSET_BIAS_MS;',
    replace: 'index.read(reader);',
    breaks: 'an acceptor that starts again knows by how much log time is ahead of its clock',
  },
];
