/** Checks 2 and 4: a quorum that works must serve, and so must the ready nodes that remain when one restarts. */

import { hasSlip } from './deployed-cluster.js';
import type { GroupSpec } from './history.js';
import { AVAILABILITY_LIMITS } from './limits.js';
import type { MemberFilter } from './membership-model.js';
import { type OperatorWeek, type Rule, Violation } from './operator-week.js';
import { hasRole, knowsRule } from './program.js';

/** Max time until a write must succeed. It exceeds the half minute in which nodes detect a silent peer. */
export const PROGRESS_TIMEOUT_MS = 45_000;
/** Time for which the operator tries a write that need not succeed. */
const ATTEMPT_MS = 1500;

export interface Route {
  readonly caller: string;
  readonly spec: GroupSpec;
}

/** Returns the pairs of a group, and a running client or member that takes calls. */
export const routesOf = ({ cluster, model }: OperatorWeek): readonly Route[] =>
  [...cluster.machines.values()].flatMap(({ id, isUp, isClient, lists }) => {
    const entries = model.entriesOf(id);
    const takesCalls = entries.length > 0 && entries.every(({ member }) => hasRole(member, 'proposer'));
    return isUp && (isClient || takesCalls) ? cluster.groups.flatMap((spec) => (lists.has(spec.name) ? { caller: id, spec } : [])) : [];
  });

/** Writes on each route until it succeeds or the time is up. Returns the other routes, each with its last error. */
export const failingRoutes = (week: OperatorWeek, routes: readonly Route[], timeoutMs: number): ReadonlyMap<Route, string> => {
  const failing = new Map(routes.map((route) => [route, 'no answer']));
  const inFlight = new Set<Route>();
  const retry = (route: Route): void => {
    inFlight.add(route);
    week.write(route.caller, route.spec.name, (error) => {
      inFlight.delete(route);
      if (error === undefined) failing.delete(route);
      else if (failing.has(route)) failing.set(route, error.message);
    });
  };
  week.runUntil(() => {
    for (const route of failing.keys()) if (!inFlight.has(route)) retry(route);
    return failing.size === 0;
  }, timeoutMs);
  return new Map(failing);
};

/** Selects the members that run with their data, with room, and with a program that knows the group's quorum rule. */
const workingMembers =
  ({ cluster, model }: OperatorWeek, { caller, spec }: Route): MemberFilter =>
  (member, { quorums }) => {
    const { id, isUp, shortOf, hasPreviousProgram, lines, lists } = cluster.machine(member.node);
    const lacksVariantRule = hasPreviousProgram && spec.protocol === 'variant' && (quorums?.name ?? 'majority') !== 'majority';
    const knowsProtocol = model.configurations(spec).every((each) => knowsRule(spec, lines.get(spec.name), model.ruleOf(spec, each)));
    const runsGroup = isUp && lists.has(spec.name) && !lacksVariantRule && knowsProtocol;
    return (
      runsGroup && shortOf === undefined && cluster.areConnected(caller, id) && model.isDataOf(spec.name, member, cluster.storages.get(id))
    );
  };

const mustServe = ({ cluster, model }: OperatorWeek, route: Route, works: MemberFilter): boolean =>
  !hasSlip(cluster.machine(route.caller)) &&
  model.isQuorum(route.spec, works) &&
  !AVAILABILITY_LIMITS.some((limit) => limit.applies({ cluster, model, works, ...route }));

/** Throws if a route that `isRequired` does not serve in time. That may change meanwhile, as when a node joins by itself. */
export const requireWrites = (week: OperatorWeek, rule: Rule, situation: string, isRequired: (route: Route) => boolean): void => {
  for (const [route, error] of failingRoutes(week, routesOf(week).filter(isRequired), PROGRESS_TIMEOUT_MS))
    if (week.cluster.machine(route.caller).isUp && isRequired(route))
      throw new Violation(rule, `${situation}, but ${route.caller} cannot write to ${route.spec.name}: ${error}`);
};

/** Check 2. Returns the groups that serve no caller. */
export const checkProgress = (week: OperatorWeek): readonly GroupSpec[] => {
  const { cluster } = week;
  const hasItsData = (caller: string): boolean => {
    const { model } = week;
    return model.entriesOf(caller).every(({ spec, member }) => model.isDataOf(spec.name, member, cluster.storages.get(caller)));
  };
  const isRequired = (route: Route): boolean => hasItsData(route.caller) && mustServe(week, route, workingMembers(week, route));
  const routes = routesOf(week);
  const failing = failingRoutes(week, routes, ATTEMPT_MS);
  if ([...failing.keys()].some(isRequired)) requireWrites(week, 'progress', 'a quorum runs with its data and with room', isRequired);
  return cluster.groups.filter((spec) => !routes.some((route) => route.spec === spec && (!failing.has(route) || isRequired(route))));
};

/** Returns the reason of each member that is not ready. */
export const unreadyMembers = (week: OperatorWeek): readonly string[] => {
  const { cluster, model } = week;
  const members = cluster.groups.flatMap((spec) => model.configurations(spec).flatMap((configuration) => configuration.members));
  return [...new Set(members.map(({ node }) => node))].flatMap((node) => week.whyNotReady(node)?.replace(/^/, `${node}: `) ?? []);
};

/** Returns true if all members are connected and ready, and none is full. */
export const isHealthy = (week: OperatorWeek): boolean => {
  const { cutOff, servers } = week.cluster;
  return cutOff.length === 0 && servers.every(({ shortOf }) => shortOf === undefined) && unreadyMembers(week).length === 0;
};

/** Returns true if each group must serve `caller`, and all members outside `except` are ready, with their data and with room. */
export const isIntact = (week: OperatorWeek, caller: string, except: readonly string[] = []): boolean => {
  const { cluster, model } = week;
  const isIntactGroup = (spec: GroupSpec): boolean => {
    const works = workingMembers(week, { caller, spec });
    const configurations = model.configurations(spec);
    // An unfinished change may wait for any member.
    const isExempt = (node: string): boolean => configurations.length === 1 && except.includes(node);
    return (
      cluster.machine(caller).lists.has(spec.name) &&
      mustServe(week, { caller, spec }, works) &&
      configurations.every((each) =>
        each.members.every((member) => isExempt(member.node) || (works(member, each) && week.whyNotReady(member.node) === undefined)),
      )
    );
  };
  return cluster.cutOff.length === 0 && cluster.groups.every(isIntactGroup);
};

/** Check 4. Stops a node and starts it again. If the cluster was healthy, each group that can do without that node must serve meanwhile. */
export const restartChecked = (week: OperatorWeek, node: string, beforeStart?: () => void): void => {
  const wasHealthy = isHealthy(week);
  week.stop(node);
  const isRequired = (route: Route): boolean =>
    week.model.isFormed(route.spec.name) && mustServe(week, route, (member) => member.node !== node);
  if (wasHealthy) requireWrites(week, 'restart', `all nodes were ready, and only ${node} has stopped`, isRequired);
  beforeStart?.();
  week.start(node);
};
