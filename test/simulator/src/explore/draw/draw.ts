import { membersOf } from '../current-members.js';
import { LEADS } from '../event-waiter.js';
import type { Step } from '../step.js';
import {
  arrivalAfterTimeout,
  arrivalAtDeadline,
  expiringCommands,
  full,
  isolated,
  lostVotes,
  readDuringReply,
  refusedRetry,
} from './calls.js';
import { type Act, leaderCandidate, leadersIn, one, someNode, type View, weighted } from './cluster-view.js';
import { afterCheckpoints, copyStaleDisks, loseDisk, powerCutAfterEvent, replacedNodeReturns } from './disks.js';
import { electAndSubmit, leaderRestarts, lostProposals, restartedNodeLeads } from './elections.js';
import { betweenEras, competingChanges, lateBetweenEras } from './eras.js';
import { duplicateDelivery, lateLeaderMessages, lateReplies, lateSuccessorMessages, oneKindLate, repeatedRequest } from './late.js';
import { links, release } from './links.js';
import { ask, members, pass, requestsFor } from './member-changes.js';
import { outage, rollingUpgrade, serveWithout } from './operators.js';
import { correctClocks, lateLeaseGrants, oldRequest, oneWrongClock, timeFallsBack, twoMajorities, wrongClocks } from './time.js';

/** A fault occurs at the instant of a rare event at a node. */
const interrupted: Act = (view) => {
  const { random, nodes, moments } = view;
  const then = weighted<Act>(random, [
    [30, links],
    [15, isolated],
    [15, () => [{ do: 'crash', node: someNode(view), how: random.pick(['kill', 'power cut']) }]],
    [10, () => [{ do: 'pause', node: someNode(view), ms: random.pick([500, 3000]) }]],
    [10, () => [{ do: 'campaign', node: leaderCandidate(view, nodes), silence: 0, isolated: random.chance(250) }]],
    [10, () => requestsFor(view, someNode(view))],
    [view.newcomers ? 5 : 1, () => [{ do: 'restore', nodes: [...nodes] }]],
  ]);
  return [{ do: 'until', moment: moments.draw(random), within: random.pick([50, 500, 500, 500, 5000]) }, ...then(view)];
};

/** The timers of a node are late, so that it continues work that the other nodes abandoned long ago. */
const slow: Act = (view) => [{ do: 'slow', node: someNode(view), ms: view.random.pick([500, 2000]) }];

/**
 * The share of walks, per mille, that start with unequal link delays. Replies then arrive one by one, which exposes a quorum that is too
 * small.
 */
const AT_DISTANCES = 500;
/** The difference between consecutive link delays, in ms. A step still lasts longer than a round trip. */
const DELAY_STEP_MS = 0.4;

/** Draws the initial steps of a walk that starts from scratch. */
export const firstSteps = ({ random, nodes, focus }: Pick<View, 'random' | 'nodes' | 'focus'>): readonly Step[] =>
  random.chance(AT_DISTANCES) ? [{ do: 'delay', nodes: random.shuffle(nodes.filter((node) => node !== focus)), ms: DELAY_STEP_MS }] : [];

/** Draws the next steps. */
export const drawSteps = (from: View): readonly Step[] => {
  const { random, world, nodes } = from;
  const elects = from.moments.isEmpty || LEADS.some((moment) => from.moments.has(moment));
  const now = membersOf(world).members.filter((node) => nodes.includes(node));
  const view = { ...from, leaders: leadersIn(world, nodes), members: now, elects };
  const down = nodes.filter((id) => !world.host(id).up);
  const act = weighted<Act>(random, [
    [30, electAndSubmit],
    [20, isolated],
    [10, links],
    [15, () => [ask(view, someNode(view))]],
    [15, () => [pass(view)]],
    [view.moments.isEmpty ? 0 : 25, interrupted],
    [world.network.holding.length > 0 ? 45 : 0, release],
    [8, () => [{ do: 'crash', node: someNode(view), how: random.pick(['kill', 'power cut']) }]],
    [down.length * 10, () => [{ do: 'start', node: random.pick(down) }]],
    [3, () => [{ do: 'pause', node: someNode(view), ms: random.pick([50, 500, 500, 3000]) }]],
    [6, slow],
    [nodes.length > 1 ? 30 : 0, lateReplies],
    [nodes.length > 1 ? 20 : 0, repeatedRequest],
    [nodes.length > 1 ? 25 : 0, oneKindLate],
    [nodes.length > 2 ? 15 : 0, lateLeaderMessages],
    [nodes.length > 3 ? 15 : 0, lateSuccessorMessages],
    [nodes.length > 1 ? 12 : 0, duplicateDelivery],
    [20, expiringCommands],
    [view.few || nodes.length < 2 ? 0 : 10, full],
    [nodes.length > 4 ? 12 : 0, lostVotes],
    [10, arrivalAtDeadline],
    [10, refusedRetry],
    [nodes.length > 1 ? 6 : 0, readDuringReply],
    [nodes.length > 1 ? 14 : 0, arrivalAfterTimeout],
    [nodes.length > 2 && view.leaders.length > 0 ? 8 : 0, restartedNodeLeads],
    [nodes.length > 1 ? 8 : 0, leaderRestarts],
    [nodes.length > 2 && elects ? 12 : 0, lostProposals],
    [nodes.length > 1 ? 15 : 0, powerCutAfterEvent],
    [view.newcomers ? 10 : 1, copyStaleDisks],
    [view.newcomers ? 6 : 0, replacedNodeReturns],
    [view.few || nodes.length < 3 ? 0 : 4, afterCheckpoints],
    [view.newcomers ? 8 : 0, competingChanges],
    [view.newcomers ? 20 : 0, betweenEras],
    [view.newcomers ? 30 : 0, lateBetweenEras],
    [nodes.length > 2 ? 10 : 0, serveWithout],
    [3, outage],
    [6, rollingUpgrade],
    [4, correctClocks],
    [4, wrongClocks],
    [nodes.length > 2 ? 6 : 0, oneWrongClock],
    [nodes.length > 1 ? 5 : 0, timeFallsBack],
    [nodes.length > 4 && view.leaders.length > 0 ? 15 : 0, twoMajorities],
    // If it is the only possible leader, no other node can correct its time.
    [now.length > 2 && elects ? 6 : 0, oldRequest],
    [nodes.length > 2 && view.leaders.length > 0 ? 10 : 0, lateLeaseGrants],
    [2, () => [{ do: 'clock', nodes: random.chance(500) ? [...nodes] : [random.pick(nodes)], ms: random.pick([0, 0, 600_000, -600_000]) }]],
    [3, () => [{ do: 'copy disk', node: one(view, nodes) }]],
    [3, () => [{ do: 'roll back disk', node: one(view, nodes), copy: random.pick([0, 0, 1]) }]],
    [view.newcomers ? 6 : 2, () => [{ do: 'restore', nodes: [...nodes] }]],
    [view.newcomers ? 12 : 0, () => members(view, someNode(view))],
    [view.newcomers ? 10 : 1, loseDisk],
    [5, () => [{ do: 'heal' }]],
  ]);
  return act(view).filter((step) => elects || step.do !== 'campaign');
};
