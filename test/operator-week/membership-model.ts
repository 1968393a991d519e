import { lastDirectoryRecord } from '../../packages/core/src/cluster/directory/directory-record.js';
import { DIRECTORY, NODES } from '../../packages/core/src/cluster/messages/directory.js';
import {
  type Configuration,
  FOUNDER_GENERATION,
  isNewer,
  type Member,
  type Membership,
  type QuorumRule,
} from '../../packages/core/src/replication/log/membership.js';
import type { DeployedCluster } from './deployed-cluster.js';
import type { GroupSpec } from './history.js';
import { hasRole, initialRolesOf, initialRuleOf, quorumsOf } from './program.js';
import type { Volume } from './volume.js';

/** Selects members, such as the running ones. */
export type MemberFilter = (member: Member, configuration: Configuration) => boolean;

export const withRole = ({ members }: Configuration, role: string): readonly Member[] => members.filter((member) => hasRole(member, role));

/** The members of each group and their volumes, as read from the disks of one cluster. It ignores the status of the nodes. */
export class MembershipModel {
  readonly #memberships = new Map<string, Membership>();
  readonly #readVersions = new WeakMap<Volume, number>();
  /** By group and initial member, the generation with which the group has formed, or null if that is not known. */
  readonly #founders = new Map<string, Map<string, string | null>>();
  readonly #formed = new Set<string>();

  constructor(private readonly cluster: DeployedCluster) {}

  /** Call this before a volume is lost or unmounted, and before any query. */
  readVolumes(): this {
    for (const volume of this.cluster.storages.values()) {
      if (this.#readVersions.get(volume) === volume.version) continue;
      this.#readVersions.set(volume, volume.version);
      for (const { group, membership } of lastDirectoryRecord(volume.read()?.roles.get(`${NODES}/${DIRECTORY}`))?.groups ?? []) {
        const known = this.#memberships.get(group);
        if (known === undefined || isNewer(membership, known)) this.#memberships.set(group, membership);
      }
    }
    return this;
  }

  onStart(node: string): void {
    const { generation } = this.cluster.volume(node);
    for (const { name } of this.cluster.groups) {
      if (this.#formed.has(name)) continue;
      const founders = this.#founders.get(name) ?? new Map<string, string | null>();
      this.#founders.set(name, founders.set(node, !founders.has(node) || founders.get(node) === generation ? generation : null));
    }
  }

  onAcknowledged(group: string): void {
    this.#formed.add(group);
  }

  isFormed(group: string): boolean {
    return this.#formed.has(group);
  }

  newest(spec: GroupSpec): Configuration {
    return this.configurations(spec)[0]!;
  }

  /** Returns the newest configuration, followed by the previous one while the group still needs that. */
  configurations(spec: GroupSpec): readonly Configuration[] {
    const membership = this.#memberships.get(spec.name);
    if (membership === undefined) {
      const members = initialRolesOf(spec, this.cluster.initial).map((member) => ({ ...member, data: FOUNDER_GENERATION, at: '' }));
      return [{ version: 0, era: 0, members }];
    }
    const { newest, before, settled } = membership;
    return before !== undefined && settled.era < newest.era ? [newest, before] : [newest];
  }

  ruleOf(spec: GroupSpec, { quorums }: Configuration): QuorumRule {
    return quorums ?? initialRuleOf(spec, this.cluster.topology);
  }

  /** Returns the entries of a node in the newest configurations of all groups. */
  entriesOf(node: string): readonly { readonly spec: GroupSpec; readonly member: Member }[] {
    return this.cluster.groups.flatMap((spec) =>
      this.newest(spec).members.flatMap((member) => (member.node === node ? { spec, member } : [])),
    );
  }

  /** Returns true if a group has formed with `volume`. */
  isFounder(group: string, node: string, volume: Volume | undefined): boolean {
    return volume !== undefined && volume.generation === this.#founders.get(group)?.get(node);
  }

  /** Returns true if `volume` is known to hold the latest data of a member. */
  isDataOf(group: string, { node, data }: Member, volume: Volume | undefined): boolean {
    const generation = data === FOUNDER_GENERATION ? this.#founders.get(group)?.get(node) : data;
    return volume !== undefined && volume.generation === generation && !volume.isOutdated;
  }

  /** Returns true if the latest data of a member is mounted. */
  hasData({ name }: GroupSpec, member: Member): boolean {
    return this.isDataOf(name, member, this.cluster.storages.get(member.node));
  }

  /** Returns true if the selected voters are a quorum for both phases, in each configuration. */
  isQuorum(spec: GroupSpec, isSelected: MemberFilter): boolean {
    return this.configurations(spec).every((configuration) => {
      const voters = withRole(configuration, 'acceptor');
      const selected = new Set(voters.flatMap((member) => (isSelected(member, configuration) ? member.node : [])));
      const system = quorumsOf(this.ruleOf(spec, configuration))(voters.map(({ node }) => node));
      return system.isPhase1(selected) && system.isPhase2(selected);
    });
  }

  isMajority(spec: GroupSpec, isSelected: MemberFilter): boolean {
    return this.configurations(spec).every((configuration) => {
      const voters = withRole(configuration, 'acceptor');
      return 2 * voters.filter((member) => isSelected(member, configuration)).length > voters.length;
    });
  }

  /** Returns true if each configuration has a selected member with `role`. */
  hasRole(spec: GroupSpec, role: string, isSelected: MemberFilter): boolean {
    return this.configurations(spec).every((configuration) =>
      withRole(configuration, role).some((member) => isSelected(member, configuration)),
    );
  }

  /** Returns true if the volumes that still exist could serve a group, so that it needs no restore. */
  canRecover(spec: GroupSpec): boolean {
    const hasData: MemberFilter = (member) =>
      [this.cluster.storages.get(member.node), ...this.cluster.machine(member.node).unmounted].some((volume) =>
        this.isDataOf(spec.name, member, volume),
      );
    return (
      this.isQuorum(spec, hasData) &&
      this.isMajority(spec, hasData) &&
      ['leader', 'learner'].every((role) => this.hasRole(spec, role, hasData))
    );
  }
}
