import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - A lease is granted only for the promised ballot: the heartbeat in the same frame has already raised the promise.
 * - A leader ends only its own lease: its `endLease` would have to be delayed past an election. test/core covers it.
 * - `isSilent`, and ending a lease early: they save messages and time.
 */

const acceptor = 'packages/core/src/consensus/multi-paxos/acceptor/acceptor.ts';
const voting = 'packages/core/src/consensus/multi-paxos/acceptor/voting-state.ts';
const lease = 'packages/core/src/consensus/multi-paxos/leader/reads/leader-lease.ts';

/** Acceptors support a candidate only after a full lease period without a leader, so few nodes campaign earlier. */
const NO_PRE_VOTE = {
  file: acceptor,
  find: 'const silent = (isLost || this.context.now() - contactAt >= timeoutMs) && !this.voting.lease.blocks(candidate.node);',
  replace: 'const silent = true;',
};
const protocol = 'multi-paxos-leases';
export const leaseMutants: readonly Mutant[] = [
  {
    name: 'lease-without-end',
    file: lease,
    find: 'return this.leader.context.now() - this.#since < this.#durationMs;',
    replace: 'return this.#since > 0;',
    protocol,
    breaks: 'a leader checks its clock before each lease read',
  },
  {
    name: 'lease-without-room-for-drift',
    file: 'packages/core/src/consensus/multi-paxos/shared/options.ts',
    find: '(election.min * (1 - clockDrift)) / (1 + clockDrift)',
    replace: 'election.min',
    also: NO_PRE_VOTE,
    protocol,
    breaks: 'a leader counts on a lease for less time than acceptors grant it, as clocks drift',
  },
  {
    name: 'lease-granted-by-one',
    file: lease,
    find: 'if (!this.isQuorum(nodes))',
    replace: 'if (false)',
    protocol,
    breaks: 'a lease is granted by acceptors of every phase-1 quorum',
  },
  {
    name: 'lease-from-its-answer',
    file: lease,
    find: 'this.#granted.set(node, requestedAt);',
    replace: 'this.#granted.set(node, this.leader.context.now());',
    protocol,
    breaks: 'a lease counts from when the leader asked for it',
  },
  {
    name: 'lease-bars-nobody',
    file: voting,
    find: 'if (this.lease.blocks(ballot.node))',
    replace: 'if (false)',
    also: NO_PRE_VOTE,
    protocol,
    breaks: 'an acceptor that has granted a lease promises no other node meanwhile',
  },
  {
    name: 'lease-forgotten-at-start',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/granted-lease.ts',
    find: 'this.#until = context.now() + longestMs;',
    replace: 'this.#until = 0;',
    protocol,
    breaks: 'an acceptor that starts waits out what it may have granted before',
  },
  {
    name: 'lease-not-persisted',
    file: voting,
    find: 'this.effects.persist(leaseRecord(durationMs));',
    replace: '',
    protocol,
    breaks: 'the fact that an acceptor grants leases is durable before a grant is sent',
  },
  {
    name: 'lease-not-in-checkpoint',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.ts',
    find: 'if (longestLease !== undefined)',
    replace: 'if (false)',
    protocol,
    breaks: 'a checkpoint records that an acceptor grants leases',
  },
];
