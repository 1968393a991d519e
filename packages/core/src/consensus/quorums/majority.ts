import type { Quorums } from '../quorum.js';
import { atLeast } from './by-size.js';
import { namedRule } from './rule-serialization.js';

/** Majority quorums: more than half of the acceptors, in both phases. */
export const majority: Quorums = namedRule('majority', undefined, (members) => {
  const isMajority = atLeast(members, Math.floor(members.length / 2) + 1);
  return { members, isPhase1: isMajority, isPhase2: isMajority, fingerprint: `majority(${[...members].sort().join(',')})` };
});
