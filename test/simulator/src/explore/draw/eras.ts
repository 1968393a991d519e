import { ALL, type NarrowLink, type Step } from '../step.js';
import { type Act, enough, leaderCandidate, some, someNode } from './cluster-view.js';
import { unanswered } from './late.js';
import { healAll, linked } from './links.js';
import { ask, dispensableMembers, LESS, type MemberRoles, members, nodesAfter, unawaitedChange } from './member-changes.js';

/** The events of a transition from one era to the next. */
export const BETWEEN_ERAS = [
  'propose members',
  'vote members',
  'choose members',
  'take members',
  'choose barrier',
  'propose settled',
  'vote settled',
  'choose settled',
];

/** A membership change proceeds to one of these events, and then other nodes take over the leadership. */
export const betweenEras: Act = (view) => {
  const { random } = view;
  const change = unawaitedChange(members(view, someNode(view), 600_000));
  const group = random.chance(700) ? nodesAfter(enough(view), change) : enough(view);
  return [
    ...healAll(view),
    ...change,
    { do: 'until', moment: random.pick(BETWEEN_ERAS), within: 5000 },
    ...(random.chance(300) ? [{ do: 'crash', node: someNode(view), how: 'kill' } as const] : []),
    linked(view, group, random.pick([0, 1, 2])),
    ...(random.chance(700)
      ? [{ do: 'campaign', node: leaderCandidate(view, group), silence: random.pick([0, 500]), isolated: false } as const]
      : []),
    ask(view, random.pick(group)),
  ];
};

/** The events at which ballots still belong to the old era, and the ones at which they belong to the new, unsettled era. */
const IN_EITHER_ERA = ['choose members', 'choose barrier'];

/**
 * A node sends a request, usually to be elected, during a membership change. The reply arrives after the change, which the node may have
 * learned from a node other than the leader.
 */
export const lateBetweenEras: Act = (view) => {
  const { random, nodes } = view;
  const change = unawaitedChange(members(view, someNode(view), 600_000));
  const node = leaderCandidate(view, dispensableMembers(view, change));
  const others = nodesAfter(nodes, change).filter((other) => other !== node);
  const deaf: NarrowLink = { from: ALL, to: node, frames: 0, beyond: 'lost', role: 'leader' };
  const heard: Step = random.chance(500)
    ? { do: 'connect', among: [[...others, node].toSorted()], but: [deaf] }
    : linked(view, [node, ...some(view, others, 1)], 0);
  return [
    ...healAll(view),
    ...change,
    { do: 'until', moment: random.pick(random.chance(800) ? IN_EITHER_ERA : BETWEEN_ERAS), within: 5000 },
    ...unanswered(view, node, view.few ? 300 : 800),
    { do: 'slow', node, ms: 2000 },
    { do: 'connect', among: [others], but: [] },
    { do: 'until', moment: 'choose settled', within: 5000 },
    heard,
    { do: 'until', moment: random.pick(['take members', 'take members', 'take members', 'apply settled']), node, within: 1500 },
    { do: 'release', from: ALL, to: node, again: random.chance(200) },
    ask(view, random.pick(nodes)),
  ];
};

/** Two operators request different changes for the same node in quick succession. Both must eventually complete. */
export const competingChanges: Act = (view) => {
  const { random, members: now, world } = view;
  const [node] = random.shuffle(now.filter((id) => !world.members.slice(0, 2).includes(id)));
  const [one, other] = random.shuffle(now.filter((id) => id !== node));
  if (node === undefined || one === undefined || other === undefined) return [];
  const changeRoles = (asked: string, played: MemberRoles): Step => ({
    ...{ do: 'members', node: asked, add: [], remove: [], replace: [], roles: { [node]: [...played] } },
    ...{ deadline: 600_000, waits: 0 },
  });
  const [first, second] = random.shuffle(LESS) as [MemberRoles, MemberRoles];
  return [
    ...healAll(view),
    changeRoles(one, first),
    { do: 'wait', ms: random.between(1, 300) },
    changeRoles(other, second),
    { do: 'wait', ms: 1500 },
  ];
};
