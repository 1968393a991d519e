import type { Quorums } from '../quorum.js';
import { atLeast } from './counts.js';
import { namedRule } from './named.js';

/** Majority quorums: more than half of the acceptors, in both phases. */
export const majority: Quorums = namedRule('majority', undefined, (members) => {
  const enough = atLeast(members, Math.floor(members.length / 2) + 1);
  return { members, isPhase1: enough, isPhase2: enough, fingerprint: `majority(${[...members].sort().join(',')})` };
});
