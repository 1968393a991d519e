import type { ChangeProgress } from '../../api/members.js';
import type { Catalog, CatalogEntry, SerializedMemberChanges, StrandedGroups } from '../messages/catalog.js';
import { namedIn } from './serializable-changes.js';

/** One step of a cluster-wide membership change: the change to one group that has a log. */
export interface Step {
  readonly group: string;
  readonly changes: SerializedMemberChanges;
  /** The nodes that can be asked to run this group's membership change, most preferred first. */
  readonly delegates: readonly string[];
  /** The reason, if one is known in advance, why this group's membership change may have to wait. */
  readonly waitsFor: Wait | undefined;
  /**
   * True if the step may still change, so that it runs after the others: the group runs on a subset of the nodes, and a joining node has
   * not yet reported whether it runs the group; or the group may never form.
   */
  readonly isTentative: boolean;
  /** True if the group needs a removed node to form (see `StrandedGroup`), but may have formed earlier, and may then hold data. */
  readonly isStranded: boolean;
}

export interface Wait extends Pick<ChangeProgress, 'lackedBy' | 'mayBeUnformed'> {
  readonly reason: string;
}

export interface Obstacle extends Wait {
  readonly group: string;
}

export type Plan =
  | { readonly kind: 'steps'; readonly steps: readonly Step[] }
  | ({ readonly kind: 'fixed' } & Obstacle)
  | ({ readonly kind: 'wait' } & Obstacle);

export const FIXED_PROTOCOL = 'its protocol has a fixed set of members';

/** One group of the cluster, merged from the reports (catalog entries) of all nodes that run it. */
interface ClusterGroup {
  /** Among the nodes' reports of this group, the one with the newest membership configuration. */
  readonly entry: CatalogEntry;
  readonly hosts: ReadonlyMap<string, CatalogEntry>;
}

/** Decides how a membership change applies to each group of the cluster. */
export class MembershipChangePlanner {
  readonly #groups: readonly ClusterGroup[];
  readonly #logs: readonly ClusterGroup[];
  /** The nodes that are members of at least one group with a replicated log. */
  readonly #members: readonly string[];

  /** `catalogs` maps each node that responded to its list of groups. `deciders` are the members that vote or may lead. */
  constructor(
    self: string,
    private readonly catalogs: ReadonlyMap<string, Catalog>,
    private readonly deciders: readonly string[],
    private readonly changes: SerializedMemberChanges,
    private readonly placedGroups: readonly string[],
    private readonly stranded: StrandedGroups,
  ) {
    // Leave out a group that only non-members run. Keep it if this node runs it, or if none of its members responded, since they may run
    // it. A stranded group that is unformed has no data, and no members to change.
    this.#groups = mergeCatalogs(catalogs).filter(
      ({ entry: { name, members }, hosts }) =>
        !stranded.get(name)?.isUnformed &&
        (hosts.has(self) || members.some((node) => hosts.has(node)) || !members.some((node) => catalogs.has(node))),
    );
    this.#logs = this.#groups.filter(({ entry }) => entry.type === 'log');
    this.#members = [...new Set(this.#logs.flatMap(({ entry }) => (stranded.has(entry.name) ? [] : entry.members)))];
  }

  plan(): Plan {
    for (const group of this.#groups) {
      const reason = this.#fixedMembersReason(group);
      if (reason === undefined || !this.#affects(group)) continue;
      const { name } = group.entry;
      const stranded = this.stranded.get(name);
      return { kind: 'fixed', group: name, reason: stranded === undefined ? reason : `${stranded.reason}. Moreover, ${reason}` };
    }
    const obstacle = this.#unreachableGroup() ?? this.#incompleteProgram();
    if (obstacle !== undefined) return { kind: 'wait', ...obstacle };
    const steps = this.#logs.toSorted((a, b) => this.#orderOf(a) - this.#orderOf(b)).map((log) => this.#stepFor(log));
    return { kind: 'steps', steps: steps.filter(({ changes }) => namedIn(changes).length > 0 || changes.quorums !== undefined) };
  }

  /**
   * Returns a group's rank in the order of membership changes. Groups on a subset of the nodes go first, while the other groups still keep
   * a leaving node reachable. A group that some voters or possible leaders do not run yet goes last, so that it does not delay the rest.
   * Only the groups that may never form follow it.
   */
  #orderOf(log: ClusterGroup): number {
    if (this.#mayNeverForm(log)) return 3;
    if (this.#decidersWithout(log).length > 0) return 2;
    // `AutoJoin` recognizes an interrupted addition by a missing group that is not placed, so those groups must follow the placed ones.
    const { add, unlessRemoved, isApprovedJoin } = this.changes;
    if (add.length > 0 && (unlessRemoved || isApprovedJoin) && this.placedGroups.includes(log.entry.name)) return -1;
    return this.#runsOnSubset(log) ? 0 : 1;
  }

  #stepFor(log: ClusterGroup): Step {
    const { entry, hosts } = log;
    const preference = (node: string): number => (entry.members.includes(node) ? 0 : 2) + (namedIn(this.changes).includes(node) ? 1 : 0);
    const delegates = [...hosts].filter(([, { acceptsCalls }]) => acceptsCalls).map(([node]) => node);
    const missingOn = this.#decidersWithout(log);
    const stranded = this.stranded.get(entry.name);
    const formationWait = stranded === undefined ? this.#formationWait(log) : { reason: stranded.reason, mayBeUnformed: true };
    return {
      group: entry.name,
      changes: this.#changesFor(log),
      delegates: delegates.sort((a, b) => preference(a) - preference(b)),
      waitsFor: missingOn.length > 0 && stranded === undefined ? notInProgram(missingOn) : formationWait,
      isStranded: stranded !== undefined,
      // A step is postponed (tentative) until the joining nodes have reported their groups. Removals are never postponed, because they must
      // reach the groups in the planned order.
      isTentative:
        this.#mayNeverForm(log) ||
        (this.changes.remove.length === 0 &&
          this.#runsOnSubset(log) &&
          [...this.changes.add, ...this.changes.replace].some((node) => !entry.members.includes(node) && !this.catalogs.has(node))),
    };
  }

  /** True if the group is stranded, or may be once the other groups have removed a node that is down. */
  #mayNeverForm({ entry: { name, members, configuration }, hosts }: ClusterGroup): boolean {
    if (this.stranded.has(name)) return true;
    if (configuration !== undefined || !this.changes.remove.some((node) => members.includes(node) && !this.catalogs.has(node)))
      return false;
    // A node that only calls the group does not know whether it has formed.
    if (!members.some((node) => hosts.has(node))) return false;
    return [...hosts.keys()].every((node) => this.catalogs.get(node)?.formation?.unformedGroups.some((group) => group.name === name));
  }

  /** A group forms only once all its voters run it. A node that adds itself must know if that may not have happened. */
  #formationWait({ entry: { members, configuration } }: ClusterGroup): Wait | undefined {
    const silent = members.filter((node) => this.deciders.includes(node) && !this.catalogs.has(node));
    if (!this.changes.unlessRemoved || configuration !== undefined || silent.length === 0) return undefined;
    return { reason: `no leader has answered. If the group is new, it waits for ${silent.join(', ')}`, mayBeUnformed: true };
  }

  #runsOnSubset({ entry: { members } }: ClusterGroup): boolean {
    return this.#members.some((node) => !members.includes(node) && !this.changes.add.includes(node));
  }

  /**
   * Adapts the cluster-wide membership change to one group. A group that runs on only some of the nodes does not add a node whose program
   * does not define that group. Nor does it gain a member of other groups that is replaced there.
   */
  #changesFor(group: ClusterGroup): SerializedMemberChanges {
    const { changes } = this;
    const { members } = group.entry;
    const isSubset = this.#runsOnSubset(group);
    const isExcluded = (node: string): boolean => isSubset && !members.includes(node) && this.#nodesWithout(group, [node]).length > 0;
    const add = changes.add.filter((node) => !isExcluded(node));
    const replace = changes.replace.filter((node) => members.includes(node) || !(isExcluded(node) || this.#members.includes(node)));
    const roles = changes.roles.filter(
      ({ node }) => [members, add, replace].some((nodes) => nodes.includes(node)) || !(isExcluded(node) || this.#members.includes(node)),
    );
    return { ...changes, add, replace, roles };
  }

  #affects(group: ClusterGroup): boolean {
    const changes = this.#changesFor(group);
    const { add, replace, quorums } = changes;
    return add.length + replace.length > 0 || quorums !== undefined || namedIn(changes).some((node) => group.entry.members.includes(node));
  }

  #fixedMembersReason(group: ClusterGroup): string | undefined {
    const { type } = group.entry;
    if (type !== 'follower') return type === 'fixed' ? FIXED_PROTOCOL : undefined;
    const log = this.#membershipSourceOf(group);
    if (log === undefined) return 'it has no log, and does not specify whose members it follows (membersOf)';
    if (log.entry.configuration === undefined || listsFollower(log, group)) return undefined;
    return `it has no log, and can follow group ${log.entry.name} only from the first membership change of that group, which it missed (a switch of the protocol counts as one)`;
  }

  /**
   * For a group that inherits its members (`follower`), returns the group that it inherits them from: the one whose replicated
   * configuration lists it, or else the one that all its nodes are configured to use.
   */
  #membershipSourceOf(follower: ClusterGroup): ClusterGroup | undefined {
    const assigned = [...follower.hosts.values()].map(({ log }) => log);
    return (
      this.#logs.find((log) => listsFollower(log, follower)) ?? this.#logs.find(({ entry }) => assigned.every((log) => log === entry.name))
    );
  }

  /**
   * Finds a group that blocks the membership change because it includes an affected node and none of its members responded. If a member
   * responded without listing the group, the group was retired and blocks nothing.
   */
  #unreachableGroup(): Obstacle | undefined {
    if (this.changes.force) return undefined;
    const named = namedIn(this.changes);
    const group = [...this.catalogs.values()]
      .flatMap(({ elsewhere }) => elsewhere)
      .find(
        ({ name, members }) =>
          members.some((node) => named.includes(node)) &&
          !members.some((node) => this.catalogs.has(node)) &&
          !this.stranded.has(name) &&
          !this.#groups.some(({ entry }) => entry.name === name),
      );
    if (group === undefined) return undefined;
    return {
      group: group.name,
      reason: `it runs only on ${group.members.join(', ')}, and no such node answers. Start one, or abandon the group with "force" if they are all permanently lost`,
    };
  }

  /**
   * Finds a group that blocks the membership change because some node's program does not define it. A joining node could not join it. If
   * the group inherits its members from a log, a leader of that log without it would drop it from the configuration permanently.
   */
  #incompleteProgram(): Obstacle | undefined {
    for (const group of this.#groups) {
      if (this.stranded.has(group.entry.name)) continue;
      const { add, replace } = this.#changesFor(group);
      const log = group.entry.type === 'follower' ? this.#membershipSourceOf(group) : undefined;
      const leaders = this.deciders.filter((node) => log?.entry.members.includes(node));
      const missingOn = this.#nodesWithout(group, [...new Set([...add, ...replace, ...leaders])]);
      if (missingOn.length > 0) return { group: group.entry.name, ...notInProgram(missingOn) };
    }
    return undefined;
  }

  #decidersWithout(log: ClusterGroup): readonly string[] {
    const deciders = this.deciders.filter((node) => log.entry.members.includes(node));
    return this.#nodesWithout(log, deciders);
  }

  /** Returns those of `nodes` that have reported their list of groups, and whose list lacks the given group. */
  #nodesWithout({ hosts }: ClusterGroup, nodes: readonly string[]): readonly string[] {
    return nodes.filter((node) => this.catalogs.has(node) && !hosts.has(node));
  }
}

const mergeCatalogs = (catalogs: ReadonlyMap<string, Catalog>): readonly ClusterGroup[] => {
  const groups = new Map<string, { entry: CatalogEntry; readonly hosts: Map<string, CatalogEntry> }>();
  for (const [node, catalog] of catalogs)
    for (const entry of catalog.groups) {
      const group = groups.get(entry.name) ?? { entry, hosts: new Map() };
      if ((entry.configuration?.version ?? 0) > (group.entry.configuration?.version ?? 0)) group.entry = entry;
      groups.set(entry.name, group);
      group.hosts.set(node, entry);
    }
  return [...groups.values()];
};

const listsFollower = (log: ClusterGroup, follower: ClusterGroup): boolean =>
  log.entry.configuration?.followers.includes(follower.entry.name) ?? false;

const notInProgram = (lackedBy: readonly string[]): Wait => ({
  reason: `this group is missing from the program of ${lackedBy.join(', ')}: finish the rollout, or roll it back`,
  lackedBy,
});
