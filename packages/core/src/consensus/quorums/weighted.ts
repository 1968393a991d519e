import type { QuorumSystem, Quorums } from '../quorum.js';
import { findDisjointQuorums, MAX_ENUMERATED_ACCEPTORS } from './intersection.js';
import { namedRule } from './named.js';
import { describeGap, onlyMembers, refuse, wholeNumber } from './refuse.js';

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
    const own = new Map(members.map((member) => [member, wholeNumber(`weighted: weights.${member}`, weights[member], MAX_WEIGHT)]));
    const whole = [...own.values()].reduce((sum, weight) => sum + weight, 0);
    const half = Math.floor(whole / 2) + 1;
    const needs = [wholeNumber('weighted: phase1', phase1 ?? half, whole), wholeNumber('weighted: phase2', phase2 ?? half, whole)] as const;
    const weighs = (least: number) => (nodes: ReadonlySet<string>) => {
      let sum = 0;
      for (const [member, weight] of own) if (nodes.has(member)) sum += weight;
      return sum >= least;
    };
    const said = [...own].map(([node, weight]) => `${node}=${weight}`).sort();
    const system: QuorumSystem = {
      members,
      isPhase1: weighs(needs[0]),
      isPhase2: weighs(needs[1]),
      fingerprint: `weighted(${needs};${said.join(',')})`,
    };
    if (needs[0] + needs[1] <= whole) check(system, needs, whole);
    return system;
  });

/**
 * Checks intersection on the actual sets. Quorums may intersect even if the sum of the thresholds does not exceed the total weight: with
 * three acceptors of weight 3, thresholds of 4 and 5 both need two acceptors.
 */
const check = (system: QuorumSystem, [phase1, phase2]: readonly [number, number], whole: number): void => {
  const gap = findDisjointQuorums(system);
  const advice = `phase1 ${phase1} and phase2 ${phase2} should together be more than ${whole}, which all weigh`;
  if (gap !== undefined) refuse(`weighted: ${describeGap(gap)}; ${advice}`);
  if (system.members.length > MAX_ENUMERATED_ACCEPTORS)
    refuse(`weighted: quorums may not meet, and there are too many to look at; ${advice}`);
};
