import type { ObservedRoles } from '../../status/log-gauges.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import { pendingStartOf } from '../directory/started-groups.js';
import type { FormationReport, UnformedGroup } from '../messages/catalog.js';
import type { GroupMembers } from '../messages/directory.js';

export interface FormationSource {
  gaugesOf(group: ResolvedGroup): ObservedRoles;
  /** The groups of which this node has data, although its program lacks them. */
  readonly retiredGroups: readonly string[];
  readonly identity: NodeIdentity;
  /** The id of the node's data directory. */
  readonly generation: string;
}

/** Returns this node's evidence about the formation of its `groups`. `changed` are the memberships of those that were reconfigured. */
export const formationReportOf = (
  groups: readonly ResolvedGroup[],
  changed: readonly GroupMembers[],
  source: FormationSource,
): FormationReport => {
  const { topology: cluster, addedGroups } = source.identity;
  const memberships = new Map(changed.map(({ group, membership }) => [group, membership]));
  const [former, restricted] = [new Set<string>(), new Set<string>()];
  const unformedGroups: UnformedGroup[] = [];
  for (const resolved of groups) {
    const { group, protocol, topology } = resolved;
    const membership = memberships.get(group.name);
    if (membership === undefined) {
      const gauges = source.gaugesOf(resolved);
      if (!protocol.roles.some(({ name }) => name === 'acceptor') || hasSeenFormed(gauges)) continue;
      const registered = gauges.acceptor?.registeredNodes ?? [];
      unformedGroups.push({ name: group.name, voters: topology.playing('acceptor'), registered });
      continue;
    }
    const { newest, before } = membership;
    for (const node of [...topology.nodes, ...(before?.members ?? []).map(({ node }) => node)])
      if (!newest.members.some((member) => member.node === node)) former.add(node);
    for (const { node, roles } of newest.members)
      if (!cluster.nodes.includes(node) && !roles.includes(ALL_ROLES) && protocol.roles.some(({ name }) => !roles.includes(name)))
        restricted.add(node);
  }
  const { log = '', groups: unstarted = [] } = pendingStartOf(groups, changed) ?? {};
  const pending = unstarted.filter((group) => unformedGroups.some(({ name }) => name === group));
  const start = { generation: source.generation, log, pending, prevented: pending.filter((group) => addedGroups?.has(group)) };
  return { unformedGroups, retiredGroups: source.retiredGroups, formerMembers: [...former], restrictedMembers: [...restricted], start };
};

/** An acceptor that does not report whether its group has formed, as in a custom protocol, counts as formed. */
const hasSeenFormed = (gauges: ObservedRoles): boolean =>
  (gauges.acceptor !== undefined && gauges.acceptor.isGroupFormed !== false) ||
  Object.values(gauges).some(({ chosen = 0, applied = 0 }) => chosen > 0 || applied > 0);
