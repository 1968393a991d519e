import { defer, type Observable, of } from 'rxjs';
import type { Actor } from '../actor/actor.js';
import { THREADS } from '../api/thread-port.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { resolve } from '../wiring/resolve-dependencies.js';
import { nameOf, offloadableRoles, rolesOn, type WiredGroup } from '../wiring/resolved-group.js';
import { runEagerly, runSync, type Steps } from '../wiring/setup-steps.js';
import { claimMachine, unclaimMachine } from '../wiring/state-machine-reuse-check.js';
import { type Deployment, groupsOf } from './load-deployment.js';

/**
 * Returns the groups to run, resolved for `identity`, which reflects the node's stored data. `wired` are the groups as resolved from the
 * program's options, and are reused if the identity is unchanged, as it usually is. Emits synchronously unless a binding is async.
 */
export const finalGroups$ = (
  { scope, mode, identity: given }: Deployment,
  identity: NodeIdentity,
  wired: readonly WiredGroup[] | undefined,
): Observable<readonly WiredGroup[]> =>
  defer(() => {
    const prewired = identity === given ? wired : undefined;
    if (mode === 'sync') return of(prewired ?? runSync(groupsOf(scope, identity)));
    const wiring = runEagerly(withActors(scope, identity, prewired));
    if (!(wiring instanceof Promise)) return of(wiring);
    // If the node stops meanwhile, make it wait for the dependency resolution, so that it also deactivates the services still being
    // created.
    const unregister = scope.onClose(() => wiring.catch(() => {}));
    return wiring.finally(unregister);
  });

function* withActors(
  scope: ContainerScope,
  identity: NodeIdentity,
  prewired: readonly WiredGroup[] | undefined,
): Steps<readonly WiredGroup[]> {
  const groups: WiredGroup[] = [];
  for (const group of prewired ?? (yield* groupsOf(scope, identity))) {
    const offloaded = scope.container.isBound(THREADS) ? offloadableRoles(identity, group) : [];
    const actors = new Map<string, Actor<never>>();
    for (const role of rolesOn(identity, group))
      if (!offloaded.includes(role))
        actors.set(role.name, yield* resolve(group.container, role.actor, `the ${role.name} of group ${group.group.name}`));
    groups.push({ ...group, actors });
  }
  return groups;
}

/**
 * The state machine instances that each node has reserved for its replicas, keyed by the node's dependency-injection scope. Kept so that a
 * failed start can release them.
 */
const CLAIMED = new WeakMap<ContainerScope, object[]>();

/**
 * Reserves the state machine instance of each group in which this node is more than a client, so that no two replicas share one. Throws
 * `ConfigurationError` (`BAD_STATE_MACHINE`) if one already belongs to another node or group.
 */
export const claimReplicas = (scope: ContainerScope, identity: NodeIdentity, groups: readonly WiredGroup[]): void => {
  const claimed: object[] = [];
  CLAIMED.set(scope, claimed);
  for (const wired of groups) {
    const { group, machine } = wired;
    if (machine === undefined || rolesOn(identity, wired).every(({ onClients }) => onClients)) continue;
    claimMachine(machine, `the replica of group ${group.name} on node ${nameOf(identity)}`);
    claimed.push(machine);
  }
};

/**
 * Releases the state machine instances that `claimReplicas` reserved, after a start that failed before any command was executed. The
 * program can then retry with the same instances.
 */
export const unclaimReplicas = (scope: ContainerScope): void => CLAIMED.get(scope)?.splice(0).forEach(unclaimMachine);
