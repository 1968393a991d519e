/** `@synod/speculative-paxos/simulation`: the invariants and coverage goals of Speculative Paxos, and a checker for `undo`. */
export { speculativePaxosCoverage, speculativePaxosInvariants } from '../invariants/index.js';
export { checkedUndo } from './checked-undo.js';
export { speculativePaxosStage } from './stage.js';
