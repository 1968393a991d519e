import { defer, first, map, type Observable } from 'rxjs';
import type { RepairOptions } from '../../api/admin-options.js';
import { ConfigurationError, RefusedError, SynodError } from '../../errors.js';
import type { RepairOthers } from '../../wiring/repair-others.js';
import { type AdminContext, checkOptions, groupsNamed, matchingRoles, responses$ } from './admin-context.js';

/** Validates the options of `node.repairOthers`, and returns the request for `repairInThread$`. */
export const repairRequestOf = (options: RepairOptions): { readonly groups: readonly string[] } => {
  checkOptions(options ?? {}, ['group']);
  const group = options?.group;
  if (typeof group !== 'string') throw new ConfigurationError('BAD_OPTION', 'repairOthers takes { group }: the name of a group');
  return { groups: [group] };
};

/** Repairs the other replicas of a group in this thread. Emits a map from the group to the nodes that have copied the state. */
export const repairInThread$ = (node: AdminContext, request: object): Observable<ReadonlyMap<string, readonly string[]>> =>
  defer(() => {
    const { groups } = request as { readonly groups: readonly string[] };
    const [role] = groupsNamed(node, groups).flatMap((group) => matchingRoles(node, group, ({ repairs }) => repairs));
    if (role === undefined)
      throw new RefusedError(
        'REPAIR_REFUSED',
        `node ${node.identity.self} has no replica of that group, or its protocol repairs no replicas. Choose a learner of Multi-Paxos or Fast Paxos`,
      );
    const message: RepairOthers = { kind: 'repairOthers' };
    return responses$(node, [role], 'repair ended', () => node.system.deliverLocal({ from: role, to: role, message })).pipe(
      first(),
      map(({ outcome, copied, reason = '' }) => {
        if (outcome === 'refused') throw new RefusedError('REPAIR_REFUSED', reason);
        if (outcome === 'incomplete') throw new SynodError('REPAIR_INCOMPLETE', reason);
        return new Map([[role.group, copied]]);
      }),
    );
  });
