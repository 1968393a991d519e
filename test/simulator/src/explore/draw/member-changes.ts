import type { Step } from '../step.js';
import { type ClusterView, one, some, type View, weighted } from './cluster-view.js';

export const ask = ({ random, nodes, few }: View, node: string, what?: 'command' | 'other'): Extract<Step, { do: 'call' }> => {
  const deadline = random.pick([300, 2000, 5000, 30_000]);
  const times = weighted(random, [
    [60, 1],
    [20, 2],
    [few ? 0 : 12, 12],
    [few ? 0 : 6, 45],
  ]);
  const besides = random.chance(250) ? nodes.filter((other) => other !== node && random.chance(500)) : [];
  return {
    do: 'call',
    node,
    ...(besides.length > 0 && { besides }),
    what: what ?? (random.chance(800) ? 'command' : 'other'),
    times,
    apart: random.pick([0, 0.05, 1]),
    deadline,
    ...(times > 1 && random.chance(500) && { others: random.pick([300, 5000]) }),
    ...(random.chance(100) && { again: 1 }),
  };
};

/** A single caller submits a command. */
export const command = (node: string, deadline = 30_000): Step => ({ do: 'call', node, what: 'command', times: 1, apart: 0, deadline });

/** Above this number of events per ms, a cluster never goes idle, and long waits are expensive. */
const BUSY_EVENTS_PER_MS = 0.2;

export const pass = ({ random, world }: View): Step => {
  const rests = world.scheduler.executed < BUSY_EVENTS_PER_MS * world.now();
  return {
    do: 'wait',
    ms: weighted(random, [
      [20, 1],
      [10, 12],
      [10, 50],
      [15, 400],
      [15, 1500],
      [rests ? 20 : 5, 7000],
      [rests ? 4 : 0, 60_000],
    ]),
  };
};

/** Draws requests for a node: commands, and often membership changes if the protocol has them. */
export const requestsFor = (view: ClusterView, node: string): readonly Step[] =>
  view.newcomers !== undefined && view.random.chance(350) ? members(view, node) : [ask(view, node)];

export type MemberRoles = ('acceptor' | 'leader' | 'learner' | 'proposer' | '*')[];
/** The sets of roles that a node may be given. */
export const LESS: readonly MemberRoles[] = [['leader', 'learner', 'proposer'], ['learner', 'proposer'], ['*']];

/** Draws a membership change. At least two of the initial members remain voters. */
export const members = (view: ClusterView, node: string, deadline?: number): readonly Step[] => {
  const { random, world, members: now } = view;
  const outside = [...new Set([...world.members, ...(view.newcomers ?? [])])].filter((id) => !now.includes(id));
  const may = now.filter((id) => !world.members.slice(0, 2).includes(id));
  const change = { add: [] as string[], remove: [] as string[], replace: [] as string[], roles: {} };
  const lost = now.filter((id) => world.wiped.has(id));
  const kind = random.below(5);
  if (lost.length > 0 && random.chance(700)) change.replace.push(random.pick(lost));
  else if (kind <= 1 && outside.length > 0) {
    // A leader would refuse a change after which most members are new.
    change.add = some(view, outside, 1).slice(0, Math.max(1, now.length - 1));
    if (random.chance(300)) change.roles = { [change.add[0] as string]: random.pick(LESS) };
  } else if (kind <= 3 && may.length > 0) change.remove = random.chance(500) ? [one(view, may)] : some(view, may, 1);
  else if (may.length > 0) change.roles = { [one(view, may)]: random.pick(LESS) };
  const until = { deadline: deadline ?? random.pick([300, 5000, 600_000]), waits: random.pick([0, 20, 300, 300, 5000]) };
  return [{ do: 'members', ...change, node, ...until }];
};

/** The change is awaited, and never abandoned. */
export const awaitedChange = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step) => (step.do === 'members' ? { ...step, deadline: 600_000, waits: 5000 } : step));

/** The change continues, but is not awaited. */
export const unawaitedChange = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step) => (step.do === 'members' ? { ...step, waits: 0 } : step));

/** Returns these nodes, plus the nodes that these steps add. */
export const nodesAfter = (nodes: readonly string[], steps: readonly Step[]): string[] => [
  ...new Set([...nodes, ...steps.flatMap((step) => (step.do === 'members' ? step.add : []))]),
];

/**
 * Returns the members without which the other members can continue and complete this change. If only two would remain, neither qualifies.
 */
export const dispensableMembers = ({ members: now, nodes }: ClusterView, steps: readonly Step[]): readonly string[] => {
  const leaving = new Set(steps.flatMap((step) => (step.do === 'members' ? [...step.remove, ...voteless(step.roles)] : [])));
  const left = nodesAfter(now, steps).filter((node) => !leaving.has(node));
  return left.length > 2 || leaving.size === 0 ? nodes : [...leaving];
};

const voteless = (roles: Extract<Step, { do: 'members' }>['roles']): readonly string[] =>
  Object.keys(roles).filter((node) => !roles[node]?.some((role) => role === '*' || role === 'acceptor'));
