import type { Mutant } from './mutant.js';

const DRAFTS = 'packages/core/src/replication/drafts';
const chain = `${DRAFTS}/draft-chain.ts`;
const drafter = `${DRAFTS}/drafter.ts`;

const classic = { protocol: 'multi-paxos-values' };
const fast = { protocol: 'fast-paxos-values' };

/** Bugs in the drafting and applying of a value's writes. */
export const draftMutants: readonly Mutant[] = [
  {
    ...fast,
    name: 'draft-applied-to-another-state',
    file: chain,
    find: 'header.base !== this.id || ',
    replace: '',
    breaks: 'a draft applies only in the state from which it was computed',
  },
  {
    ...classic,
    name: 'tentative-state-kept',
    file: drafter,
    find: 'finally {\n            transaction?.rollback();',
    replace: 'finally {\n            transaction?.commit();',
    breaks: 'the tentative state exists only within one step',
  },
  {
    ...classic,
    name: 'pending-writes-ignored',
    file: drafter,
    find: 'transaction.applyWrites(bytes);',
    replace: 'void bytes;',
    breaks: 'a draft is computed from the state that its base names',
  },
  {
    name: 'parts-not-in-the-snapshot',
    file: chain,
    find: 'partsId: this.#partsId, parts: this.#parts });',
    replace: 'partsId: this.#partsId, parts: [] });',
    breaks: 'a snapshot carries the parts of an incomplete draft',
  },
  {
    ...fast,
    name: 'missed-drafts-kept',
    file: drafter,
    find: '    onExecuted({ type, session, seq, draft }) {',
    replace: '    onExecuted({ type, session, seq, draft }) {\n        if (this.#pending[0]?.id !== this.log.drafts.id) return;',
    breaks: 'the executor drops its pending drafts once one of them has missed',
  },
  {
    name: 'draft-applied-without-its-parts',
    file: chain,
    find: "typeof body !== 'number' || (this.#partsId === header.id && this.#parts.length === body) ?",
    replace: 'true ?',
    breaks: 'a draft applies only with all its parts',
  },
  {
    name: 'drafts-of-a-batch-taken-for-one',
    file: `${DRAFTS}/draft-encoding.ts`,
    find: 'if (a[i] !== b[i])\n            return false;\n    return a.length === b.length;',
    replace: 'void i;\n    return true;',
    breaks: 'two drafts of one batch are different values',
  },
  {
    name: 'barrier-outdates-nothing',
    file: chain,
    find: 'id: -index - 1,',
    replace: 'id: this.id,',
    breaks: 'a barrier outdates all drafts',
  },
  {
    name: 'pending-keys-ignored',
    file: drafter,
    find: 'current().records.get(key.id) ?? table.get(key)',
    replace: 'table.get(key)',
    breaks: 'a draft sees the idempotency keys of the pending drafts',
  },
  {
    name: 'expired-draft-proposed',
    file: 'packages/core/src/consensus/multi-paxos/leader/drafts/draft-pipeline.ts',
    find: 'if (request === undefined || !this.host.isInTime(request))\n            return undefined;',
    replace: 'if (request === undefined)\n            return undefined;',
    breaks: 'no draft is proposed after the deadline of its batch',
  },
];
