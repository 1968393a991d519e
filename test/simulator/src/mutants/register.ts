import type { Mutant } from './mutant.js';

const dir = 'packages/core/src/consensus/register';
const protocol = 'register';

/** An acceptor that has erased a tombstone votes only at higher ballots. */
const keepsPromise = {
  file: `${dir}/acceptor/acceptor-log.ts`,
  find: "promised: { round: erased + 1, node: '' }",
  replace: 'promised: NO_BALLOT',
};

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - `isPlausible`: correct nodes send only plausible messages, and simulated frames are not forged.
 * - `registerOf`: proposer ages have the same effect, unless a proposer restarts on an old copy of its disk during a deletion, which is too
 *   rare.
 * - `outdated`: it only triggers a retry.
 * - `isPhase1(this.promisedNext)`: a phase-1 quorum of any ballot between the two includes a voter, which refuses one of them.
 * - `stands`: an acceptor with a higher promise has also promised the next ballot. The guard saves a rejected Accept.
 */
export const registerMutants: readonly Mutant[] = [
  {
    name: 'register-rejection-told-from-phase-1',
    protocol,
    file: `${dir}/proposer/key-queue.ts`,
    find: 'const state = decision.state === found ? bytes',
    replace:
      "if (decision.outcome.status === 'rejected') return this.#settle(decision.outcome);\n        const state = decision.state === found ? bytes",
    breaks: 'a rejection is returned only once the state that it saw is chosen (S3.1)',
  },
  {
    name: 'register-read-told-from-phase-1',
    protocol,
    file: `${dir}/proposer/key-queue.ts`,
    find: 'const state = decision.state === found ? bytes',
    replace:
      'if (decision.state === found && !task.unanimous) return this.#settle(decision.outcome);\n        const state = decision.state === found ? bytes',
    breaks: 'a read writes back what it saw',
  },
  {
    name: 'register-attempt-not-remembered',
    protocol,
    file: `${dir}/operation.ts`,
    find: 'if (appliedVersion !== undefined)',
    replace: 'if (false)',
    breaks: 'a change that is found to be made is not made again (S3.2)',
  },
  {
    name: 'register-erased-early',
    protocol,
    file: `${dir}/proposer/tombstone-collector.ts`,
    find: "this.#enterStep({ step: 'forget', ballot: result.ballot, ages: new Map() });",
    replace: "this.#enterStep({ step: 'erase', ballot: result.ballot, ages: new Map(), gone: new Map() });",
    breaks: 'a key is erased only after all proposers have forgotten it',
  },
  {
    name: 'register-tombstone-by-a-quorum',
    protocol,
    file: `${dir}/proposer/key-queue.ts`,
    find: 'this.#task?.unanimous ? round.tally.unanimous : round.tally.chosen',
    replace: 'round.tally.chosen',
    breaks: 'a key is erased only after all acceptors have voted for its tombstone (S3.3)',
  },
  {
    name: 'register-promise-erased',
    protocol,
    file: `${dir}/acceptor/acceptor-log.ts`,
    find: 'if (sameBallot(accepted, ballot) && sameBallot(promised, ballot))',
    replace: 'if (sameBallot(accepted, ballot))',
    breaks: 'a promise above a tombstone is not forgotten with it',
  },
  {
    name: 'register-stale-cache',
    protocol,
    file: `${dir}/acceptor/acceptor.ts`,
    find: 'const promised = compareBallots(next, ballot) > 0 ? next : ballot;',
    replace: 'const promised = ballot;',
    breaks: 'an acceptor that votes also promises the next ballot (S3.4)',
  },
  {
    name: 'register-cache-used-twice',
    protocol,
    file: `${dir}/proposer/prepared-ballot-cache.ts`,
    find: 'const prepared = this.#prepared.get(key);\n        this.drop(key);',
    replace: 'const prepared = this.#prepared.get(key);',
    breaks: 'a ballot is for one proposal',
  },
  {
    name: 'register-quorums-that-do-not-meet',
    protocol,
    file: `${dir}/proposer/phase-tallies.ts`,
    find: 'return this.quorum.isPhase2(this.#accepted);',
    replace: 'return this.#accepted.size > 0;',
    breaks: 'every phase-1 quorum intersects every phase-2 quorum',
  },
  {
    name: 'register-lowest-vote',
    protocol,
    file: `${dir}/proposer/phase-tallies.ts`,
    find: 'compareBallots(accepted, this.#highest) > 0',
    replace: '(this.#highest.round === 0 || compareBallots(accepted, this.#highest) < 0)',
    breaks: 'a proposer continues from the vote at the highest ballot',
  },
  {
    name: 'register-accept-below-promise',
    protocol,
    file: `${dir}/acceptor/acceptor.ts`,
    find: "if (this.#rejectIfBadBallot('accept', key, register, ballot, nonce, proposer))",
    replace: 'if (false)',
    breaks: 'an acceptor refuses to vote below its promise',
  },
  {
    name: 'register-promise-not-persisted',
    protocol,
    file: `${dir}/acceptor/acceptor.ts`,
    find: 'this.effects.persist(record);\n        this.admission.onPromiseOrVote();',
    replace: 'this.admission.onPromiseOrVote();',
    breaks: 'promises and votes are durable before they are sent',
  },
  {
    name: 'register-proposer-does-not-forget',
    protocol,
    file: `${dir}/proposer/proposer.ts`,
    find: 'this.#preparedBallotCache.drop(key);\n            this.#log.raiseFencingCounter(ballot.round);',
    replace: 'this.#log.raiseFencingCounter(ballot.round);',
    also: [
      {
        file: `${dir}/proposer/proposer.ts`,
        find: 'this.#phase.checkForNewPhase();\n            this.#keyQueues.get(key)?.discardCachedState();',
        replace: 'this.#phase.checkForNewPhase();',
      },
      keepsPromise,
    ],
    breaks: 'a proposer forgets what it knew of a key before that is erased',
  },
  {
    name: 'register-accept-from-before-deletion',
    protocol,
    file: `${dir}/acceptor/acceptor.ts`,
    find: "if (this.#rejectIfOutdated('accept', age, proposer))",
    replace: 'if (false)',
    also: keepsPromise,
    breaks: 'an acceptor that has erased a key takes nothing that was proposed before its proposer forgot it',
  },
  {
    name: 'register-request-run-twice',
    protocol,
    file: `${dir}/proposer/request-deduplicator.ts`,
    find: 'if (session.answers.has(id))\n            return session.answers.get(id);',
    replace: '',
    breaks: 'a request that comes again is not run again',
  },
  {
    name: 'register-other-life-asked',
    protocol,
    file: `${dir}/client/request-router.ts`,
    find: 'if (pending.incarnation !== UNKNOWN_INCARNATION && pending.work.change !== READ)',
    replace: 'if (false)',
    breaks: 'a request that an earlier incarnation of a proposer may have run is not run again',
  },
  {
    name: 'late-register-promise',
    protocol: 'register-members',
    file: `${dir}/proposer/key-queue.ts`,
    find: 'if (round.term !== this.shared.term())',
    replace: 'if (false)',
    breaks: 'a proposer uses a ballot only in the term that it belongs to',
  },
  {
    name: 'register-keys-left-behind',
    protocol: 'register-members',
    file: `${dir}/proposer/key-migration.ts`,
    find: 'if (settled.era >= newest.era)',
    replace: 'if (true)',
    breaks: 'acceptors are turned off once every key that they hold is written again',
  },
  {
    name: 'register-old-members-not-asked',
    protocol: 'register-members',
    file: 'packages/core/src/consensus/membership/inherited-membership.ts',
    find: 'votersBefore === undefined ? [voters] : [voters, votersBefore]',
    replace: '[voters]',
    breaks: 'during a migration, phase 1 also needs a quorum of the previous members',
  },
];
