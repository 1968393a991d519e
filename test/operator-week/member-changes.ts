import type { MemberChanges } from '@synod/core';
import { concatMap, defer, type Observable, takeUntil, throwError, timer } from 'rxjs';
import { follow } from '../support/follow.js';
import { failingRoutes, requireWrites, routesOf } from './availability-checks.js';
import type { GroupSpec, StepArguments } from './history.js';
import { withRole } from './membership-model.js';
import type { OperatorWeek } from './operator-week.js';
import { hasRole, quorumRuleFor, quorumsOf } from './program.js';
import { hasCurrentLines } from './switches.js';

/** Time for which the operator waits for a change, before interrupting the command. */
const CHANGE_TIMEOUT_MS = 10_000;
/** Time after which a leader no longer counts a crashed node as responding. */
const DETECTION_MS = 6000;

type Change = Readonly<StepArguments['change']>;

const changesOf = (week: OperatorWeek, { group, add = [], remove = [], replace = [], roles = {}, quorums }: Change): MemberChanges => {
  const { cluster, model } = week;
  const spec = cluster.groups.find(({ name }) => name === group);
  // As `synod members` does.
  const force = add.length > 0 && cluster.groups.every((each) => model.newest(each).members.length === 1);
  if (spec === undefined || quorums === undefined) return { add, remove, replace, roles, force };
  const voters = [...new Set([...withRole(model.newest(spec), 'acceptor').map(({ node }) => node), ...add, ...Object.keys(roles)])].filter(
    (node) => !remove.includes(node) && hasRole({ roles: roles[node] ?? ['*'] }, 'acceptor'),
  );
  const current: GroupSpec = cluster.lines.get(spec.name) ? { ...spec, protocol: 'fast' } : spec;
  return { add, remove, replace, roles, force, quorums: quorumsOf(quorumRuleFor(quorums, current, voters)) };
};

/** Requests a change through a node that it does not affect, if there is one. Returns true if the change has completed. */
export const requestChange = (week: OperatorWeek, change: Change): boolean => {
  const { cluster } = week;
  const { group, add = [], remove = [], replace = [] } = change;
  const callers = routesOf(week).flatMap(({ caller, spec }) => (spec.name === group ? caller : []));
  const running = (group === undefined ? cluster.servers.map(({ id }) => id) : callers).filter((id) => week.isRunning(id));
  const via = running.find((id) => ![...add, ...remove, ...replace].includes(id)) ?? running[0];
  if (via === undefined) return false;
  const changes = changesOf(week, change);
  week.note(`change ${JSON.stringify(change)} through ${via}`);
  for (const node of remove) week.founding?.removed.add(node);
  if (add.length > 0 || change.roles || group) week.founding = undefined;
  const request$ = (): Observable<unknown> =>
    group === undefined ? cluster.node(via).members.change$(changes) : cluster.client(via, group).changeMembers$(changes);
  const interruption$ = timer(CHANGE_TIMEOUT_MS, cluster.scheduler).pipe(concatMap(() => throwError(() => 'interrupted')));
  const result = follow(defer(request$).pipe(takeUntil(interruption$)));
  if (change.inBackground) return false;
  week.runUntil(() => result.completed || result.error !== undefined, CHANGE_TIMEOUT_MS);
  week.note(result.completed ? 'done' : `${result.error}, after ${JSON.stringify(result.value)}`);
  return result.completed;
};

/** Requests a change, and checks that it stops no group that served before, even if a limit of the manual applies afterwards. */
export const changeChecked = (week: OperatorWeek, change: Change): void => {
  const { cluster } = week;
  const { remove = [], group, inBackground, keepsRunning } = change;
  const isCalm = (): boolean =>
    week.now - week.disturbedAt >= DETECTION_MS &&
    cluster.cutOff.length === 0 &&
    [...cluster.machines.values()].every(({ shortOf, hasPreviousProgram }) => shortOf === undefined && !hasPreviousProgram) &&
    cluster.servers.every((machine) => hasCurrentLines(week, machine, cluster.groups));
  const routes = isCalm() && !inBackground ? routesOf(week) : [];
  const failing = failingRoutes(week, routes, 1000);
  const served = routes.filter((route) => !failing.has(route));
  const isDone = requestChange(week, change);
  requireWrites(
    week,
    'change',
    'the group served before a membership change',
    ({ caller, spec }) => isCalm() && served.some((route) => route.caller === caller && route.spec === spec),
  );
  if (!isDone || group !== undefined) return;
  for (const node of remove.filter((each) => cluster.machines.has(each))) {
    if (!keepsRunning) week.swapVolume(node);
    cluster.machine(node).isRetired = true;
  }
  if (typeof cluster.foundWith === 'object') cluster.foundWith = cluster.servers.map(({ id }) => id);
};
