/** `@synod/speculative-paxos/simulation`: the invariants and coverage goals of Speculative Paxos, and a checker for `undo`. */
export { speculativePaxosCoverage, speculativePaxosInvariants } from '../invariants/index.js';
export { checkedUndo } from './undo-check.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { speculativePaxosStage } from './playground-adapter.js';
