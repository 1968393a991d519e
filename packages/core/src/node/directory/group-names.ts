import { isNewer, type Membership } from '../../replication/log/membership.js';
import type { GroupPlacement } from '../catalog/messages.js';
import type { GroupMembers } from './messages.js';

/** The member names of all groups, as far as this node knows them. */
export class GroupNames {
  readonly #changed = new Map<string, GroupMembers>();
  #members: ReadonlySet<string>;

  /** `founders` are the cluster's initial nodes. `groups` are this node's groups, each with its initial members. */
  constructor(
    founders: readonly string[],
    private readonly groups: ReadonlyMap<string, readonly string[]>,
  ) {
    this.#members = new Set(founders);
  }

  /** The groups whose membership has changed. */
  get changed(): readonly GroupMembers[] {
    return [...this.#changed.values()];
  }

  /** All nodes that some group needs. */
  get members(): ReadonlySet<string> {
    return this.#members;
  }

  has(node: string): boolean {
    return this.#members.has(node);
  }

  /** Returns this node's groups that do not include `node`. */
  without(node: string): readonly GroupPlacement[] {
    const all = [...this.groups].map(([name, first]) => ({ name, members: this.#needed(name, first) }));
    return all.filter(({ members }) => !members.includes(node));
  }

  /** Records a group's membership. Returns true if it is newer than the known one. */
  learn(told: GroupMembers): boolean {
    const known = this.#changed.get(told.group);
    if (!this.groups.has(told.group) || (known !== undefined && !isNewer(told.membership, known.membership))) return false;
    this.#changed.set(told.group, told);
    this.#members = new Set([...this.groups].flatMap(([group, first]) => this.#needed(group, first)));
    return true;
  }

  #needed(group: string, first: readonly string[]): readonly string[] {
    const changed = this.#changed.get(group);
    return changed === undefined ? first : neededBy(changed.membership);
  }
}

/** Returns the nodes that a group needs. Until an era is settled, they include the members of the previous era. */
const neededBy = ({ newest, before, settled }: Membership): readonly string[] => {
  const earlier = settled.era === newest.era ? [] : (before?.members ?? []);
  return [...newest.members, ...earlier].map(({ node }) => node);
};
