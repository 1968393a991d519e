import { defer, type Observable, of } from 'rxjs';
import type { Actor } from '../../actor/actor.js';
import { claimMachine, unclaimMachine } from '../../wiring/exclusive-machines.js';
import type { Scope } from '../../wiring/scope.js';
import { runEagerly, runSync, type Steps } from '../../wiring/steps.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { THREADS } from '../threads/port.js';
import { type Deployment, groupsOf, nameOf, offloadableRoles, rolesOn, type WiredGroup } from './parts.js';
import { resolve } from './resolve.js';

/**
 * Returns the groups wired for the identity derived from the node's stored data. `wired` are the groups for the identity that the program
 * configured, which is usually the same. Emits synchronously unless a binding is async.
 */
export const finalGroups$ = (
  { scope, mode, identity: given }: Deployment,
  identity: NodeIdentity,
  wired: readonly WiredGroup[] | undefined,
): Observable<readonly WiredGroup[]> =>
  defer(() => {
    const known = identity === given ? wired : undefined;
    if (mode === 'sync') return of(known ?? runSync(groupsOf(scope, identity)));
    const wiring = runEagerly(withActors(scope, identity, known));
    if (!(wiring instanceof Promise)) return of(wiring);
    // If the node stops meanwhile, it must also deactivate the services that are still being created.
    const unregister = scope.onClose(() => wiring.catch(() => {}));
    return wiring.finally(unregister);
  });

function* withActors(scope: Scope, identity: NodeIdentity, known: readonly WiredGroup[] | undefined): Steps<readonly WiredGroup[]> {
  const groups: WiredGroup[] = [];
  for (const group of known ?? (yield* groupsOf(scope, identity))) {
    const apart = scope.container.isBound(THREADS) ? offloadableRoles(identity, group.protocol) : [];
    const actors = new Map<string, Actor<never>>();
    for (const role of rolesOn(identity, group.protocol))
      if (!apart.includes(role)) actors.set(role.name, yield* resolve(group.container, role.actor));
    groups.push({ ...group, actors });
  }
  return groups;
}

/** The state machines that each scope's node has claimed. */
const CLAIMED = new WeakMap<Scope, object[]>();

/**
 * Claims the state machines of the groups in which this node has more than a client's roles. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`) if one already belongs to another node or group.
 */
export const claimReplicas = (scope: Scope, identity: NodeIdentity, groups: readonly WiredGroup[]): void => {
  const claimed: object[] = [];
  CLAIMED.set(scope, claimed);
  for (const { group, protocol, machine } of groups) {
    if (machine === undefined || rolesOn(identity, protocol).every(({ onClients }) => onClients)) continue;
    claimMachine(machine, `the replica of group ${group.name} on node ${nameOf(identity)}`);
    claimed.push(machine);
  }
};

/**
 * Releases the claimed state machines after a start that failed before any command was executed, so that the program can retry with them.
 */
export const unclaimReplicas = (scope: Scope): void => CLAIMED.get(scope)?.splice(0).forEach(unclaimMachine);
