import { ALL, type NarrowLink, type Step } from '../step.js';
import { type Act, leaderCandidate, one, some, someNode } from './cluster-view.js';
import { BETWEEN_ERAS } from './eras.js';
import { linked } from './links.js';
import { ask, command, members, requestsFor, unawaitedChange } from './member-changes.js';

/**
 * A partitioned node, possibly the leader, receives commands, and reconnects around the time at which they expire. The other nodes do
 * little meanwhile, since later entries would hide a late effect.
 */
export const expiringCommands: Act = (view) => {
  const { random, nodes } = view;
  const node = someNode(view);
  const few = Math.max(0, Math.floor((nodes.length - 1) / 2) - 1);
  const alone = [node, ...random.shuffle(nodes.filter((other) => other !== node)).slice(0, random.between(0, few))];
  const others = nodes.filter((other) => !alone.includes(other));
  const deadline = random.pick([300, 300, 2000, 2000, 30_000, 60_000]);
  const asked: Step = { do: 'call', node, what: 'command', times: random.pick([1, 1, view.few ? 2 : 12]), apart: 0, deadline };
  const wished = view.newcomers !== undefined && random.chance(300) ? members(view, node, 300) : [asked];
  const group = [node, ...some(view, others, Math.floor(nodes.length / 2))];
  return [
    { do: 'connect', among: [alone.toSorted(), others], but: [] },
    ...wished,
    { do: 'wait', ms: deadline + random.pick([1, 500, 6000, 6000]) },
    ...(random.chance(700) && others.length > 0 ? [ask(view, random.pick(others), random.pick(['command', 'other']))] : []),
    { do: 'connect', among: [random.chance(500) ? [...nodes] : group.toSorted()], but: [] },
    ...(random.chance(500) ? [{ do: 'campaign', node: leaderCandidate(view, group), silence: 500, isolated: false } as const] : []),
  ];
};

/** The kinds of message that report votes to a leader. */
const TELL_OF_VOTES = ['accepted', 'fastAccepted'];

/**
 * Votes are delayed until the leader has more proposals pending than its window holds, possibly during a membership change. Then the load
 * stops.
 */
export const full: Act = (view) => {
  const { random, nodes, newcomers } = view;
  const node = someNode(view);
  const change = newcomers === undefined ? [ask(view, node)] : members(view, node, 600_000);
  const late = TELL_OF_VOTES.map((kind): NarrowLink => ({ from: ALL, to: ALL, frames: 0, beyond: 'held', kind }));
  const isBefore = newcomers !== undefined && random.chance(700);
  const besides = nodes.filter((other) => other !== node);
  return [
    { do: 'call', node, besides, what: 'command', times: 1, apart: 0, deadline: 2000 },
    ...(isBefore ? [...unawaitedChange(change), { do: 'until', moment: random.pick(BETWEEN_ERAS), within: 5000 } as const] : []),
    { do: 'connect', among: [[...nodes]], but: late },
    { do: 'call', node, besides, what: 'command', times: 12, apart: 1, deadline: 30_000 },
    ...(isBefore ? [] : change),
    { do: 'wait', ms: random.pick([50, 150, 150, 400]) },
    { do: 'connect', among: [[...nodes]], but: [] },
    { do: 'release', from: ALL, to: ALL, again: false },
  ];
};

/**
 * A few acceptors receive a command, and their votes are lost. The proposing node stays away until the command has expired. Then a leader
 * is elected that finds these votes.
 */
export const lostVotes: Act = (view) => {
  const { random, nodes } = view;
  const [node, few, ...others] = random.shuffle(nodes) as [string, string, ...string[]];
  const deadline = random.pick([300, 2000]);
  const later = random.shuffle(others).slice(random.between(0, Math.floor((nodes.length - 1) / 2) - 1));
  const next = [few, ...later].toSorted();
  return [
    command(node, 2000),
    { do: 'wait', ms: 400 },
    { do: 'connect', among: [[node, few].toSorted()], but: [{ from: few, to: node, frames: 0, beyond: 'lost' }] },
    command(node, deadline),
    { do: 'connect', among: [[few, ...others].toSorted()], but: [] },
    { do: 'wait', ms: deadline + 7000 },
    { do: 'connect', among: [others.toSorted()], but: [] },
    ask(view, random.pick(others), random.chance(700) ? 'other' : 'command'),
    { do: 'connect', among: [next], but: [] },
    { do: 'campaign', node: random.pick(next), silence: 500, isolated: false },
  ];
};

/** The messages of a node arrive just when its callers time out and possibly retry. The leader's clock may be slow by then. */
export const arrivalAtDeadline: Act = (view) => {
  const { random, nodes, leaders } = view;
  const node = one(view, nodes);
  const deadline = random.pick([300, 2000]);
  const [leader] = random.shuffle(leaders.filter((other) => other !== node));
  const isLate = leader !== undefined && random.chance(400);
  return [
    // This opens a session, if the protocol needs one.
    command(node, 2000),
    { do: 'connect', among: [[...nodes]], but: [{ from: node, to: ALL, frames: 0, beyond: 'held' }] },
    random.chance(500) ? command(node, deadline) : { do: 'call', node, what: 'command', times: 1, apart: 0, deadline, again: 1 },
    ...(isLate ? [{ do: 'wait', ms: deadline - 100 } as const, { do: 'slow', node: leader, ms: 2000 } as const] : []),
    { do: 'wait', ms: isLate ? random.between(95, 105) : deadline - random.between(0, 20) },
    { do: 'connect', among: [[...nodes]], but: [] },
    { do: 'release', from: node, to: ALL, again: false },
  ];
};

/** The maximum time in ms until a command with an unknown outcome expires, unless a read settles it earlier. */
const EXPIRY_MS = [1, 1, 9000] as const;

/**
 * The messages of a node arrive after its callers have got an unknown outcome, and reads have settled that outcome. The node may be outside
 * the cluster.
 */
export const arrivalAfterTimeout: Act = (view) => {
  const { random, nodes, members: now } = view;
  const outside = nodes.filter((node) => !now.includes(node));
  const node = outside.length > 0 && random.chance(700) ? random.pick(outside) : someNode(view);
  const others = nodes.filter((other) => other !== node);
  const deadline = random.pick([300, 300, 2000]);
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  const looks = ask(view, random.pick(others.length > 0 ? others : [node]), 'other');
  const [leader] = random.shuffle(view.leaders.filter((other) => other !== node));
  const isOrphaned = leader !== undefined && random.chance(400);
  return [
    all,
    // The reply includes a reading of the replying node's clock.
    command(node, 2000),
    { do: 'wait', ms: random.pick([50, 50, 1500]) },
    { ...all, but: [{ from: node, to: ALL, frames: random.pick([0, 0, 0, 1]), beyond: 'held' }] },
    command(node, deadline),
    // There is no leader when the command arrives.
    ...(isOrphaned ? [{ do: 'crash', node: leader, how: 'kill' } as const] : []),
    { do: 'wait', ms: deadline + (isOrphaned ? 9000 : random.pick(EXPIRY_MS)) },
    looks,
    { do: 'wait', ms: 12 },
    ...(view.elects && !isOrphaned && random.chance(400)
      ? [{ do: 'campaign', node: leaderCandidate(view, others), silence: 500, isolated: false } as const]
      : []),
    ...(random.chance(500) ? [all] : []),
    { do: 'release', from: node, to: ALL, again: false },
    { do: 'wait', ms: random.pick([50, 1500]) },
    looks,
  ];
};

/** A node receives a read just when it learns the outcome of its command. If it has lost its disk, other nodes lead that command. */
export const readDuringReply: Act = (view) => {
  const { random, nodes, moments } = view;
  const node = one(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const moment = moments.isEmpty ? 'execute' : random.pick(['execute', 'apply', moments.draw(random)]);
  return [
    ...(random.chance(300) ? [{ do: 'lose disk', node } as const, { do: 'wait', ms: 5000 } as const] : []),
    command(node),
    { do: 'until', moment, node: random.pick(others), within: 500 },
    { do: 'receive', node, messages: random.pick([1, 1, 2, 3]), within: 50 },
    { do: 'call', node, what: 'other', times: 12, apart: 0, deadline: 2000 },
  ];
};

/** A node, usually the leader, receives commands while its messages reach few nodes or none. */
export const isolated: Act = (view) => {
  const { random, nodes } = view;
  const node = someNode(view);
  const few = some(
    view,
    nodes.filter((other) => other !== node),
    0,
  ).slice(0, Math.floor((nodes.length - 1) / 2));
  return [linked(view, [node, ...few], random.pick([0, 0, 1, 2])), ...requestsFor(view, node)];
};

/**
 * A reply is lost, and the caller retries while the node refuses requests because its queue is full or it is stopping. The command may have
 * taken effect nevertheless.
 */
export const refusedRetry: Act = (view) => {
  const { random, nodes } = view;
  const node = someNode(view);
  const others = nodes.filter((other) => other !== node);
  const all: Step = { do: 'connect', among: [[...nodes]], but: [] };
  const pause = random.pick([50, 400]);
  const takesNothing: Step = random.chance(700) ? { do: 'full', node, ms: 2 * pause } : { do: 'stop', node };
  return [
    ...(random.chance(700) ? [command(node, 2000), { do: 'wait', ms: 50 } as const] : []),
    { ...all, but: [{ from: ALL, to: node, frames: random.pick([0, 0, 0, 1]), beyond: random.pick(['lost', 'held']) }] },
    { do: 'call', node, what: 'command', times: random.pick([1, 1, 2]), apart: 0, deadline: 300, again: random.pick([1, 2]), pause },
    { do: 'wait', ms: 301 },
    takesNothing,
    ...(random.chance(700) ? [all] : []),
    { do: 'wait', ms: 3 * pause },
    all,
    ask(view, random.pick(others.length > 0 ? others : [node]), 'other'),
  ];
};
