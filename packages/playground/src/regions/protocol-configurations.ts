import { nodesOf, roundTrip, type Situation } from './comparison-input.js';
import type { Choice } from './counter-group.js';

export interface Contender {
  readonly title: string;
  readonly choice: Choice;
}

/**
 * Speculative Paxos is included in the comparison only if no round trip between two regions exceeds this many ms, because that protocol
 * needs writes to reach all regions in the same order.
 */
const MAX_NEAR_ROUND_TRIP_MS = 5;

/**
 * Estimates the mean Multi-Paxos write latency in ms if the leader is in the region with index `leader`, and a quorum has `votes` nodes.
 */
const estimateLatency = (situation: Situation, leader: number, votes: number): number => {
  const { places } = situation;
  const roundTripsMs = places.map((_, region) => roundTrip(situation, region, leader));
  const quorum = roundTripsMs.toSorted((a, b) => a - b)[votes - 1] ?? 0;
  const total = places.reduce((sum, { writes }) => sum + writes, 0);
  // A follower that forms a quorum with the leader needs only its round trip to it.
  const latencyIn = (region: number): number => (roundTripsMs[region] ?? 0) + (votes === 2 && region !== leader ? 0 : quorum);
  return places.reduce((sum, { writes }, region) => sum + writes * latencyIn(region), 0) / total;
};

export const longestRoundTrip = ({ roundTrips }: Situation): number =>
  Math.max(...roundTrips.flat().map((ms) => ms ?? Number.POSITIVE_INFINITY));

/** True if the regions are close enough for a broker to deliver writes to all of them in the same order, most of the time. */
export const isNear = (situation: Situation): boolean => longestRoundTrip(situation) <= MAX_NEAR_ROUND_TRIP_MS;

export const contendersIn = (situation: Situation): readonly Contender[] => {
  const nodes = nodesOf(situation);
  const nodeCount = nodes.length;
  const nameOf = (region: number): string => situation.places[region]?.name ?? '';
  /**
   * Returns the regions' indices, sorted by the estimated write latency with the leader in that region and a quorum of `votes` nodes,
   * lowest first.
   */
  const ranked = (votes: number): readonly number[] =>
    nodes
      .map((_, region) => region)
      .sort((one, other) => estimateLatency(situation, one, votes) - estimateLatency(situation, other, votes));
  const leaderOrder = (first: number, ranking: readonly number[]): readonly string[] =>
    [first, ...ranking.filter((region) => region !== first)].map((region) => nodes[region] as string);
  const byMajority = ranked((nodeCount >> 1) + 1);
  const byTwo = ranked(2);
  const [best, nearest] = [byMajority[0] as number, byTwo[0] as number];
  const contenders: readonly Contender[] = [
    ...byMajority.map((region) => ({
      title: `Multi-Paxos (leader in ${nameOf(region)})`,
      choice: { protocol: 'multiPaxos', leaders: leaderOrder(region, byMajority) } as const,
    })),
    // Include Multi-Paxos with a write quorum of 2 only if there are more than three regions. With three, 2 is a majority, so the
    // configuration would duplicate one listed above.
    ...(nodeCount > 3
      ? [
          {
            title: `Multi-Paxos (write quorum of 2, leader in ${nameOf(nearest)})`,
            choice: {
              protocol: 'multiPaxos',
              leaders: leaderOrder(nearest, byTwo),
              quorums: { phase1: nodeCount - 1, phase2: 2 },
            } as const,
          },
        ]
      : []),
    { title: 'Fast Paxos', choice: { protocol: 'fastPaxos', leaders: leaderOrder(best, byMajority) } },
    { title: 'Egalitarian Paxos', choice: { protocol: 'epaxos' } },
    ...(isNear(situation) ? [{ title: 'Speculative Paxos', choice: { protocol: 'speculativePaxos' } as const }] : []),
  ];
  return contenders.map(({ title, choice }) => ({ title, choice: { ...choice, roundTripMs: longestRoundTrip(situation) } }));
};
