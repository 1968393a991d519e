/** The only exceptions to the checks of the operator's week. Each quotes the manual, and a test looks the quotation up. */

import type { Member } from '../../packages/core/src/replication/log/membership.js';
import type { DeployedCluster } from './deployed-cluster.js';
import type { GroupSpec } from './history.js';
import { type MemberFilter, type MembershipModel, withRole } from './membership-model.js';
import { hasRole, initialRolesOf } from './program.js';

export interface Limit<Situation> {
  readonly page: string;
  readonly quotation: string;
  applies(situation: Situation): boolean;
}

/** A quorum of a group works, and a caller wants to write. */
export interface WriteAttempt {
  readonly cluster: DeployedCluster;
  readonly model: MembershipModel;
  readonly spec: GroupSpec;
  readonly caller: string;
  /** Selects the members that the caller can reach, and that run with their data and with room. */
  readonly works: MemberFilter;
}

/** A node is about to start. */
export interface NodeStart {
  readonly cluster: DeployedCluster;
  readonly model: MembershipModel;
  readonly spec: GroupSpec;
  readonly node: string;
}

/** The situations in which a write may fail although a quorum works. */
export const AVAILABILITY_LIMITS: readonly Limit<WriteAttempt>[] = [
  {
    page: 'design/guarantees.md',
    quotation: 'Nothing is served until every voting node has been up once',
    applies: ({ model, spec, works }) =>
      !model.isFormed(spec.name) && !withRole(model.newest(spec), 'acceptor').every((member) => works(member, model.newest(spec))),
  },
  {
    page: 'change-a-deployment.md',
    quotation: 'If those have changed since the cluster was founded, all must be up',
    applies: ({ cluster, model, spec, caller }) =>
      spec.members === undefined &&
      !model.isFormed(spec.name) &&
      model.newest(spec).version === 0 &&
      cluster.groups.some((log) => {
        const configuration = model.newest(log);
        const takesPart = (member: Member): boolean => {
          const { isUp, lists, shortOf } = cluster.machine(member.node);
          return (
            isUp && lists.has(spec.name) && shortOf === undefined && cluster.areConnected(caller, member.node) && model.hasData(log, member)
          );
        };
        return log.members === undefined && configuration.version > 0 && !configuration.members.every(takesPart);
      }),
  },
  {
    page: 'reference/membership.md',
    quotation: 'A node waits to found or join without a time limit',
    applies: ({ cluster, model, spec }) =>
      !model.isFormed(spec.name) &&
      cluster.groups.some(({ name }) => model.isFormed(name)) &&
      cluster.servers.some(({ id, isUp }) => isUp && cluster.node(id).status().foundingWait !== undefined),
  },
  {
    page: 'design/guarantees.md',
    quotation: 'No running node has the `leader` or the `learner` role',
    applies: ({ model, spec, works }) => !model.hasRole(spec, 'leader', works) || !model.hasRole(spec, 'learner', works),
  },
  {
    page: 'reference/membership.md',
    quotation: 'Under any rule, a voter can restart only while more than half of the voters are up',
    applies: ({ model, spec, works }) => !model.isMajority(spec, works),
  },
  {
    page: 'guide/compose.md',
    quotation: 'so the group is unavailable while all of them are down',
    applies: ({ cluster, model, spec, caller, works }) =>
      model.configurations(spec).some((configuration) => {
        const listed = withRole(configuration, 'leader').filter(({ node }) => spec.election?.includes(node));
        const hasLostData = (member: (typeof listed)[number]): boolean =>
          cluster.machine(member.node).isUp &&
          // The members refuse all messages of a group with another identity, and so also the announcement of the loss.
          cluster.machine(member.node).lines.get(spec.name)?.slip === undefined &&
          cluster.areConnected(caller, member.node) &&
          !model.isDataOf(spec.name, member, cluster.storages.get(member.node));
        return !listed.some((member) => works(member, configuration)) && !listed.every(hasLostData);
      }),
  },
  {
    page: 'design/guarantees.md',
    quotation: "A node's queue is full, or its memory is low",
    applies: ({ cluster, caller }) => cluster.machine(caller).shortOf === 'memory',
  },
  {
    page: 'reference/options.md',
    quotation: 'It refuses writes while a voting replica is full, and those with room are no majority',
    applies: ({ cluster, model, spec, caller, works }) => {
      const newest = model.newest(spec);
      const learners = withRole(newest, 'learner');
      const voting = learners.filter((member) => hasRole(member, 'acceptor'));
      const replicas = voting.length > 0 ? voting : learners;
      return (
        !learners.some(({ node }) => node === caller) &&
        replicas.some(({ node }) => cluster.machine(node).shortOf === 'memory') &&
        2 * replicas.filter((member) => works(member, newest)).length <= replicas.length
      );
    },
  },
];

/** Returns true if the node starts on an outdated copy that some voter may not detect. */
const mayMissCopy = ({ cluster, model, spec, node }: NodeStart): boolean => {
  const { isOutdated, generation, starts } = cluster.volume(node);
  const detectsCopy = (group: string, voter: string): boolean =>
    (cluster.storages.get(voter)?.knownStarts.get(`${group} ${generation}`) ?? 0) > starts;
  return (
    isOutdated &&
    model.configurations(spec).some((configuration) => {
      const voters = withRole(configuration, 'acceptor').map((member) => member.node);
      return voters.includes(node) && (voters.length === 1 || voters.some((voter) => voter !== node && !detectsCopy(spec.name, voter)));
    })
  );
};

/** The start of a copy after which the node's latest data may be rejected. */
export const REJECTED_ORIGINAL_LIMIT: Limit<NodeStart> = {
  page: 'troubleshooting.md',
  quotation: 'The original can also stop with `OLD_DATA` if a voter did not detect the copy',
  applies: mayMissCopy,
};

/** The starts after which a group may lose writes, or have two histories. They excuse only the check of that group's durability. */
export const DURABILITY_LIMITS: readonly Limit<NodeStart>[] = [
  {
    page: 'membership.md',
    quotation: 'Such nodes found a cluster by themselves, also after losing their disks',
    applies: ({ cluster, model, spec, node }) => {
      const members = model.configurations(spec).flatMap((configuration) => configuration.members);
      const isEmptied = (founder: string): boolean =>
        !cluster.machine(founder).isRetired &&
        !model.isFounder(spec.name, founder, cluster.storages.get(founder)) &&
        !members.some((member) => member.node === founder && model.hasData(spec, member));
      const founders = initialRolesOf(spec, cluster.initial).flatMap((member) => (hasRole(member, 'acceptor') ? member.node : []));
      return cluster.init === undefined && model.isFormed(spec.name) && founders.includes(node) && founders.every(isEmptied);
    },
  },
  {
    page: 'troubleshooting.md',
    quotation: 'Do not rely on this detection. It misses a copy made in the last 30 s before the original stopped',
    applies: mayMissCopy,
  },
];
