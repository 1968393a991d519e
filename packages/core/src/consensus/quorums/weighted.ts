import type { QuorumSystem, Quorums } from '../quorum.js';
import { findDisjointQuorums, MAX_ENUMERATED_ACCEPTORS } from './intersection.js';
import { namedRule } from './rule-serialization.js';
import { describeGap, onlyMembers, refuse, wholeNumber } from './validation-helpers.js';

/** The weight of each acceptor, and the weight that a quorum needs. */
export interface Weights {
  /** The weight of every acceptor, a positive integer. */
  readonly weights: Readonly<Record<string, number>>;
  /** The weight of a phase-1 quorum; by default more than half of the total. */
  readonly phase1?: number;
  /** The weight of a phase-2 quorum; by default more than half of the total. */
  readonly phase2?: number;
}

const MAX_WEIGHT = 1_000_000;

/**
 * Weighted quorums: a set of acceptors is a quorum if its total weight reaches the phase's threshold. (Gifford, Weighted Voting for
 * Replicated Data, §2)
 */
export const weighted = ({ weights, phase1, phase2 }: Weights): Quorums =>
  namedRule('weighted', { weights, phase1, phase2 }, (members) => {
    onlyMembers('weighted: weights', Object.keys(weights), members);
    const memberWeights = new Map(
      members.map((member) => [member, wholeNumber(`weighted: weights.${member}`, weights[member], MAX_WEIGHT)]),
    );
    const totalWeight = [...memberWeights.values()].reduce((sum, weight) => sum + weight, 0);
    const majorityWeight = Math.floor(totalWeight / 2) + 1;
    const thresholds = [
      wholeNumber('weighted: phase1', phase1 ?? majorityWeight, totalWeight),
      wholeNumber('weighted: phase2', phase2 ?? majorityWeight, totalWeight),
    ] as const;
    const reaches = (threshold: number) => (nodes: ReadonlySet<string>) => {
      let sum = 0;
      for (const [member, weight] of memberWeights) if (nodes.has(member)) sum += weight;
      return sum >= threshold;
    };
    const entries = [...memberWeights].map(([node, weight]) => `${node}=${weight}`).sort();
    const system: QuorumSystem = {
      members,
      isPhase1: reaches(thresholds[0]),
      isPhase2: reaches(thresholds[1]),
      fingerprint: `weighted(${thresholds};${entries.join(',')})`,
    };
    if (thresholds[0] + thresholds[1] <= totalWeight) checkIntersection(system, thresholds, totalWeight);
    return system;
  });

/**
 * Checks intersection on the actual sets. Quorums may intersect even if the sum of the thresholds does not exceed the total weight: with
 * three acceptors of weight 3, thresholds of 4 and 5 both need two acceptors.
 */
const checkIntersection = (system: QuorumSystem, [phase1, phase2]: readonly [number, number], totalWeight: number): void => {
  const gap = findDisjointQuorums(system);
  const advice = `phase1 ${phase1} and phase2 ${phase2} should together be more than ${totalWeight}, the total weight`;
  if (gap !== undefined) refuse(`weighted: ${describeGap(gap)}; ${advice}`);
  if (system.members.length > MAX_ENUMERATED_ACCEPTORS)
    refuse(`weighted: quorums might not intersect, and there are too many to check; ${advice}`);
};
