/** `@synod/epaxos/simulation`: the invariants and coverage goals of Egalitarian Paxos, and a checker for an application's key functions. */
export { epaxosCoverage, epaxosInvariants } from '../invariants/index.js';
export { checkedKeys } from './commutativity-check.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { epaxosStage } from './playground-adapter.js';
