import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - Acceptors do not reply after a long silence: a command of a dead leader would have to be recovered after seconds without a leader.
 *   test/core covers it.
 * - A learner does not reply if it knows a later configuration than the one queried: it would have to learn it between request and reply,
 *   after votes in the new era. test/core and the model checker cover it.
 * - Reads go to the leader during a membership change: the learner does not reply then either.
 */

const read = 'packages/core/src/consensus/multi-paxos/proposer/reads/quorum-read.ts';
const queries = 'packages/core/src/consensus/multi-paxos/learner/query-executor.ts';
const protocol = 'multi-paxos-quorum-reads';

export const quorumReadMutants: readonly Mutant[] = [
  {
    name: 'quorum-read-of-one',
    file: read,
    find: 'return this.quorum.isPhase1(this.by);',
    replace: 'return true;',
    protocol,
    breaks: 'a quorum read has replies from acceptors of every phase-2 quorum',
  },
  {
    name: 'quorum-read-of-what-is-known-to-be-chosen',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/acceptor.ts',
    find: 'end: Math.max(this.#log.end, truncatedBelow)',
    replace: 'end: this.#log.commit',
    protocol,
    breaks: 'a read by quorum waits for all that its acceptors have voted for',
  },
  {
    name: 'quorum-read-before-the-barrier',
    file: queries,
    find: '!this.#hasExecutedBarrier(quorumRead.promised)',
    replace: 'false',
    protocol,
    breaks: 'a read by quorum waits for the barrier of the leader that its acceptors follow',
  },
];
