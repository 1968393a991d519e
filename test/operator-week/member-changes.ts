import type { SynodError } from '@synod/core';
import { concatMap, defer, finalize, type Observable, takeUntil, throwError, timer } from 'rxjs';
import { GroupRefusedError } from '../../packages/core/dist/cluster/catalog/change-status.js';
import { follow } from '../support/follow.js';
import { failingRoutes, isIntact, PROGRESS_TIMEOUT_MS, requireWrites, routesOf } from './availability-checks.js';
import { type Change, type ExpectedChange, expectedChanges, missingEffect } from './expected-change.js';
import { type OperatorWeek, Violation } from './operator-week.js';
import { quorumsOf } from './program.js';
import { CHANGE_REFUSALS } from './refusals.js';
import { hasCurrentLines } from './switches.js';

/** Time for which the operator waits for a change that need not complete, before interrupting the command. */
const CHANGE_TIMEOUT_MS = 10_000;
/** Time after which a leader no longer counts a crashed node as responding. */
export const DETECTION_MS = 6000;
const INTERRUPTED = 'interrupted';

/** Returns true if all machines are connected, and have room and the current program. */
const isUndisturbed = (week: OperatorWeek): boolean => {
  const { cutOff, machines, servers, groups } = week.cluster;
  return (
    cutOff.length === 0 &&
    [...machines.values()].every(({ shortOf, hasPreviousProgram }) => shortOf === undefined && !hasPreviousProgram) &&
    servers.every((machine) => hasCurrentLines(week, machine, groups))
  );
};

/** Returns true if the new nodes run, and the cluster is healthy apart from the nodes that the change removes or replaces. */
const mustComplete = (week: OperatorWeek, { add = [], remove = [], replace = [] }: Change, via: string): boolean => {
  const { cluster } = week;
  const canJoin = (node: string): boolean => {
    const machine = cluster.machines.get(node);
    return (
      machine?.isUp === true && !machine.forgetsJoin && machine.lists.size === cluster.groups.length && !cluster.volume(node).isOutdated
    );
  };
  return isUndisturbed(week) && [...add, ...replace].every(canJoin) && isIntact(week, via, [...remove, ...replace]);
};

const requireDocumentedRefusal = ({ cluster }: OperatorWeek, error: unknown, expected: readonly ExpectedChange[]): void => {
  const refusing = expected.filter(({ spec }) => !(error instanceof GroupRefusedError) || error.group === spec.name);
  const refusals = CHANGE_REFUSALS.filter(({ code }) => code === (error as SynodError).code);
  if (!refusals.some(({ applies }) => refusing.some((each) => applies({ cluster, ...each }))))
    throw new Violation('completion', `a healthy cluster has refused a valid change: ${error}`);
};

const requireEffect = (week: OperatorWeek, change: Change, expected: readonly ExpectedChange[]): void => {
  const missing = (): readonly string[] => expected.flatMap((each) => missingEffect(week, change, each) ?? []);
  // The model reads the nodes' directories, which follow the log with a delay.
  if (!week.runUntil(() => missing().length === 0, DETECTION_MS))
    throw new Violation('completion', `a change was reported as done without its effect: ${missing().join('; ')}`);
};

/**
 * Requests a change through a node that it does not affect, if there is one. In a healthy cluster, it must take effect, or be refused for a
 * documented reason. Returns true if the change has completed.
 */
export const requestChange = (week: OperatorWeek, change: Change): boolean => {
  const { cluster } = week;
  const { group, add = [], remove = [], replace = [], roles = {}, inBackground } = change;
  const callers = routesOf(week).flatMap(({ caller, spec }) => (spec.name === group ? caller : []));
  const running = (group === undefined ? cluster.servers.map(({ id }) => id) : callers).filter((id) => week.isRunning(id));
  const via = running.find((id) => ![...add, ...remove, ...replace].includes(id)) ?? running[0];
  if (via === undefined) return false;
  const expected = expectedChanges(week, change);
  const { isForced: force, setsRule, rule } = expected[0]!;
  const changes = { add, remove, replace, roles, force, ...(setsRule && { quorums: quorumsOf(rule) }) };
  const isChecked = !inBackground && mustComplete(week, change, via);
  const timeoutMs = isChecked ? PROGRESS_TIMEOUT_MS : CHANGE_TIMEOUT_MS;
  week.note(`change ${JSON.stringify(change)} through ${via}`);
  for (const node of remove) week.founding?.removed.add(node);
  if (add.length > 0 || change.roles || group) week.founding = undefined;
  const request$ = (): Observable<unknown> =>
    group === undefined ? cluster.node(via).members.change$(changes) : cluster.client(via, group).changeMembers$(changes);
  const interruption$ = timer(timeoutMs, cluster.scheduler).pipe(concatMap(() => throwError(() => INTERRUPTED)));
  const mayBeBusy = week.pendingChanges++ > 0;
  const result = follow(
    defer(request$).pipe(
      takeUntil(interruption$),
      finalize(() => week.pendingChanges--),
    ),
  );
  if (inBackground) return false;
  week.runUntil(() => result.completed || result.error !== undefined, timeoutMs);
  week.note(result.completed ? 'done' : `${result.error}, after ${JSON.stringify(result.value)}`);
  if (mayBeBusy && (result.error as SynodError | undefined)?.code === 'BUSY') {
    // The manual advises waiting for the other change, and repeating the command.
    week.runUntil(() => week.pendingChanges === 0, CHANGE_TIMEOUT_MS);
    return requestChange(week, change);
  }
  week.counts.changes++;
  if (!isChecked) return result.completed;
  week.counts.checkedChanges++;
  if (result.completed) requireEffect(week, change, expected);
  else if ((result.error ?? INTERRUPTED) !== INTERRUPTED) requireDocumentedRefusal(week, result.error, expected);
  else throw new Violation('completion', `a change of a healthy cluster does not complete: ${JSON.stringify(result.value)}`);
  return result.completed;
};

/** Requests a change, and checks that it stops no group that served before, even if a limit of the manual applies afterwards. */
export const changeChecked = (week: OperatorWeek, change: Change): void => {
  const { cluster } = week;
  const { remove = [], group, inBackground, keepsRunning } = change;
  const isCalm = (): boolean => week.now - week.disturbedAt >= DETECTION_MS && isUndisturbed(week);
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
};
