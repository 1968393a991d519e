import type { SeededRandom, World } from '@synod/core/simulation';
import type { Rarities } from '../event-waiter.js';
import type { Step } from '../step.js';

/** What the next steps are drawn from. */
export interface View {
  readonly random: SeededRandom;
  readonly world: World;
  readonly nodes: readonly string[];
  /** Nodes that may come in, where members can change. */
  readonly newcomers: readonly string[] | undefined;
  /** The node that most of this walk is about: a fault often needs several things to happen to the same one. */
  readonly focus: string;
  /**
   * Few callers ask at once: the whole history is judged, which takes exponentially longer with what clients were not told, or nodes stop at some commands,
   * and somebody must see to each of these.
   */
  readonly few: boolean;
  /** What nodes have done so far, and the kinds of message between them. */
  readonly moments: Rarities;
  readonly kinds: Rarities;
}

export interface Sight extends View {
  readonly leaders: readonly string[];
  /** Only these can lead: whoever else is there has left, or would come in. */
  readonly members: readonly string[];
  /** Whether any node has ever led, as far as is known. */
  readonly elects: boolean;
}

/** A few steps that make sense one after the other. */
export type Act = (sight: Sight) => readonly Step[];

/** Of 1000 times that a node is drawn, it is the one that the walk is about so often at least. */
const FOCUS = 500;

/** Draws one of these, as often as its weight says. */
export const weighted = <T>(random: SeededRandom, kinds: readonly (readonly [weight: number, kind: T])[]): T => {
  let left = random.below(kinds.reduce((sum, [weight]) => sum + weight, 0));
  for (const [weight, kind] of kinds) if ((left -= weight) < 0) return kind;
  throw new RangeError('no kind has a weight');
};

/** The nodes that take themselves for the leader. */
export const leadersIn = (world: World, nodes: readonly string[]): readonly string[] =>
  nodes.filter((id) =>
    Object.values(world.host(id).node?.status().groups ?? {}).some(
      ({ phase, leader }) => phase === 'active' || (phase === undefined && leader === id),
    ),
  );

/** One of these, often the one that the walk is about. */
export const one = ({ random, focus }: View, from: readonly string[]): string =>
  from.includes(focus) && random.chance(FOCUS) ? focus : random.pick(from);

/** One that leads, more often than not. */
export const someNode = (view: Sight): string => {
  const { random, nodes, leaders } = view;
  return leaders.length > 0 && random.chance(500) ? random.pick(leaders) : one(view, nodes);
};

/** So many that one of them may lead, and some of those who are there besides. */
export const enough = ({ random, members, nodes }: Sight): string[] => {
  const voting = random.shuffle(members).slice(0, random.between(Math.floor(members.length / 2) + 1, members.length));
  return [...voting, ...nodes.filter((node) => !members.includes(node) && random.chance(500))];
};

/** One of the members among these, if there are any. */
export const oneWhoMayLead = (view: Sight, among: readonly string[]): string => {
  const may = among.filter((node) => view.members.includes(node));
  return one(view, may.length > 0 ? may : among);
};

export const some = (view: View, from: readonly string[], least: number): string[] =>
  view.random.shuffle(from).slice(0, view.random.between(Math.min(least, from.length), from.length));
