/** Rolls that switch the protocol or the quorums of running groups, and the checks of their outcome. */

import { isHealthy, PROGRESS_TIMEOUT_MS, restartChecked } from './availability-checks.js';
import type { Machine } from './deployed-cluster.js';
import type { GroupSpec, ProtocolEdit, StepArguments } from './history.js';
import { withRole } from './membership-model.js';
import { type OperatorWeek, Violation } from './operator-week.js';
import { HOME_SITE, isFastRule, knowsRule, type ProtocolLine, quorumRuleFor } from './program.js';
import { READY_TIMEOUT_MS } from './rollouts.js';
import { synodWhy } from './synod-why.js';

/** Time after which a leader knows which members respond. */
const DETECTION_MS = 6000;

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

const lineOf = (week: OperatorWeek, spec: GroupSpec, { quorums, classic }: ProtocolEdit): ProtocolLine => {
  if (quorums === undefined) return {};
  if (quorums === 'home site') return { rule: HOME_SITE };
  const voters = withRole(week.model.newest(spec), 'acceptor').map(({ node }) => node);
  return { rule: quorumRuleFor(quorums, { name: spec.name, ...(!classic && { protocol: 'fast' }) }, voters) };
};

/** Edits the operator's program. Without `edit`, it reverts the groups to their first program. */
export const editProgram = (week: OperatorWeek, specs: readonly GroupSpec[], edit?: (spec: GroupSpec) => ProtocolEdit): void => {
  for (const spec of specs) week.cluster.lines.set(spec.name, edit && lineOf(week, spec, edit(spec)));
};

/** Returns the edit for the first of two rolls back, which asks for the default quorums of the group's first protocol. */
export const firstRollBack = ({ protocol }: GroupSpec): ProtocolEdit => ({ quorums: 'majority', classic: protocol !== 'fast' });

export const hasCurrentLines = ({ cluster }: OperatorWeek, { lines }: Machine, specs: readonly GroupSpec[]): boolean =>
  specs.every(({ name }) => isSame(lines.get(name), cluster.lines.get(name)));

/** Gives a machine the operator's current lines for some groups, from its next start on. */
export const installLines = (
  { cluster }: OperatorWeek,
  machine: Machine,
  specs: readonly GroupSpec[],
  slip?: ProtocolEdit['slip'],
): void => {
  for (const { name } of specs) {
    const line = cluster.lines.get(name);
    machine.lines.set(name, line && slip ? { ...line, slip } : line);
  }
};

/** Returns the groups of which a member has the operator's current line, but whose log does not have the quorums of that line yet. */
export const unfinishedSwitches = (week: OperatorWeek): readonly GroupSpec[] => {
  const { cluster, model } = week;
  return cluster.groups.filter((spec) => {
    const newest = model.newest(spec);
    if (!cluster.lines.has(spec.name) || !newest.members.some(({ node }) => hasCurrentLines(week, cluster.machine(node), [spec])))
      return false;
    if (model.configurations(spec).length > 1) return true;
    const [line, active] = [cluster.lines.get(spec.name), model.ruleOf(spec, newest)];
    if (line === undefined) return !knowsRule(spec, line, active);
    if (line.rule === undefined) return !isFastRule(active);
    return line.rule === HOME_SITE ? active.name !== 'fastSets' : !isSame([line.rule.name, line.rule.given], [active.name, active.given]);
  });
};

interface RollOptions {
  readonly slip?: ProtocolEdit['slip'];
  /** Each member must become ready again. */
  readonly mustComplete?: boolean;
}

/** Restarts machines one by one with the current lines, under load. Returns false at the first member that does not become ready. */
export const rollOut = (
  week: OperatorWeek,
  specs: readonly GroupSpec[],
  machines: readonly Machine[],
  { slip, mustComplete }: RollOptions = {},
): boolean => {
  for (const machine of machines) {
    const { id, isClient } = machine;
    const install = (): void => installLines(week, machine, specs, slip);
    week.writeEverywhere();
    if (isClient) {
      week.crash(id);
      install();
      week.start(id);
      continue;
    }
    restartChecked(week, id, install);
    if (week.model.entriesOf(id).length === 0) continue;
    if (week.runUntil(() => week.whyNotReady(id) === undefined, mustComplete ? PROGRESS_TIMEOUT_MS : READY_TIMEOUT_MS)) continue;
    if (mustComplete) throw new Violation('switch', `a roll of a healthy cluster has stopped at ${id}: ${week.whyNotReady(id)}`);
    return false;
  }
  return true;
};

/** Restarts machines together with the current lines. */
export const restartAtOnce = (
  week: OperatorWeek,
  specs: readonly GroupSpec[],
  machines: readonly Machine[],
  slip?: ProtocolEdit['slip'],
): void => {
  for (const { id } of machines) week.crash(id);
  for (const machine of machines) installLines(week, machine, specs, slip);
  for (const { id } of machines) week.start(id);
};

/** Edits the program, and restarts machines with it. The roll of a healthy cluster must complete, unless `synod why` has warned of it. */
export const roll = (week: OperatorWeek, { group, to, nodes, atOnce, followsAdvice }: Readonly<StepArguments['roll']>): void => {
  const { cluster } = week;
  const specs = cluster.groups.filter(({ name, protocol }) => protocol !== 'variant' && (group ?? name) === name);
  const machines = nodes.flatMap((node) => cluster.machines.get(node) ?? []).filter(({ isRetired }) => !isRetired);
  week.founding = undefined;
  if (followsAdvice) week.run(DETECTION_MS);
  const isCalm = (): boolean => isHealthy(week) && unfinishedSwitches(week).length === 0;
  const isChecked = (to !== undefined || followsAdvice === true) && to?.slip === undefined && isCalm();
  if (to === undefined && followsAdvice) {
    const warned = synodWhy(cluster).flatMap(({ code, groups = [] }) => (code === 'ROLLBACK_TWO_ROLLS' ? groups : []));
    const needTwoRolls = specs.filter(({ name }) => warned.includes(name));
    if (needTwoRolls.length > 0) {
      editProgram(week, needTwoRolls, firstRollBack);
      if (!rollOut(week, needTwoRolls, cluster.servers, { mustComplete: isChecked }) || !week.runUntil(isCalm, PROGRESS_TIMEOUT_MS)) return;
    }
  }
  editProgram(week, specs, to && (() => to));
  if (atOnce) restartAtOnce(week, specs, machines, to?.slip);
  else rollOut(week, specs, machines, { slip: to?.slip, mustComplete: isChecked });
};
