import { ALL, type NarrowLink, type Step } from '../step.js';
import { type Act, some, type View } from './cluster-view.js';

/** The roles whose messages can be dropped selectively. */
const ROLES = ['acceptor', 'leader', 'learner', 'proposer'] as const;

/** Draws a link restriction: most or all frames, or one kind of message, are lost or held, on one link or on all. */
const narrow = ({ random, kinds }: View, among: readonly string[]): NarrowLink => {
  const [from, to] = random.shuffle(among) as [string, string];
  const link: NarrowLink = { from, to, frames: random.pick([0, 0, 0, 1, 1, 2, 4]), beyond: random.chance(600) ? 'held' : 'lost' };
  if (kinds.isEmpty || random.chance(600)) return link;
  const nodes = random.pick([{}, { from: ALL }, { to: ALL }, { from: ALL, to: ALL }]);
  if (random.chance(250)) return { ...link, ...nodes, role: random.pick(ROLES) };
  return { ...link, ...nodes, kind: random.chance(700) ? kinds.any(random) : kinds.draw(random) };
};

export const linked = (view: View, group: readonly string[], extra: number): Step => {
  const { random, nodes } = view;
  const but = Array.from({ length: extra }, () => narrow(view, random.chance(500) && group.length > 1 ? group : nodes));
  return { do: 'connect', among: group.length > 1 ? [group.toSorted()] : [], but };
};

export const links: Act = (view) => [linked(view, some(view, view.nodes, 1), view.random.pick([0, 1, 1, 2, 3]))];

export const release: Act = ({ random, world }) => {
  const [from, to] = random.pick(world.network.holding);
  return [{ do: 'release', from, to, again: random.chance(200) }];
};

/** Starts and connects all nodes, which membership changes and disk losses usually require. */
export const healAll = ({ nodes, world }: View): readonly Step[] => [
  ...nodes.filter((node) => !world.host(node).up).map((node): Step => ({ do: 'start', node })),
  { do: 'connect', among: [[...nodes]], but: [] },
  { do: 'wait', ms: 400 },
];

export const restart = (nodes: readonly string[]): readonly Step[] => [
  ...nodes.map((node): Step => ({ do: 'crash', node, how: 'kill' })),
  ...nodes.map((node): Step => ({ do: 'start', node })),
];
