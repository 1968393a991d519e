/** The only reasons for which a healthy cluster may refuse a change, and a restore its copies. Each quotes the manual, as the limits do. */

import type { QuorumRule } from '../../packages/core/src/replication/log/membership.js';
import type { DeployedCluster } from './deployed-cluster.js';
import type { ExpectedChange } from './expected-change.js';
import type { Limit } from './limits.js';
import { hasRole, quorumsOf, ROLES } from './program.js';
import type { Volume } from './volume.js';
import type { Acknowledged } from './write-ledger.js';

interface Refusal<Situation> extends Limit<Situation> {
  readonly code: string;
}

/** Returns undefined if the rule does not fit the voters. */
const quorumSystemOf = (rule: QuorumRule, voters: readonly string[]) => {
  try {
    return quorumsOf(rule)(voters);
  } catch {
    return undefined;
  }
};

export const CHANGE_REFUSALS: readonly Refusal<ExpectedChange & { readonly cluster: DeployedCluster }>[] = [
  {
    code: 'CHANGE_REFUSED',
    page: 'membership.md',
    quotation: '`the nodes that stay` would not be a quorum',
    applies: ({ rule, voters, staying, isForced }) => {
      const system = quorumSystemOf(rule, voters);
      return (
        !isForced && system !== undefined && !(2 * staying.size > voters.length && system.isPhase1(staying) && system.isPhase2(staying))
      );
    },
  },
  {
    code: 'CHANGE_REFUSED',
    page: 'reference/membership.md',
    quotation: 'If the current rule does not fit a new set of voters, change both at once',
    applies: ({ rule, voters }) => quorumSystemOf(rule, voters) === undefined,
  },
  {
    code: 'CHANGE_REFUSED',
    page: 'reference/membership.md',
    quotation: 'A change is refused if it leaves a group without an acceptor, a leader or a learner',
    applies: ({ members }) => ['acceptor', 'leader', 'learner'].some((role) => !members.some((member) => hasRole(member, role))),
  },
  {
    code: 'CHANGE_REFUSED',
    page: 'reference/membership.md',
    quotation: 'or gives roles to a node that is not a member',
    applies: ({ hasUnknownNode }) => hasUnknownNode,
  },
  {
    code: 'CHANGE_REFUSED',
    page: 'reference/membership.md',
    quotation: 'An initial node can never gain a role that `cluster` or `SYNOD_ROLES` denies it',
    applies: ({ cluster: { initial }, members }) =>
      members.some(
        (member) => initial.nodes.includes(member.node) && ROLES.some((role) => hasRole(member, role) && !initial.plays(member.node, role)),
      ),
  },
  {
    code: 'CHANGE_REFUSED',
    page: 'reference/membership.md',
    quotation: 'the program sets the quorums instead',
    applies: ({ cluster, spec, setsRule }) => setsRule && cluster.lines.get(spec.name) !== undefined,
  },
];

export interface RestoreAttempt {
  readonly cluster: DeployedCluster;
  readonly volumes: readonly Volume[];
  /** The writes in the backup, if there is one. */
  readonly backup: Acknowledged | undefined;
  /** The known cluster ids of all copies. */
  readonly clusterIds: ReadonlySet<string>;
}

export const RESTORE_REFUSALS: readonly Refusal<RestoreAttempt>[] = [
  {
    code: 'MISSING_PART',
    page: 'reference/errors.md',
    quotation: 'A required part is missing',
    applies: ({ volumes, backup }) => volumes.length === 0 && backup === undefined,
  },
  {
    code: 'FOREIGN_STORAGE',
    page: 'reference/errors.md',
    quotation: 'The data belongs to another node, cluster or',
    applies: ({ clusterIds }) => clusterIds.size > 1,
  },
  {
    code: 'NO_DATA',
    page: 'reference/recovery.md',
    quotation: 'or no directory has a replica of it',
    applies: ({ cluster, volumes, backup }) =>
      volumes.length > 0 && cluster.groups.some(({ name }) => !backup?.has(name) && !volumes.some(({ replicas }) => replicas.has(name))),
  },
];
