import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - That a candidate has completed the bootstrap: its round is above the promises of a quorum, which it queries before it campaigns.
 * - MAX_EPOCHS, `trimEpochs`, `met` and the pauses between requests: they save memory and time.
 * - That a restart never evicts an epoch: no history has a thousand restarts. test/core covers it.
 */

const admission = 'packages/core/src/consensus/enrolment/voter-admission.ts';
const enrolment = 'packages/core/src/consensus/enrolment/enrolment.ts';

export const formationMutants: readonly Mutant[] = [
  {
    name: 'formed-by-the-first-answer',
    file: enrolment,
    find: 'this.#mayBootstrap && this.#agreed.size === acceptors.length',
    replace: 'this.#mayBootstrap',
    breaks: 'a node votes only once every acceptor has its generation on record',
  },
  {
    name: 'formed-after-it-was-replaced',
    protocol: 'multi-paxos-members',
    file: admission,
    find: 'this.members.isFirst?.(answer.changes) === true',
    replace: 'true',
    breaks: 'a replaced node does not count as an initial member',
  },
  {
    name: 'formed-under-another-generation',
    file: enrolment,
    find: 'if (generation !== this.context.generation)',
    replace: 'if (false)',
    breaks: 'a node does not vote if another generation is recorded for it',
  },
  {
    name: 'old-copy-not-refused',
    file: enrolment,
    find: 'if (!includesEpoch(this.epochs, recorded))',
    replace: 'if (false)',
    also: { file: enrolment, find: 'if (recorded.epoch < last.epoch)', replace: 'if (false)' },
    breaks: 'data that does not know of an epoch on record is an old copy, and does not vote',
  },
  {
    name: 'epoch-of-an-old-copy-recorded',
    file: admission,
    find: 'record.generation === generation && record.epoch.epoch < epoch.epoch && includesEpoch(epochs, record.epoch)',
    replace: 'record.generation === generation && record.epoch.epoch < epoch.epoch',
    breaks: 'a recorded epoch is replaced only by data that includes it',
  },
  {
    name: 'admitted-before-asking',
    file: enrolment,
    find: 'return this.#granted;',
    replace: "return this.#granted || this.needs === 'a majority';",
    breaks: 'an acceptor votes only once a majority has recorded its incarnation',
  },
  {
    name: 'epoch-not-persisted',
    file: admission,
    find: 'this.effects.persist(epochRecord(nonce));',
    replace: '',
    breaks: 'an epoch is durable before others have it on record',
  },
];
