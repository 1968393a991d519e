import type { Mutant } from './mutant.js';

/*
 * No mutant, since no rule breaks without it, or hardly ever:
 * - That acceptors do not answer after a long silence: a command of a leader that is gone would have to be found again after seconds in which
 *   nobody led. test/core has that.
 * - That a learner does not answer if it knows of later acceptors than were asked: it would have to hear of them between question and answer,
 *   when others have voted in the new era. test/core has that, and the exploration of the specification shows what comes of it.
 * - That a read asks the leader while members change: that learner does not answer, either.
 */

const read = 'packages/core/src/consensus/multi-paxos/reads/quorum-read.ts';
const queries = 'packages/core/src/consensus/multi-paxos/reads/query-executor.ts';
const protocol = 'multi-paxos-quorum-reads';

export const quorumReadMutants: readonly Mutant[] = [
  {
    name: 'quorum-read-of-one',
    file: read,
    find: 'return this.quorum.isPhase1(this.by);',
    replace: 'return true;',
    protocol,
    breaks: 'a read by quorum hears acceptors of every phase-2 quorum',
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
    find: '!this.#hasBegun(quorumRead.promised)',
    replace: 'false',
    protocol,
    breaks: 'a read by quorum waits for the barrier of the leader that its acceptors follow',
  },
];
