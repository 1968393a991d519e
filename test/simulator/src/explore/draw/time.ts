import { ALL, type Step } from '../step.js';
import { type Act, type ClusterView, leaderCandidate, someNode } from './cluster-view.js';
import { healAll, restart } from './links.js';
import { ask, command } from './member-changes.js';

/** The clock of one node is wrong, and that node receives commands or leads. It must not determine log time. */
export const oneWrongClock: Act = (view) => {
  const { random } = view;
  const node = someNode(view);
  return [
    { do: 'clock', nodes: [node], ms: random.pick([600_000, 600_000, -600_000]) },
    ...(random.chance(500) ? restart([node]) : []),
    ...(view.elects && random.chance(400) ? [{ do: 'campaign', node, silence: 500, isolated: false } as const] : []),
    ask(view, node, 'command'),
  ];
};

/** All clocks are set wrong, and then all nodes restart with whatever they have recorded about the error. */
export const wrongClocks: Act = (view) => [
  { do: 'clock', nodes: [...view.nodes], ms: view.random.pick([600_000, -600_000]) },
  command(someNode(view)),
  { do: 'wait', ms: view.random.pick([12, 400]) },
  ...restart(view.nodes),
  ask(view, someNode(view), 'command'),
];

/** All clocks are corrected. If they were ahead, log time then runs slower than real time. */
export const correctClocks: Act = (view) => [
  { do: 'clock', nodes: [...view.nodes], ms: 0 },
  { do: 'wait', ms: 7000 },
  ask(view, someNode(view)),
];

/** Puts log time far ahead of the clocks, unless it already is. The node receives a command meanwhile. */
const timeAhead = (view: ClusterView, node: string): readonly Step[] => {
  const { random, nodes } = view;
  const isNew = random.chance(700);
  const ahead: readonly Step[] = [{ do: 'clock', nodes: [...nodes], ms: 600_000 }, ...restart(nodes), { do: 'wait', ms: 1500 }];
  return [
    ...healAll(view),
    ...(isNew ? ahead : []),
    command(node, 2000),
    { do: 'wait', ms: 400 },
    { do: 'clock', nodes: [...nodes], ms: 0 },
  ];
};

/**
 * Log time is far ahead of the clocks when all nodes but one restart. That node was partitioned, and its commands have expired. Now the
 * other nodes receive them.
 */
export const timeFallsBack: Act = (view) => {
  const { random, nodes } = view;
  const node = leaderCandidate(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const [next] = random.shuffle(others);
  if (next === undefined) return [];
  // Longer than the retransmission interval of its commands, so that log time has not reached their deadline by then.
  const deadline = random.pick([2000, 6000, 6000]);
  return [
    ...timeAhead(view, node),
    { do: 'connect', among: [others], but: [] },
    command(node, deadline),
    { do: 'wait', ms: deadline + 7000 },
    ...restart(others),
    { do: 'campaign', node: next, silence: 500, isolated: false },
    // The commands take effect before this read, or never.
    command(next, 2000),
    { do: 'connect', among: [[...nodes]], but: [] },
    { do: 'wait', ms: 4000 },
  ];
};

/**
 * A node that has just restarted becomes leader, and at that instant receives a command that expired long ago and that later reads have
 * missed.
 */
export const oldRequest: Act = (view) => {
  const { random, nodes } = view;
  const next = leaderCandidate(view, nodes);
  const [node] = random.shuffle(nodes.filter((other) => other !== next));
  if (node === undefined) return [];
  return [
    ...timeAhead(view, node),
    { do: 'campaign', node: next, silence: 500, isolated: false },
    { do: 'connect', among: [[...nodes]], but: [{ from: node, to: ALL, frames: 0, beyond: 'held' }] },
    command(node, 300),
    { do: 'wait', ms: 301 },
    { do: 'crash', node, how: 'kill' },
    { do: 'wait', ms: 7000 },
    { do: 'call', node: next, what: 'other', times: 1, apart: 0, deadline: 2000 },
    { do: 'wait', ms: 12 },
    ...restart([next]),
    { do: 'campaign', node: next, silence: 500, isolated: false, late: 'promises' },
    { do: 'connect', among: [[...nodes]], but: [] },
    { do: 'release', from: ALL, to: next, again: false },
    { do: 'wait', ms: 50 },
    { do: 'start', node },
  ];
};

/**
 * Lease grants reach a leader just before they expire, and then the leader is partitioned. Another node is elected, and both receive
 * requests.
 */
export const lateLeaseGrants: Act = (view) => {
  const { random, nodes, kinds } = view;
  const node = someNode(view);
  const others = nodes.filter((other) => other !== node);
  const kind = kinds.isEmpty || random.chance(300) ? {} : { kind: kinds.any(random) };
  const [next, ...besides] = random.shuffle(others);
  if (next === undefined) return [];
  return [
    { do: 'connect', among: [[...nodes]], but: [{ from: ALL, to: node, frames: 0, beyond: 'held', ...kind }] },
    { do: 'wait', ms: random.between(1, 50) },
    { do: 'connect', among: [others], but: [] },
    { do: 'wait', ms: random.between(50, 140) },
    { do: 'release', from: ALL, to: node, again: false },
    { do: 'until', moment: 'lead', within: 1500 },
    { do: 'call', node: next, besides, what: 'command', times: 1, apart: 0, deadline: 2000 },
    { do: 'wait', ms: random.pick([1, 5]) },
    { do: 'call', node, what: 'other', times: 1, apart: 0, deadline: 300 },
  ];
};

/**
 * Votes reach one majority late, so that its log time falls behind. Then another majority forms, which shares only one acceptor with it.
 */
export const twoMajorities: Act = (view) => {
  const { random, nodes, leaders } = view;
  const leader = random.pick(leaders);
  const others = random.shuffle(nodes.filter((node) => node !== leader));
  const half = Math.floor(nodes.length / 2);
  const [late, away] = [others.slice(0, half), others.slice(half)];
  const [second, third] = [late[0] as string, away[0] as string];
  const stalled = late.flatMap((node) => [
    { from: leader, to: node, frames: 0, beyond: 'held' } as const,
    { from: node, to: ALL, frames: 0, beyond: 'lost' } as const,
  ]);
  const lead = (node: string, among: readonly string[]): readonly Step[] => [
    { do: 'connect', among: [[...among]], but: [] },
    { do: 'campaign', node, silence: 500, isolated: false },
    { do: 'call', node, what: 'command', times: 3, apart: 1, deadline: 2000 },
    { do: 'wait', ms: 50 },
  ];
  return [
    { do: 'connect', among: [[leader, ...late]], but: stalled },
    command(leader, 2000),
    { do: 'wait', ms: random.pick([1000, 8000]) },
    { do: 'release', from: leader, to: ALL, again: false },
    { do: 'wait', ms: 50 },
    ...lead(second, [leader, ...late]),
    ...lead(third, [late.at(-1) as string, ...away]),
  ];
};
