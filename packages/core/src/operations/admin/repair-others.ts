import { defer, first, map, type Observable } from 'rxjs';
import type { RepairOptions } from '../../api/admin-options.js';
import { ConfigurationError, RefusedError, SynodError } from '../../errors.js';
import type { RepairOthers } from '../../wiring/repair-others.js';
import { type AdminContext, checkOptions, groupsNamed, matchingRoles, responses$ } from './admin-context.js';

interface RepairRequest {
  readonly groups: readonly string[];
  readonly discardUnsaved: boolean;
}

/** Validates the options of `node.repairOthers`, and returns the request for `repairInThread$`. */
export const repairRequestOf = (options: RepairOptions): RepairRequest => {
  checkOptions(options ?? {}, ['group', 'discardUnsaved']);
  const { group, discardUnsaved = false } = options ?? {};
  if (typeof group !== 'string' || typeof discardUnsaved !== 'boolean')
    throw new ConfigurationError('BAD_OPTION', 'repairOthers takes { group, discardUnsaved? }: the name of a group, and true or false');
  return { groups: [group], discardUnsaved };
};

/** Repairs the other replicas of a group in this thread. Emits a map from the group to the nodes that have copied the state. */
export const repairInThread$ = (node: AdminContext, request: object): Observable<ReadonlyMap<string, readonly string[]>> =>
  defer(() => {
    const { groups, discardUnsaved } = request as RepairRequest;
    const [role] = groupsNamed(node, groups).flatMap((group) => matchingRoles(node, group, ({ repairs }) => repairs));
    if (role === undefined)
      throw new RefusedError(
        'REPAIR_REFUSED',
        `node ${node.identity.self} has no replica of that group, or its protocol repairs no replicas. Choose a learner of Multi-Paxos or Fast Paxos`,
      );
    const message: RepairOthers = { kind: 'repairOthers', discardUnsaved };
    return responses$(node, [role], 'repair ended', () => node.system.deliverLocal({ from: role, to: role, message })).pipe(
      first(),
      map(({ outcome, copied, reason = '' }) => {
        if (outcome === 'refused') throw new RefusedError('REPAIR_REFUSED', reason);
        if (outcome === 'incomplete') throw new SynodError('REPAIR_INCOMPLETE', reason);
        return new Map([[role.group, copied]]);
      }),
    );
  });
