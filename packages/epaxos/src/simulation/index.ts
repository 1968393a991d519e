/** `@synod/epaxos/simulation`: the invariants and coverage goals of Egalitarian Paxos, and a checker for an application's key functions. */
export { checkedKeys } from './commutativity-check.js';
