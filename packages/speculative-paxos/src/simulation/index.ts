/** `@synod/speculative-paxos/simulation`: the invariants and coverage goals of Speculative Paxos, and a checker for `undo`. */
export { speculativePaxosCoverage, speculativePaxosInvariants } from '../invariants/index.js';
export { speculativePaxosStage } from './playground-adapter.js';
export { checkedUndo } from './undo-check.js';
