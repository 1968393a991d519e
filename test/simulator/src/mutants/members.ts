import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - A leader uses a configuration only if all earlier slots are chosen: it gets the configuration from a learner, which executes in order.
 * - A change completes only once its era is settled: stopping one acceptor too early rarely matters. test/core covers it.
 * - One change at a time, and truncating only slots known to be chosen: an operator would have to repeat a request within milliseconds, or
 *   a deposed leader would have to last for seconds. test/core covers both.
 * - An acceptor checks that its own data directory is listed, and acceptors of the previous era only promise: no other data directory is
 *   recorded, and a leader sends proposals only to the members of its era.
 * - The snapshots of removed learners stop counting for truncation: they stay on their machines for a while. test/core covers it.
 * - The readiness checks, refusing a change that leaves no quorum, and the choice of a donor: they affect only liveness.
 */

const protocol = 'multi-paxos-members';
/** Here two phase-1 quorums need not intersect, and phase-2 quorums are smaller. With majorities these mutants have no effect. */
const flexible = 'multi-paxos-members-flexible';
const membershipView = 'packages/core/src/consensus/multi-paxos/shared/membership-view.ts';
const electorate = 'packages/core/src/consensus/membership/joint-quorum.ts';
const voting = 'packages/core/src/consensus/multi-paxos/acceptor/voting-state.ts';
const standing = 'packages/core/src/consensus/membership/voting-eligibility.ts';
const settling = 'packages/core/src/consensus/multi-paxos/leader/members/reconfiguration-finalizer.ts';
const memberChanges = 'packages/core/src/consensus/multi-paxos/leader/members/reconfiguration-coordinator.ts';
const state = 'packages/core/src/consensus/multi-paxos/leader/leadership.ts';
const salvage = 'packages/core/src/consensus/multi-paxos/offline/log-salvage.ts';
const phase1 = 'packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.ts';

/** A second guard against the same bug. */
const GOES_AT_ONCE = {
  file: 'packages/core/src/consensus/multi-paxos/proposer/leader-hint.ts',
  find: 'return ++this.#redirects <= MAX_REDIRECTS_PER_WINDOW;',
  replace: 'return true;',
};

export const memberMutants: readonly Mutant[] = [
  {
    name: 'rounds-before-eras',
    protocol,
    file: 'packages/core/src/consensus/ballot.ts',
    find: 'export const compareBallots = (a, b) => a.round - b.round || ',
    replace: 'export const compareBallots = (a, b) => (a.round % ROUNDS_PER_ERA) - (b.round % ROUNDS_PER_ERA) || ',
    breaks: 'ballots compare by era first',
  },
  {
    name: 'old-acceptors-not-asked',
    protocol,
    file: membershipView,
    find: 'this.membership.settled.era < era ? [era, era - 1] : [era]',
    replace: '[era]',
    breaks: 'phase 1 needs a quorum of the era before, too, until its own is settled',
  },
  {
    name: 'quorums-of-the-program',
    protocol,
    file: 'packages/core/src/consensus/membership/members.ts',
    find: 'return quorums(acceptors, configuration.quorums);',
    replace: 'return quorums(acceptors);',
    breaks: 'quorums in the log take precedence over the configured ones',
  },
  {
    name: 'silent-era-left-out',
    protocol,
    file: electorate,
    find: 'this.all.every((voters) => voters.isPhase1(counted))',
    replace: 'this.all.some((voters) => voters.isPhase1(counted))',
    breaks: 'phase 1 needs a quorum of each era that may have chosen something',
  },
  {
    name: 'counted-by-name',
    protocol,
    file: electorate,
    find: 'generation === FOUNDER_GENERATION ? node : ',
    replace: 'true ? node : ',
    breaks: 'a node that lost its data does not count as the previous member of that name',
  },
  {
    name: 'new-log-taken-for-free',
    protocol,
    file: voting,
    find: 'Math.max(this.log.truncatedBelow, this.rights.membership.settled.floor)',
    replace: 'this.log.truncatedBelow',
    breaks: 'nothing is proposed below the floor of a settled era',
  },
  {
    name: 'settled-before-the-snapshots',
    protocol,
    file: settling,
    find: 'if (learners.length - this.#missing.length >= needed)',
    replace: 'if (true)',
    breaks: 'an era is settled once its members hold what was chosen before it',
  },
  {
    name: 'settled-before-the-barrier',
    protocol,
    file: memberChanges,
    find: 'if (!activeLeader.barrier.isChosen || ',
    replace: 'if (',
    breaks: 'an era is settled once all that phase 1 found is chosen in it',
  },
  {
    name: 'floor-where-the-ballot-began',
    protocol,
    file: memberChanges,
    find: 'activeLeader.reconfigurationFinalizer.tryFinalize(activeLeader.era, activeLeader.barrier.slot,',
    replace: 'activeLeader.reconfigurationFinalizer.tryFinalize(activeLeader.era, activeLeader.first,',
    breaks: 'the floor of an era is the barrier of the leader that settles it',
  },
  {
    name: 'unchosen-members-used',
    protocol,
    file: memberChanges,
    find: 'this.#written = { by: activeLeader, slot, changeRequest, next };',
    replace:
      'this.#written = { by: activeLeader, slot, changeRequest, next, early: this.membershipView.learn({ newest: next, before, settled }) };',
    breaks: 'other members count once the log has decided on them',
  },
  {
    name: 'late-members',
    protocol,
    file: 'packages/core/src/replication/log/leader-fence.ts',
    find: 'return this.format >= GIVEN_UP_FORMAT && firstBallot !== this.ballot;',
    replace: 'return false;',
    breaks: 'an abandoned membership change never takes effect',
  },
  {
    name: 'admitted-under-one-configuration',
    protocol,
    file: standing,
    find: '(this.membership.settled.era < era ? [era, era - 1] : [era])',
    replace: '[era]',
    breaks: 'an acceptor is admitted under each configuration that counts its answer',
  },
  {
    name: 'forgets-by-the-members-before',
    protocol,
    file: state,
    find: 'truncation.setLearners(placement.snapshots);',
    replace: 'truncation.setLearners((eraOf(ballot) > 0 ? membershipView.of(eraOf(ballot) - 1) : placement).snapshots);',
    breaks: 'the log is forgotten once the members of the era hold it',
  },
  {
    name: 'past-era-still-voted-in',
    protocol,
    file: voting,
    find: 'if (eraOf(ballot) < settled.era)',
    replace: 'if (false)',
    breaks: 'no acceptor votes in an era before the settled one',
  },
  {
    name: 'forgotten-era',
    protocol,
    file: state,
    find: 'eraOf(ballot) < this.peers.membershipView.membership.settled.era',
    replace: 'false',
    breaks: 'a ballot ends with its era, and never leads by the members of another',
    also: {
      file: membershipView,
      find: 'const found = configurationOf(this.membership, era)',
      replace: 'const found = configurationOf(this.membership, era) ?? this.membership.newest',
    },
  },
  {
    name: 'own-floor',
    protocol,
    file: phase1,
    find: 'this.#scout.raiseFloor(this.membershipView.membership.settled.floor);',
    replace: '',
    breaks: 'a candidate proposes nothing below the floor that it knows, whatever acceptors know',
  },
  {
    name: 'round-again',
    protocol: flexible,
    nodes: 4,
    file: state,
    find: 'if (this.observeBallot(promised) && ',
    replace: 'if ((this.observeBallot(promised), true) && ',
    breaks: 'a promise in an unknown era does not show which rounds were used',
  },
  {
    name: 'old-machine',
    protocol,
    file: 'packages/core/src/consensus/enrolment/voter-admission.ts',
    find: 'this.members.isNewcomer(sender.node, generation, record?.generation)',
    replace: 'this.members.isNewcomer(sender.node, generation)',
    breaks: 'the record of a member is not replaced by that of a machine that had its name before',
  },
  {
    name: 'unready-replacement',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/leader/peers/learner-tracker.ts',
    find: '(data === FOUNDER_GENERATION || data === (report.by ?? data))',
    replace: 'true',
    breaks: 'a new machine is added only after it has caught up itself',
  },
  {
    name: 'snapshot-of-another-machine',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/learner/progress-reporter.ts',
    find: 'const snapshot = this.#isAdmitted',
    replace: 'const snapshot = true',
    breaks: 'only snapshots of members count for settling and truncation, not those of other machines with their names',
  },
  {
    name: 'endless-change',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/leader/members/member-change-validator.ts',
    find: 'next.era === newest.era ? undefined : ',
    replace: 'true ? undefined : ',
    breaks: 'a change starts only if the nodes that it needs are responding',
  },
  {
    name: 'move-without-electors',
    protocol: flexible,
    nodes: 4,
    file: 'packages/core/src/consensus/multi-paxos/leader/members/reconfiguration-readiness.ts',
    find: 'return this.#isNextReady && this.#isPreviousReady;',
    replace: 'return this.#isNextReady;',
    breaks: 'a leader stays in its era until enough acceptors of both eras respond to elect it in the next',
  },
  {
    name: 'callers-sent-to-and-fro',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/leader/request-forwarder.ts',
    find: 'if (knownLeader !== undefined)',
    replace: 'if (true)',
    also: [
      { file: 'packages/core/src/consensus/multi-paxos/leader/request-forwarder.ts', find: 'node: knownLeader', replace: 'node: leader' },
      GOES_AT_ONCE,
    ],
    breaks: 'a node redirects callers only to a known leader, so that they do not bounce between nodes',
  },
  {
    name: 'operator-asks-a-dead-leader',
    protocol: 'multi-paxos-requests',
    file: 'packages/core/src/consensus/multi-paxos/proposer/request-retrier.ts',
    find: 'this.kinds.some((requests) => requests.isOverdue(due, sentSince))',
    replace: 'this.kinds.slice(0, 2).some((requests) => requests.isOverdue(due, sentSince))',
    breaks: 'an unanswered operator request makes the proposer try another node',
  },
  {
    name: 'restore-first-members',
    protocol,
    file: salvage,
    find: "if (this.purpose === 'restore' && membership !== undefined)",
    replace: 'if (false)',
    breaks: 'a restore is complete if it has copies from a quorum of the latest members',
  },
  {
    name: 'restore-without-newcomers',
    protocol,
    file: salvage,
    find: 'if (isListed || (!isFormed && promised.round > 0))',
    replace: 'if (false)',
    breaks: 'the votes of members that came later count when a log is put together from copies',
  },
  {
    name: 'restore-below-the-floor',
    protocol,
    file: salvage,
    find: 'replica.next < compactedBelow ? undefined : ',
    replace: '',
    breaks: 'votes below the truncation point or the floor are not restored, since other entries may have been chosen there',
  },
  {
    name: 'restore-by-promises-alone',
    protocol: flexible,
    nodes: 4,
    file: salvage,
    find: 'hasBegun || !needsCopyPromise',
    replace: 'hasBegun',
    breaks: 'members may have chosen something though none of the copies has promised them anything',
  },
];
