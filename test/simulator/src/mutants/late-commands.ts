import type { Mutant, Piece } from './mutant.js';

const MEDIAN_OF_ALL: Piece = {
  file: 'packages/core/src/consensus/multi-paxos/leader/time/new-leader-log-time.ts',
  find: 'return Math.min(median, ',
  replace: 'return median; Math.min(',
};

const EXPIRES_BY_LOG_TIME: Piece = {
  file: 'packages/coordination/src/lock-table.ts',
  find: 'this.#runs.prune(time);',
  replace: 'for (const held of [...this.#held.values()]) if (held.until <= time) this.#freeAndGrantNext(held);',
};

/*
 * These guards have no mutant, because no invariant can observe them. The tests in test/core/consensus/multi-paxos/leader/time cover them:
 * - An entry has no effect after its expiry in log time: only older versions rely on that, and Fast Paxos while it has no leader.
 * - A late batch is not proposed again for callers that no longer wait: they time out a moment later anyway.
 */

const reign = 'packages/core/src/replication/log/leader-fence.ts';
const leaderAge = 'packages/core/src/consensus/multi-paxos/leader/time/leader-deadline-enforcer.ts';

export const lateCommandMutants: readonly Mutant[] = [
  {
    name: 'leader-ignored',
    file: reign,
    find: 'if (type === EntryType.Batch || type === EntryType.Tick)\n            return firstBallot !== this.ballot;',
    replace: 'if (type === EntryType.Batch || type === EntryType.Tick)\n            return false;',
    breaks: 'a proposal of an earlier leader that its successor did not recover has no effect',
  },
  {
    name: 'old-barrier',
    file: reign,
    find: "return isLowerBallot(firstBallot ?? '', this.ballot);",
    replace: 'return false;',
    breaks: 'a recovered old barrier does not make old proposals valid again',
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
    also: { file: 'packages/core/src/consensus/multi-paxos/leader/admission/admission-control.ts', find: 'leftMs >= 0 && ', replace: '' },
    breaks: 'a leader does not propose expired commands',
  },
  {
    name: 'asked-before-the-last-moment',
    file: leaderAge,
    find: 'return isExpired;',
    replace: 'return true;',
    breaks: 'a query for the outcome of commands is proposed only after they have expired',
  },
  {
    name: 'late-at-a-lower-ballot',
    file: 'packages/core/src/consensus/multi-paxos/proposer/batch-deadlines.ts',
    find: '(lateAt === undefined || isLowerBallot(lateAt, last.ballot))',
    replace: 'lateAt === undefined',
    breaks: 'a late copy of a command does not settle the copies sent to higher ballots',
  },
  {
    name: 'reign-told-too-long',
    file: leaderAge,
    find: 'time: this.#timeInOfficeMs',
    replace: 'time: this.#timeInOfficeMs + 1000',
    breaks: 'a leader does not overstate how long it has led',
  },
  {
    name: 'last-moment-after-the-deadline',
    file: 'packages/core/src/consensus/multi-paxos/shared/proposal-deadlines.ts',
    find: 'until: tenure.time',
    replace: 'until: tenure.time + 1000',
    breaks: 'a request expires no later than the deadline of its callers',
  },
  {
    name: 'log-time-jumps-with-the-clocks',
    file: 'packages/core/src/consensus/log-clock.ts',
    find: 'Math.min(target, this.#time + elapsed * MAX_LOG_TIME_RATE)',
    replace: 'target',
    breaks: 'log time runs at most an eighth faster than real time, so that a clock jump expires nothing at once',
  },
  {
    name: 'late-proposal-tells-time',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/log-time-estimator.ts',
    find: ' && first + i >= end',
    replace: '',
    breaks: 'an acceptor takes no log time from a proposal that comes again, or late',
  },
  {
    name: 'vote-for-outdated-entry',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/log-time-estimator.ts',
    find: 'return limit < this.now && ',
    replace: 'return false && ',
    breaks: 'an acceptor ignores an entry that may have been delayed, so that it does not set log time back',
  },
  {
    name: 'latest-clock-counts',
    file: 'packages/core/src/consensus/multi-paxos/leader/time/new-leader-log-time.ts',
    find: 'return Math.min(median, ',
    replace: 'return Math.max(...estimates.map(({ time }) => time), ',
    breaks: 'a new leader starts at the lower median of the estimates of acceptors, so that one wrong clock has no effect',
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
