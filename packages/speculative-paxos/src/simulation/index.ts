/** `@synod/speculative-paxos/simulation`: the invariants and coverage goals of Speculative Paxos, and a checker for `undo`. */
export { checkedUndo } from './undo-check.js';
