import { type Caller, SeededRandom } from '@synod/core/simulation';
import { equidistant, inRegions, meanLatencies } from './regional-costs.js';
import type { Deployment } from './wide-area-cluster.js';

/** One comparison of the grid. */
export interface GridCell {
  readonly title: string;
  /** Measures the mean latency of a write in ms under each protocol. */
  measure(): Promise<readonly [multi: number, fast: number]>;
}

/** The max mean latency of Fast Paxos, as a multiple of that of Multi-Paxos. */
export const MAX_GRID_RATIO = 1.05;
const DURATION_MS = 15_000;

/** Returns nodes at random points of a plane. Each link takes a detour of up to a third, so two links may be shorter than one. */
const randomLayout = (size: number, random: SeededRandom): Deployment => {
  const { topology } = equidistant(size, 0);
  const sideMs = random.pick([20, 80, 200]);
  const points = topology.nodes.map(() => [random.below(sideMs), random.below(sideMs)] as const);
  const table = points.map(([x, y]) => points.map(([u, v]) => (1 + Math.hypot(x - u, y - v)) * (1 + random.below(33) / 100)));
  const roundTripMs = (...link: readonly string[]): number => {
    const [one = 0, other = 0] = link.map((node) => topology.nodes.indexOf(node)).sort();
    return table[one]?.[other] ?? 0;
  };
  return { topology, roundTripMs };
};

const loadsOn = (nodes: readonly string[], leader: string, random: SeededRandom): Readonly<Record<string, readonly Caller[]>> => {
  const follower = random.pick(nodes.filter((node) => node !== leader));
  const other = random.pick(nodes.filter((node) => node !== follower));
  return {
    'a lone caller at the leader': [{ node: leader, pauseMs: 300 }],
    [`a lone caller at ${follower}`]: [{ node: follower, pauseMs: 300 }],
    [`20 writes a second at ${follower}`]: [{ node: follower, perSecond: 20 }],
    [`busy callers at ${follower} and ${other}`]: [follower, other].map((node) => ({ node, pauseMs: 50 })),
    'a write a second at each node': nodes.map((node) => ({ node, perSecond: 1 })),
    '4 writes a second at each node': nodes.map((node) => ({ node, perSecond: 4 })),
    'busy callers at each node': nodes.map((node) => ({ node, pauseMs: 100 })),
  };
};

/** Returns the cells for fixed layouts with each distinct leader, and for `randomLayouts` more that the seed determines. */
export const layoutGrid = (seed: number, randomLayouts: number): readonly GridCell[] => {
  const random = new SeededRandom(seed);
  const withEachLeader = (...regions: string[]) => regions.map((leader) => [regions.join(', '), inRegions(...regions), leader] as const);
  const layouts = [
    ['3 nodes with round trips of 60 ms', equidistant(3, 60), 'a'] as const,
    ...[60, 120, 200].map((ms) => [`5 nodes with round trips of ${ms} ms`, equidistant(5, ms), 'a'] as const),
    ...withEachLeader('virginia', 'ireland', 'oregon'),
    ...withEachLeader('virginia', 'oregon', 'ireland', 'frankfurt', 'tokyo'),
    ...Array.from({ length: randomLayouts }, (_, i) => {
      const size = i % 3 === 0 ? 3 : 5;
      return [`random ${i + 1} of ${size}`, randomLayout(size, random), 'a'] as const;
    }),
  ];
  return layouts.flatMap(([name, layout, leader]) =>
    Object.entries(loadsOn(layout.topology.nodes, leader, random)).map(([load, callers]) => ({
      title: `${name}; ${leader} leads; ${load}`,
      measure: () => meanLatencies(layout, { callers, durationMs: DURATION_MS, seed }, leader),
    })),
  );
};
