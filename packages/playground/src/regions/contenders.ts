import type { Choice } from './choice.js';
import { nodesOf, roundTrip, type Situation } from './situation.js';

/** A protocol configuration that takes part in the comparison. */
export interface Contender {
  readonly title: string;
  readonly choice: Choice;
}

/** Max round-trip time in ms at which regions count as near. */
const MAX_NEAR_ROUND_TRIP_MS = 5;

/** Estimates the mean write latency in ms if the region `leader` leads and needs `votes` votes. */
const waitUnder = (situation: Situation, leader: number, votes: number): number => {
  const { places } = situation;
  const away = places.map((_, place) => roundTrip(situation, place, leader));
  const quorum = away.toSorted((a, b) => a - b)[votes - 1] ?? 0;
  const total = places.reduce((sum, { writes }) => sum + writes, 0);
  return quorum + places.reduce((sum, { writes }, place) => sum + writes * (away[place] ?? 0), 0) / total;
};

export const longestRoundTrip = ({ roundTrips }: Situation): number => Math.max(...roundTrips.flat());

/** True if the regions are close enough for a broker to deliver writes to all of them in the same order, most of the time. */
export const isNear = (situation: Situation): boolean => longestRoundTrip(situation) <= MAX_NEAR_ROUND_TRIP_MS;

/** Returns all protocol configurations that apply to a situation. */
export const contendersIn = (situation: Situation): readonly Contender[] => {
  const nodes = nodesOf(situation);
  const most = nodes.length;
  const nameOf = (place: number): string => situation.places[place]?.name ?? '';
  /** Ranks the regions as leaders, best first, for a quorum of `votes`. */
  const ranked = (votes: number): readonly number[] =>
    nodes.map((_, place) => place).sort((one, other) => waitUnder(situation, one, votes) - waitUnder(situation, other, votes));
  const ledFrom = (first: number, ranking: readonly number[]): readonly string[] =>
    [first, ...ranking.filter((place) => place !== first)].map((place) => nodes[place] as string);
  const byMajority = ranked((most >> 1) + 1);
  const byTwo = ranked(2);
  const [best, nearest] = [byMajority[0] as number, byTwo[0] as number];
  return [
    ...byMajority.map((place) => ({
      title: `Multi-Paxos (leader in ${nameOf(place)})`,
      choice: { protocol: 'multiPaxos', leaders: ledFrom(place, byMajority) } as const,
    })),
    // With three regions two votes are a majority, so this variant would be a duplicate.
    ...(most > 3
      ? [
          {
            title: `Multi-Paxos (write quorum of 2, leader in ${nameOf(nearest)})`,
            choice: { protocol: 'multiPaxos', leaders: ledFrom(nearest, byTwo), quorums: { phase1: most - 1, phase2: 2 } } as const,
          },
        ]
      : []),
    { title: 'Fast Paxos', choice: { protocol: 'fastPaxos', leaders: ledFrom(best, byMajority) } },
    { title: 'Egalitarian Paxos', choice: { protocol: 'epaxos' } },
    ...(isNear(situation) ? [{ title: 'Speculative Paxos', choice: { protocol: 'speculativePaxos' } as const }] : []),
  ];
};
