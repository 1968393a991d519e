export { ringPaxos } from './ring-paxos.ts';
export { losesSome, ringOn } from './subject.ts';
