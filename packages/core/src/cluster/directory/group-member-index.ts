import { isNewer, type Membership } from '../../replication/log/membership.js';
import type { GroupPlacement } from '../messages/catalog.js';
import { activeMembersOf, type GroupMembers } from '../messages/directory.js';

/** Tracks which nodes are members of each group, as far as this node knows. */
export class GroupMemberIndex {
  readonly #changed = new Map<string, GroupMembers>();
  #changedMemberships: readonly GroupMembers[] = [];
  #members: ReadonlySet<string>;

  /** `founders` are the cluster's initial nodes. `groups` are this node's groups, each with its initial members. */
  constructor(
    founders: readonly string[],
    private readonly groups: ReadonlyMap<string, readonly string[]>,
  ) {
    this.#members = new Set(founders);
  }

  /** The latest known membership of each group that has been reconfigured since the cluster was created. Each change replaces the array. */
  get changedMemberships(): readonly GroupMembers[] {
    return this.#changedMemberships;
  }

  /** All nodes that are members of some group, including outgoing members while a membership change is in progress. */
  get members(): ReadonlySet<string> {
    return this.#members;
  }

  has(node: string): boolean {
    return this.#members.has(node);
  }

  /**
   * Like `has`, but includes a group's initial members that are not founders, even before any membership change. Their addresses must be
   * kept: they may be the only evidence that these nodes had data. (`lost-groups.ts`)
   */
  needs(node: string): boolean {
    return this.has(node) || (this.#changed.size === 0 && [...this.groups.values()].some((members) => members.includes(node)));
  }

  /** True if `node` is an initial member of a reconfigured group, and none of those groups needs it any more. */
  wasRemoved(node: string): boolean {
    const changed = this.changedMemberships;
    return changed.some(({ group }) => this.groups.get(group)?.includes(node)) && !membersOf([], changed).includes(node);
  }

  /** Returns the groups that this node runs and in which `node` is not a member, each with its members. */
  groupsWithout(node: string): readonly GroupPlacement[] {
    const all = [...this.groups].map(([name, initialMembers]) => ({ name, members: this.#neededNodes(name, initialMembers) }));
    return all.filter(({ members }) => !members.includes(node));
  }

  /** Records a group's membership. Returns true if it is newer than the known one. */
  learn(update: GroupMembers): boolean {
    const known = this.#changed.get(update.group);
    if (!this.groups.has(update.group) || (known !== undefined && !isNewer(update.membership, known.membership))) return false;
    this.#changed.set(update.group, update);
    this.#changedMemberships = [...this.#changed.values()];
    this.#members = new Set([...this.groups].flatMap(([group, initialMembers]) => this.#neededNodes(group, initialMembers)));
    return true;
  }

  #neededNodes(group: string, initialMembers: readonly string[]): readonly string[] {
    const changed = this.#changed.get(group);
    return changed === undefined ? initialMembers : neededBy(changed.membership);
  }
}

const neededBy = (membership: Membership): readonly string[] => activeMembersOf(membership).map(({ node }) => node);

/**
 * Returns the members of a group, or of the log that it follows, if they have changed. A node without the role `proposer`, such as a witness,
 * has no other source for them.
 */
export const changedMembersOf = (group: string, changed: readonly GroupMembers[]): readonly string[] | undefined => {
  const found = changed.find((each) => each.group === group || each.membership.newest.followers?.includes(group));
  return found && [...new Set(neededBy(found.membership))];
};

/** Returns the cluster's members, given its founders and the groups whose membership has changed. */
export const membersOf = (founders: readonly string[], changed: readonly GroupMembers[]): readonly string[] =>
  changed.length === 0 ? founders : [...new Set(changed.flatMap(({ membership }) => neededBy(membership)))];
