import { ContainerModule, type ResolutionContext, type ServiceIdentifier } from 'inversify';
import { withKind } from './inherited-parts.js';

/** Token in a group's container: the argument of each `localReplica(…)` among its parts. */
export const LOCAL_REPLICA = Symbol.for('@synod/core/local-replica') as ServiceIdentifier<boolean>;

/** When a node keeps a replica of a log group that it is not a member of. */
export type LocalReplicaPolicy = 'always' | 'until removed' | 'never';

/**
 * Sets whether nodes that have a storage keep a replica of a log group, and read from it, while they are not members. Without this part,
 * they do so only for a `stateMachine(…)`, whose instance the program may read directly, and only until they are added and removed again.
 * If a group has several such parts, `true` wins.
 */
export const localReplica = (isKept = true): ContainerModule =>
  withKind({ name: 'localReplica' }, new ContainerModule(({ bind }) => void bind(LOCAL_REPLICA).toConstantValue(isKept)));

export const localReplicaPolicyOf = (group: Pick<ResolutionContext, 'getAll'>): LocalReplicaPolicy => {
  const choices = group.getAll(LOCAL_REPLICA, { optional: true });
  if (choices.length === 0) return 'until removed';
  return choices.includes(true) ? 'always' : 'never';
};
