import type { SeededRandom, World } from '@synod/core/simulation';
import type { Frequencies } from '../event-waiter.js';
import type { Step } from '../step.js';

/** The state from which the next steps are drawn. */
export interface View {
  readonly random: SeededRandom;
  readonly world: World;
  readonly nodes: readonly string[];
  /** Nodes that may join, if the membership can change. */
  readonly newcomers: readonly string[] | undefined;
  /** The node that most steps of this walk target, since a bug often needs several events at the same node. */
  readonly focus: string;
  /**
   * Limits the number of concurrent callers. Either the whole history is checked, which is exponential in the number of unknown outcomes,
   * or some commands stop nodes and each needs the operator.
   */
  readonly few: boolean;
  /** The events seen so far, and the kinds of message between nodes. */
  readonly moments: Frequencies;
  readonly kinds: Frequencies;
}

export interface ClusterView extends View {
  readonly leaders: readonly string[];
  /** The nodes that can lead. Any other node has left, or has not joined yet. */
  readonly members: readonly string[];
  /** True if any node is known to have led. */
  readonly elects: boolean;
}

/** A short sequence of related steps. */
export type Act = (sight: ClusterView) => readonly Step[];

/** The minimum probability, per mille, that a drawn node is the focus of the walk. */
const FOCUS = 500;

/** Draws one of the choices by weight. */
export const weighted = <T>(random: SeededRandom, kinds: readonly (readonly [weight: number, kind: T])[]): T => {
  let left = random.below(kinds.reduce((sum, [weight]) => sum + weight, 0));
  for (const [weight, kind] of kinds) if ((left -= weight) < 0) return kind;
  throw new RangeError('no kind has a weight');
};

/** Returns the nodes that consider themselves the leader. */
export const leadersIn = (world: World, nodes: readonly string[]): readonly string[] =>
  nodes.filter((id) =>
    Object.values(world.host(id).node?.status().groups ?? {}).some(
      ({ phase, leader }) => phase === 'active' || (phase === undefined && leader === id),
    ),
  );

/** Draws one of these nodes, often the focus of the walk. */
export const one = ({ random, focus }: View, from: readonly string[]): string =>
  from.includes(focus) && random.chance(FOCUS) ? focus : random.pick(from);

/** Draws a node, usually a leader. */
export const someNode = (view: ClusterView): string => {
  const { random, nodes, leaders } = view;
  return leaders.length > 0 && random.chance(500) ? random.pick(leaders) : one(view, nodes);
};

/** Draws enough nodes to elect a leader, plus some of the others. */
export const enough = ({ random, members, nodes }: ClusterView): string[] => {
  const voting = random.shuffle(members).slice(0, random.between(Math.floor(members.length / 2) + 1, members.length));
  return [...voting, ...nodes.filter((node) => !members.includes(node) && random.chance(500))];
};

/** Draws one of these nodes, preferring members. */
export const leaderCandidate = (view: ClusterView, among: readonly string[]): string => {
  const may = among.filter((node) => view.members.includes(node));
  return one(view, may.length > 0 ? may : among);
};

export const some = (view: View, from: readonly string[], least: number): string[] =>
  view.random.shuffle(from).slice(0, view.random.between(Math.min(least, from.length), from.length));
