import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them:
 * - That a candidate is formed: its round is above the promises of a quorum, which it asks for before it stands.
 * - MAX_EPOCHS, `trimEpochs`, `met`, the pauses between questions: they save memory and time.
 * - That no start pushes an epoch out: no history has a thousand starts; test/core has that.
 */

const admission = 'packages/core/src/consensus/enrolment/voter-admission.ts';
const enrolment = 'packages/core/src/consensus/enrolment/data-directory-registration.ts';

export const formationMutants: readonly Mutant[] = [
  {
    name: 'formed-by-the-first-answer',
    file: enrolment,
    find: "needs === 'either' && this.#agreed.size === acceptors.length",
    replace: "needs === 'either'",
    breaks: 'a node votes only once every acceptor has its generation on record',
  },
  {
    name: 'formed-after-it-was-replaced',
    protocol: 'multi-paxos-members',
    file: admission,
    find: 'this.members.isFirst?.(answer.changes) === true',
    replace: 'true',
    breaks: 'a node whose new data the log lists is none of those with which the cluster began',
  },
  {
    name: 'formed-under-another-generation',
    file: enrolment,
    find: 'if (generation !== this.context.generation)',
    replace: 'if (false)',
    breaks: 'a node that another generation is on record for does not vote',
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
    breaks: 'an epoch on record gives way only to data that knows of it',
  },
  {
    name: 'admitted-before-asking',
    file: enrolment,
    find: 'return this.#granted;',
    replace: "return this.#granted || this.needs === 'a majority';",
    breaks: 'an acceptor votes in a life that a majority has on record',
  },
  {
    name: 'epoch-not-persisted',
    file: admission,
    find: 'this.effects.persist(epochRecord(nonce));',
    replace: '',
    breaks: 'an epoch is durable before others have it on record',
  },
];
