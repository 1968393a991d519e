import { ALL, type NarrowLink, type Step } from '../step.js';
import { type Act, type ClusterView, leaderCandidate, one, some, someNode, type View, weighted } from './cluster-view.js';
import { linked } from './links.js';
import { ask, awaitedChange, command, members, nodesAfter } from './member-changes.js';

/** The share of candidates, per mille, that have just missed some activity of the other nodes. */
const MISSED = 400;

/**
 * A node campaigns or starts a command, and the replies are held. `stands` is the probability of a campaign, per mille. Protocols whose
 * whole history is checked mostly need no leader.
 */
export const unanswered = (view: ClusterView, node: string, stands = view.few ? 200 : 500): readonly Step[] => {
  const { random, nodes } = view;
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  if (view.elects && random.chance(stands)) {
    const others = nodes.filter((other) => other !== node);
    const missed: readonly Step[] = [{ do: 'connect', among: [others], but: [] }, ask(view, random.pick(others), 'command')];
    return [...(random.chance(MISSED) ? missed : []), all, { do: 'campaign', node, silence: 500, isolated: false, late: 'promises' }];
  }
  return [
    { ...all, but: [{ from: ALL, to: node, frames: random.pick([0, 0, 1, 2]), beyond: 'held' }] },
    { ...ask(view, node), deadline: random.pick([2000, 30_000, 30_000]) },
  ];
};

/** The replies to a campaign or command of a node arrive after the other nodes have changed their leader or membership. */
export const lateReplies: Act = (view) => {
  const { random, nodes } = view;
  const node = leaderCandidate(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const goOn = Array.from({ length: random.between(1, 2) }, (): readonly Step[] => {
    const other = leaderCandidate(view, others);
    if (view.newcomers !== undefined && random.chance(600)) return awaitedChange(members(view, other));
    return [...(random.chance(600) ? [{ do: 'campaign', node: other, silence: 0, isolated: false } as const] : []), ask(view, other)];
  }).flat();
  const all: Step = { do: 'connect', among: [nodesAfter(nodes, goOn)], but: [] };
  // Enough commands that the node needs a snapshot to catch up.
  const isFar = !view.few && random.chance(300);
  const much: Step = { do: 'call', node: random.pick(others), what: 'command', times: 45, apart: 1, deadline: 30_000 };
  const little: NarrowLink = { from: ALL, to: node, frames: random.pick([1, 1, 2]), beyond: 'lost' };
  const heard = isFar ? all : random.pick([all, all, linked(view, [node, ...some(view, others, 1)], 0), { ...all, but: [little] }]);
  return [
    // The pending proposals may be chosen without that node.
    ...(random.chance(500) ? [ask(view, random.pick(nodes))] : []),
    ...unanswered(view, node),
    ...(random.chance(700) ? [{ do: 'slow', node, ms: 2000 } as const] : []),
    { do: 'connect', among: [others], but: [] },
    ...goOn,
    ...(isFar ? [much, much, much] : []),
    heard,
    ...amidNews(view, node),
    { do: 'release', from: ALL, to: node, again: random.chance(200) },
  ];
};

/** A node reconnects, and the next step occurs while it has received only some of the traffic. */
const amidNews = ({ random, kinds }: View, node: string): readonly Step[] =>
  weighted<readonly Step[]>(random, [
    [30, [{ do: 'receive', node, messages: random.pick([1, 2, 3, 4, 6, 8]), within: 500 }]],
    [kinds.isEmpty ? 0 : 30, [{ do: 'until', moment: `take ${kinds.isEmpty ? '' : kinds.draw(random)}`, node, within: 500 }]],
    [25, [{ do: 'wait', ms: random.between(1, 12) }]],
    [15, [{ do: 'wait', ms: random.pick([50, 400]) }]],
    [15, []],
  ]);

/** The messages of a leader reach a node after that leader has been replaced. The node may know little about the successor. */
export const lateLeaderMessages: Act = (view) => {
  const { random, nodes } = view;
  const node = one(view, nodes);
  const [old = node, next = old] = random.shuffle(view.members.filter((other) => other !== node));
  const others = nodes.filter((other) => other !== old);
  const all: Step = {
    do: 'connect',
    among: [[...nodes]],
    but: [{ from: old, to: node, frames: random.pick([0, 0, 1, 2]), beyond: 'held' }],
  };
  const little = { from: next, to: node, frames: random.pick([0, 1, 1, 2, 4]), beyond: 'lost' } as const;
  return [
    all,
    { do: 'campaign', node: old, silence: 500, isolated: false, ...(random.chance(500) && { late: 'words' }) },
    ...(random.chance(700) ? [ask(view, random.pick(nodes))] : []),
    { do: 'connect', among: [others], but: random.chance(600) ? [little] : [] },
    { do: 'campaign', node: next, silence: random.pick([0, 500]), isolated: false },
    ask(view, random.pick(others)),
    ...(random.chance(500) ? amidNews(view, node) : []),
    { do: 'release', from: old, to: node, again: random.chance(200) },
    ...(random.chance(500) ? [ask(view, node)] : []),
  ];
};

/**
 * A node starts an operation with a few nodes, and misses an election. The new leader's messages reach it after the next leader has been
 * elected.
 */
export const lateSuccessorMessages: Act = (view) => {
  const { random, nodes } = view;
  const node = someNode(view);
  const rest = random.shuffle(nodes.filter((other) => other !== node));
  const few = rest.slice(Math.floor(nodes.length / 2) + 1);
  const others = rest.slice(0, Math.floor(nodes.length / 2) + 1).toSorted();
  const [old, next] = random.shuffle(others) as [string, string];
  const begun: Step = { do: 'call', node, what: 'command', times: 2, apart: 1, deadline: 30_000 };
  return [
    { do: 'connect', among: [[node, ...few].toSorted()], but: [] },
    begun,
    { do: 'wait', ms: 12 },
    { do: 'slow', node, ms: 3000 },
    { do: 'connect', among: [others], but: [] },
    { do: 'campaign', node: old, silence: random.pick([0, 500]), isolated: false },
    ask(view, old, 'command'),
    { do: 'connect', among: [others], but: [{ from: old, to: node, frames: 0, beyond: 'held' }] },
    { do: 'wait', ms: random.pick([12, 12, 50]) },
    { do: 'campaign', node: next, silence: 500, isolated: false },
    { do: 'connect', among: random.chance(600) ? [[node, old].toSorted()] : [[...nodes]], but: [] },
    { do: 'release', from: old, to: node, again: false },
    ...(random.chance(500) ? [begun] : []),
  ];
};

/**
 * A node sends two requests, usually at different ballots or in different incarnations. The replies to the first arrive before the second
 * is delivered, and must not count for it.
 */
export const repeatedRequest: Act = (view) => {
  const { random, nodes, moments } = view;
  const node = leaderCandidate(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  const without: Step = { do: 'connect', among: [others], but: [] };
  const stands: Step = { do: 'campaign', node, silence: 500, isolated: random.chance(500) };
  const goesOn = weighted<readonly Step[]>(random, [
    [view.elects ? 40 : 0, [stands]],
    [20, [{ do: 'crash', node, how: 'kill' }, { do: 'start', node }, ...(view.elects && random.chance(500) ? [stands] : [])]],
    [20, [{ do: 'wait', ms: random.pick([50, 400, 1500]) }]],
    [20, []],
  ]);
  const asksAgain = random.chance(500)
    ? unanswered(view, node)
    : [
        ...(moments.isEmpty || random.chance(500) ? [] : [{ do: 'until', moment: moments.draw(random), node, within: 1500 } as const]),
        { ...all, but: [{ from: node, to: ALL, frames: 0, beyond: 'lost' } as const] },
        ask(view, node, 'command'),
      ];
  return [
    ...unanswered(view, node),
    ...(random.chance(400) ? [without, ask(view, random.pick(others))] : []),
    all,
    ...goesOn,
    ...asksAgain,
    { do: 'release', from: ALL, to: node, again: random.chance(200) },
  ];
};

/**
 * One kind of message reaches a node late, possibly several times, at the instant of an event at that node. The other nodes continue,
 * possibly without receiving from that node.
 */
export const oneKindLate: Act = (view) => {
  const { random, nodes, kinds, moments } = view;
  if (kinds.isEmpty || moments.isEmpty) return [ask(view, someNode(view))];
  const node = someNode(view);
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  const kind = random.chance(500) ? kinds.any(random) : kinds.draw(random);
  const late: NarrowLink = { from: ALL, to: node, frames: random.pick([0, 0, 1]), beyond: 'held', kind };
  const times = random.between(1, 3);
  const comes = Array.from({ length: times }, (_, i): readonly Step[] => [
    {
      do: 'until',
      moment: random.chance(500) ? `take ${kinds.any(random)}` : moments.draw(random),
      node,
      within: random.pick([50, 500, 500, 5000]),
    },
    { do: 'release', from: ALL, to: node, again: i + 1 < times },
  ]);
  return [
    { ...all, but: [late] },
    ask(view, random.chance(700) ? node : random.pick(nodes)),
    ...(random.chance(400) ? [{ ...all, but: [late, { from: node, to: ALL, frames: 0, beyond: 'lost' } as const] }] : []),
    ...(view.elects && random.chance(400)
      ? [{ do: 'campaign', node: leaderCandidate(view, nodes), silence: 500, isolated: false } as const]
      : []),
    ...comes.flat(),
  ];
};

/**
 * The messages that a node sends for a command are delivered once, and again after a later command. Other nodes may lead its commands by
 * then, because it has lost its disk or was removed.
 */
export const duplicateDelivery: Act = (view) => {
  const { random, nodes, members: now, newcomers, kinds } = view;
  const node = one(view, nodes);
  const others = now.filter((other) => other !== node);
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  const leaves: readonly Step[] =
    newcomers === undefined
      ? [{ do: 'lose disk', node }]
      : others.length > 1 && now.includes(node)
        ? [{ do: 'members', add: [], remove: [node], replace: [], roles: {}, node: random.pick(others), deadline: 600_000, waits: 5000 }]
        : [];
  const kind = kinds.isEmpty || random.chance(500) ? {} : { kind: kinds.any(random) };
  return [
    ...(random.chance(500) ? [...leaves, { do: 'wait', ms: 1500 } as const, command(node), { do: 'wait', ms: 400 } as const] : []),
    { ...all, but: [{ from: node, to: ALL, frames: 0, beyond: 'held', ...kind }] },
    command(node),
    { do: 'release', from: node, to: ALL, again: true },
    all,
    command(node),
    { do: 'release', from: node, to: ALL, again: false },
    { do: 'wait', ms: 50 },
    ask(view, random.pick(nodes), 'other'),
  ];
};
