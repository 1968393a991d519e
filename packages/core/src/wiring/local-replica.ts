import { ContainerModule, type ServiceIdentifier } from 'inversify';

/** Token in a group's container: true if nodes that are not members of the group keep a replica too. */
export const LOCAL_REPLICA = Symbol.for('@synod/core/local-replica') as ServiceIdentifier<boolean>;

/**
 * Makes every node that has a storage keep a replica of a log group, and read from it, even while the node is not a member. Add it to a
 * group whose state machine the program uses directly: `group(name, multiPaxos(), machine, localReplica())`.
 */
export const localReplica = (): ContainerModule =>
  new ContainerModule(({ bind, isBound }) => {
    if (!isBound(LOCAL_REPLICA)) bind(LOCAL_REPLICA).toConstantValue(true);
  });
