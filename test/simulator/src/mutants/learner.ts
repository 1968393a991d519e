import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them:
 * - Who answers (`answeringBelow`): the outcome is the same wherever it is told.
 * - `next >= replica.next` in `catchUp`, `next <= replica.next` in `offered`, `forgetBelow`: they save work.
 * - The number of a transfer: a fragment would have to come late from the same donor, and be the very one that is expected;
 *   test/simulation has snapshot-transfer.long.test.ts.
 * - The number of a cut: the donor would have to start again in the midst, and an early request come late (1 in 23,000 histories).
 * - All of SnapshotSender, and `donor !== node`: a receiver takes the fragment that it expects of the transfer that it drew the number
 *   of; what does not fit costs it time, and in the end it turns to another donor.
 * - `learnCommit` in `#install`: who is ahead of the commit index that it knows is not behind.
 * - `installed`: a snapshot from elsewhere is written a little sooner.
 * - What is kept of a state on its way: it begins at 2 MiB, more than a state has here; test/core/consensus has state-on-its-way.test.ts.
 * - Bounds of EarlyEntries, LogTail, Queries and SnapshotSender: they save memory.
 */

const learner = 'packages/core/src/consensus/multi-paxos/learner/learner.ts';
const execution = 'packages/core/src/consensus/multi-paxos/learner/apply-loop.ts';
const catchingUp = 'packages/core/src/consensus/multi-paxos/snapshots/catch-up-client.ts';
const fetching = 'packages/core/src/consensus/multi-paxos/snapshots/snapshot-fetcher.ts';
const logState = 'packages/core/src/replication/log/log-state.ts';
const transfer = 'packages/core/src/consensus/multi-paxos/snapshots/fragment-sender-receiver.ts';
const writer = 'packages/core/src/consensus/multi-paxos/snapshots/snapshot-writer.ts';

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
    find: 'if (first <= next && !this.replica.isInDoubt)\n            while (',
    replace: 'while (',
    breaks: 'a learner executes a slot after all below it',
  },
  {
    name: 'older-snapshot-installed',
    file: learner,
    find: 'if (fragment.next > this.replica.next)',
    replace: 'if (true)',
    breaks: 'a snapshot is installed only where it is ahead',
  },
  {
    name: 'snapshot-without-its-barrier',
    file: logState,
    find: 'this.#leaderFence.ballot = ballot;',
    replace: '',
    breaks: 'whoever takes over a state knows which leader counts: what others had proposed has no effect',
  },
  {
    name: 'snapshot-without-its-members',
    file: logState,
    find: 'this.#membership = membership;',
    replace: '',
    breaks: 'whoever takes over a state knows the members that the log has named',
    protocol: 'multi-paxos-members',
  },
  {
    name: 'votes-forgotten-with-a-snapshot',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/acceptor.ts',
    find: 'this.#learnerFeed.resume(next);',
    replace: 'this.#learnerFeed.resume(next); this.voting.truncate(next);',
    breaks: 'an acceptor keeps its votes until a leader lets it forget them, whatever its learner takes over',
  },
  {
    name: 'tail-kept-over-a-snapshot',
    file: execution,
    find: 'this.tail.reset(this.replica.next);',
    replace: '',
    breaks: 'entries that were executed before a snapshot was installed do not stand at slots behind it',
  },
  {
    name: 'tail-without-its-front',
    file: 'packages/core/src/consensus/multi-paxos/snapshots/catch-up-server.ts',
    find: 'next < this.tail.first ? [] :',
    replace: '',
    breaks: 'who is behind the tail is offered a snapshot',
  },
  {
    name: 'snapshot-not-restored',
    file: learner,
    find: 'checkpoint && this.#restore(',
    replace: 'undefined && this.#restore(',
    breaks: 'a learner begins a life with its snapshot: the slots in it may be forgotten everywhere',
  },
  {
    name: 'query-answered-at-once',
    file: 'packages/core/src/consensus/multi-paxos/reads/query-executor.ts',
    find: 'index > this.replica.next',
    replace: 'false',
    breaks: 'a query waits until all below its index is executed',
  },
  {
    name: 'never-catches-up',
    file: catchingUp,
    find: 'if (this.#isTimerRunning || this.behind === 0)',
    replace: 'if (true)',
    breaks: 'who missed something asks for it',
  },
  {
    name: 'silent-donor-kept',
    file: fetching,
    find: 'if (this.context.now() - lastResponseAt < timeoutMs)',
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
    find: 'if (this.#writingBelow !== undefined || ',
    replace: 'if (',
    breaks: 'an actor has one checkpoint under way at a time',
  },
];
