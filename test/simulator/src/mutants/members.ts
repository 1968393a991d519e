import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them, or no history comes there:
 * - That a leader uses only a configuration below which nothing is open: it learns of one from a learner, which executes in order.
 * - That a change is done only once its era is settled: one acceptor alone that is turned off too early is hardly ever missed; test/core has
 *   that.
 * - That there is one change at a time, and that a leader has acceptors forget only what it knows to be chosen: an operator would have to ask
 *   again within milliseconds, and a leader of the past to last for seconds; test/core has both.
 * - That an acceptor looks for its own data among the members, and that those of the era before only promise: others do not have other data on
 *   record, and a leader sends its proposals to the members of its era.
 * - That learners on whose snapshots acceptors forget leave with an era: what they hold stays on their machines for a while; test/core has that.
 * - What NextEra asks, the refusal of changes after which those who stay are no quorum, and whom a learner asks: they keep it going.
 */

const protocol = 'multi-paxos-members';
/** Where two quorums that elect need not meet, and fewer choose than elect: by majorities these faults change nothing. */
const flexible = 'multi-paxos-members-flexible';
const roster = 'packages/core/src/consensus/multi-paxos/members/membership-view.ts';
const electorate = 'packages/core/src/consensus/membership/joint-quorum.ts';
const voting = 'packages/core/src/consensus/multi-paxos/acceptor/voting-state.ts';
const standing = 'packages/core/src/consensus/membership/voting-eligibility.ts';
const settling = 'packages/core/src/consensus/multi-paxos/members/reconfiguration-finalizer.ts';
const memberChanges = 'packages/core/src/consensus/multi-paxos/members/reconfiguration-coordinator.ts';
const state = 'packages/core/src/consensus/multi-paxos/leader/leader-state.ts';
const salvage = 'packages/core/src/consensus/multi-paxos/disaster-recovery.ts';
const phase1 = 'packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.ts';

/** Another guard against the same. */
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
    file: roster,
    find: 'this.membership.settled.era < era ? [era, era - 1] : [era]',
    replace: '[era]',
    breaks: 'phase 1 needs a quorum of the era before, too, until its own is settled',
  },
  {
    name: 'quorums-of-the-program',
    protocol,
    file: 'packages/core/src/consensus/membership/membership-view.ts',
    find: 'return quorums(acceptors, configuration.quorums);',
    replace: 'return quorums(acceptors);',
    breaks: 'once the log names quorums, they count whatever the program says',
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
    breaks: 'a node that lost its data does not count as the one that had them',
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
    find: 'activeLeader.reconfigurationFinalizer.trySettle(activeLeader.era, activeLeader.barrier.slot,',
    replace: 'activeLeader.reconfigurationFinalizer.trySettle(activeLeader.era, activeLeader.first,',
    breaks: 'the floor of an era is the barrier of the leader that settles it',
  },
  {
    name: 'unchosen-members-used',
    protocol,
    file: memberChanges,
    find: 'this.#written = { by: activeLeader, slot, onChangeRequest: changeRequest, next };',
    replace:
      'this.#written = { by: activeLeader, slot, onChangeRequest: changeRequest, next, early: this.roster.learn({ newest: next, before, settled }) };',
    breaks: 'other members count once the log has decided on them',
  },
  {
    name: 'late-members',
    protocol,
    file: 'packages/core/src/replication/log/leader-fence.ts',
    find: 'return this.format >= GIVEN_UP_FORMAT && firstBallot !== this.ballot;',
    replace: 'return false;',
    breaks: 'a change of members that was given up stays so',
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
    replace: 'truncation.setLearners((eraOf(ballot) > 0 ? roster.of(eraOf(ballot) - 1) : placement).snapshots);',
    breaks: 'the log is forgotten once the members of the era hold it',
  },
  {
    name: 'past-era-still-voted-in',
    protocol,
    file: voting,
    find: 'if (eraOf(ballot) < settled.era)',
    replace: 'if (false)',
    breaks: 'nobody votes in an era before the settled one',
  },
  {
    name: 'forgotten-era',
    protocol,
    file: state,
    find: 'eraOf(ballot) < this.known.roster.membership.settled.era',
    replace: 'false',
    breaks: 'a ballot ends with its era, and never leads by the members of another',
    also: {
      file: roster,
      find: 'const found = configurationOf(this.membership, era)',
      replace: 'const found = configurationOf(this.membership, era) ?? this.membership.newest',
    },
  },
  {
    name: 'own-floor',
    protocol,
    file: phase1,
    find: 'this.#scout.raiseFloor(this.roster.membership.settled.floor);',
    replace: '',
    breaks: 'a candidate proposes nothing below the floor that it knows, whatever acceptors know',
  },
  {
    name: 'round-again',
    protocol: flexible,
    nodes: 4,
    file: state,
    find: 'if (this.seen(promised) && ',
    replace: 'if ((this.seen(promised), true) && ',
    breaks: 'a promise in an era that is not known here does not tell which rounds were used',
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
    file: 'packages/core/src/consensus/multi-paxos/leader/learner-tracker.ts',
    find: '(data === FOUNDER_GENERATION || data === (report.by ?? data))',
    replace: 'true',
    breaks: 'a newcomer is taken in once it has caught up, whatever another with its name had',
  },
  {
    name: 'snapshot-of-another-machine',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/learner/progress-reporter.ts',
    find: 'const snapshot = this.#isAdmitted',
    replace: 'const snapshot = true',
    breaks: 'an era is settled, and the log forgotten, by what members hold, not others with their names',
  },
  {
    name: 'endless-change',
    protocol,
    file: 'packages/core/src/consensus/multi-paxos/members/member-change-validator.ts',
    find: 'next.era === newest.era ? undefined : ',
    replace: 'true ? undefined : ',
    breaks: 'a change begins only if those answer without whom it would never end',
  },
  {
    name: 'move-without-electors',
    protocol: flexible,
    nodes: 4,
    file: 'packages/core/src/consensus/multi-paxos/members/reconfiguration-readiness.ts',
    find: 'return this.#isNextReady && this.#isPreviousReady;',
    replace: 'return this.#isNextReady;',
    breaks: 'a leader goes on in its era until enough acceptors of both answer to elect it in the next',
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
    breaks: 'nobody is said to lead who merely may: callers would be sent to and fro without a pause',
  },
  {
    name: 'restore-first-members',
    protocol,
    file: salvage,
    find: "if (this.purpose === 'restore' && membership !== undefined)",
    replace: 'if (false)',
    breaks: 'copies hold all if they are of a quorum of those who were members last',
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
    breaks: 'votes below what was forgotten or settled make no state: others may have been chosen there',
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
