import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - Which learner replies (`replyBelow`): the outcome is the same at every learner.
 * - `next >= replica.next` in `catchUp`, `next <= replica.next` in `onOffer`, and `evictBelow`: they save work.
 * - The transfer number: a late fragment would have to come from the same donor, and have exactly the expected index. The snapshot transfer
 *   tests in test/simulation cover it.
 * - The cut number: the donor would have to restart during a transfer, and then receive an old request (1 in 23,000 histories).
 * - SnapshotSender, and `donor !== node`: a receiver accepts only the expected fragment of its own transfer, and eventually switches
 *   donors.
 * - `learnCommit` in `#install`: a learner that is ahead of its commit index does not count as behind.
 * - `installed`: a received snapshot is written slightly sooner.
 * - Saving a partial transfer: it starts at 2 MiB, which no simulated state reaches. test/core/consensus covers it.
 * - The limits of EarlyEntries, LogTail, Queries and SnapshotSender: they save memory.
 */

const installer = 'packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-installer.ts';
const execution = 'packages/core/src/consensus/multi-paxos/learner/apply-loop.ts';
const catchingUp = 'packages/core/src/consensus/multi-paxos/learner/catch-up/catch-up-client.ts';
const fetching = 'packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-fetcher.ts';
const logState = 'packages/core/src/replication/log/log-state.ts';
const transfer = 'packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-transfer.ts';
const writer = 'packages/core/src/consensus/multi-paxos/learner/snapshots/snapshot-writer.ts';

export const learnerMutants: readonly Mutant[] = [
  {
    name: 'executed-again',
    file: execution,
    find: 'let i = Math.max(0, next - first);',
    replace: 'let i = 0;',
    breaks: 'a learner executes each slot once',
  },
  {
    name: 'executed-before-the-prefix',
    file: execution,
    find: 'if (first <= next)\n            while (',
    replace: 'while (',
    breaks: 'a learner executes a slot after all below it',
  },
  {
    name: 'older-snapshot-installed',
    file: installer,
    find: 'if (fragment.next > replica.next &&',
    replace: 'if (true &&',
    breaks: 'a snapshot is installed only where it is ahead',
  },
  {
    name: 'snapshot-without-its-barrier',
    file: logState,
    find: 'this.#leaderFence.ballot = ballot;',
    replace: '',
    breaks: 'a snapshot includes the ballot of the last barrier, so that proposals of earlier leaders have no effect',
  },
  {
    name: 'snapshot-without-its-members',
    file: logState,
    find: 'this.#membership = membership;',
    replace: '',
    breaks: 'a snapshot includes the membership',
    protocol: 'multi-paxos-members',
  },
  {
    name: 'votes-forgotten-with-a-snapshot',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/acceptor.ts',
    find: 'this.#learnerFeed.resume(next);',
    replace: 'this.#learnerFeed.resume(next); this.voting.truncate(next);',
    breaks: 'an acceptor keeps its votes until a leader truncates them, even if its learner installs a snapshot',
  },
  {
    name: 'tail-kept-over-a-snapshot',
    file: execution,
    find: 'this.tail.reset(this.replica.next);',
    replace: '',
    breaks: 'installing a snapshot clears the log tail',
  },
  {
    name: 'tail-without-its-front',
    file: 'packages/core/src/consensus/multi-paxos/learner/catch-up/log-tail.ts',
    find: 'if (slot < this.#first)',
    replace: 'if (false)',
    breaks: 'a learner that is behind the log tail is offered a snapshot',
  },
  {
    name: 'snapshot-not-restored',
    file: 'packages/core/src/consensus/multi-paxos/learner/learner-components.ts',
    find: 'checkpoint && this.#restore(',
    replace: 'undefined && this.#restore(',
    breaks: 'a learner restores its snapshot after a restart, since its slots may be truncated everywhere',
  },
  {
    name: 'query-answered-at-once',
    file: 'packages/core/src/consensus/multi-paxos/learner/query-executor.ts',
    find: 'index > this.replica.next',
    replace: 'false',
    breaks: 'a query waits until all below its index is executed',
  },
  {
    name: 'never-catches-up',
    file: catchingUp,
    find: 'if (this.#isTimerRunning || this.behind === 0)',
    replace: 'if (true)',
    breaks: 'a learner requests the entries that it missed',
  },
  {
    name: 'silent-donor-kept',
    file: fetching,
    find: 'if (transfer.asked === 0 || now - Math.max(lastResponseAt, transfer.queuedAt) < donorTimeoutMsOf(transfer))',
    replace: 'if (true)',
    breaks: 'a donor that fell silent is given up for another',
  },
  {
    name: 'fragment-taken-twice',
    file: transfer,
    find: 'if (transfer !== this.transfer || fragment !== this.#expected || cut !== (this.#cut ?? cut))',
    replace: 'if (transfer !== this.transfer)',
    breaks: 'fragments are taken in their order, each once',
  },
  {
    name: 'snapshot-told-before-it-is-durable',
    file: writer,
    find: 'this.#writingBelow = this.replica.next;',
    replace: 'this.#next = this.#writingBelow = this.replica.next;',
    breaks: 'a snapshot counts once it is durable',
  },
  {
    name: 'two-snapshots-at-once',
    file: writer,
    find: 'if (this.#writingBelow !== undefined)',
    replace: 'if (false)',
    breaks: 'an actor has at most one checkpoint in progress',
  },
];
