import { isNewer, type Membership } from '../../replication/membership.js';
import type { GroupPlacement } from '../catalog/messages.js';
import type { GroupMembers } from './messages.js';

/** The names of the members of all groups, as far as a node has heard. */
export class GroupNames {
  readonly #changed = new Map<string, GroupMembers>();
  #members: ReadonlySet<string>;

  /** `founders`: what the cluster began with. `groups`: those of this node, and what each began with. */
  constructor(
    founders: readonly string[],
    private readonly groups: ReadonlyMap<string, readonly string[]>,
  ) {
    this.#members = new Set(founders);
  }

  /** The groups that have changed their members. */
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

  /** The groups of this node that do not include that one. */
  without(node: string): readonly GroupPlacement[] {
    const all = [...this.groups].map(([name, first]) => ({ name, members: this.#needed(name, first) }));
    return all.filter(({ members }) => !members.includes(node));
  }

  /** Whether that was new. */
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

/** Until an era is settled, the members of the one before are needed too. */
const neededBy = ({ newest, before, settled }: Membership): readonly string[] => {
  const earlier = settled.era === newest.era ? [] : (before?.members ?? []);
  return [...newest.members, ...earlier].map(({ node }) => node);
};
