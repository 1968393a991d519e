import type { QuorumRule } from '../../packages/core/src/replication/log/membership.js';
import type { GroupSpec, StepArguments } from './history.js';
import { withRole } from './membership-model.js';
import type { OperatorWeek } from './operator-week.js';
import { HOME_SITE, hasRole, initialRolesOf, quorumRuleFor, ROLES } from './program.js';

export type Change = Readonly<StepArguments['change']>;

/** The effect that the manual promises for a change on one group. */
export interface ExpectedChange {
  readonly spec: GroupSpec;
  readonly members: readonly { readonly node: string; readonly roles: readonly string[] }[];
  readonly voters: readonly string[];
  /** The nodes that vote before and after the change, with the same data. */
  readonly staying: ReadonlySet<string>;
  readonly rule: QuorumRule;
  readonly setsRule: boolean;
  readonly isForced: boolean;
  /** The change gives roles to a node that is in none of its groups. */
  readonly hasUnknownNode: boolean;
}

/** Returns the effect of a change on each group that it includes. */
export const expectedChanges = ({ cluster, model }: OperatorWeek, change: Change): readonly ExpectedChange[] => {
  const { group, add = [], remove = [], replace = [], roles = {}, quorums } = change;
  const specs = cluster.groups.filter(({ name }) => (group ?? name) === name);
  const isMember = (node: string): boolean => model.entriesOf(node).some(({ spec }) => specs.includes(spec));
  const added = [...add, ...replace.filter((node) => !isMember(node))];
  const hasUnknownNode = Object.keys(roles).some((node) => !isMember(node) && !added.includes(node));
  // As `synod members` does.
  const isForced = add.length > 0 && cluster.groups.every((spec) => model.newest(spec).members.length === 1);
  return specs.map((spec) => {
    const newest = model.newest(spec);
    const newcomers = added.filter((node) => !newest.members.some((member) => member.node === node));
    const members = [...newest.members, ...initialRolesOf({ ...spec, members: newcomers }, cluster.initial)]
      .filter(({ node }) => !remove.includes(node))
      .map((member) => ({ node: member.node, roles: roles[member.node] ?? member.roles }));
    const voters = members.flatMap((member) => (hasRole(member, 'acceptor') ? member.node : []));
    const intact = withRole(newest, 'acceptor').filter((member) => model.hasData(spec, member));
    const staying = new Set(intact.flatMap(({ node }) => (voters.includes(node) ? node : [])));
    const line = cluster.lines.get(spec.name);
    const setsRule = group !== undefined && quorums !== undefined;
    const current = line?.rule === HOME_SITE ? HOME_SITE : model.ruleOf(spec, newest);
    const rule = setsRule ? quorumRuleFor(quorums, line ? { ...spec, protocol: 'fast' } : spec, voters) : current;
    return { spec, members, voters, staying, rule, setsRule, isForced, hasUnknownNode };
  });
};

/** Describes the first difference between the disks and a completed change. It ignores other nodes, which may join by themselves. */
export const missingEffect = ({ model }: OperatorWeek, change: Change, expected: ExpectedChange): string | undefined => {
  const { add = [], remove = [], replace = [], roles = {} } = change;
  const { spec, members, rule, setsRule } = expected;
  const newest = model.newest(spec);
  for (const node of [...add, ...remove, ...replace, ...Object.keys(roles)]) {
    const [actual, wanted] = [newest.members, members].map((list) =>
      ROLES.filter((role) => list.some((member) => member.node === node && hasRole(member, role))).join(),
    );
    if (actual !== wanted) return `${node} has the roles [${actual}] in ${spec.name}, instead of [${wanted}]`;
  }
  const unreplaced = newest.members.find((member) => replace.includes(member.node) && !model.hasData(spec, member));
  if (unreplaced !== undefined) return `${spec.name} lists another volume of ${unreplaced.node}`;
  const [actual, wanted] = [model.ruleOf(spec, newest), rule].map(({ name, given }) => JSON.stringify([name, given]));
  return setsRule && actual !== wanted ? `${spec.name} has the quorums ${actual}, instead of ${wanted}` : undefined;
};
