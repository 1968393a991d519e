import type { Invariant } from '@synod/core/simulation';
import { observersOf } from '../observers-of.js';
import type { Setup } from './scripted-roles.js';

/** Returns hooks that check scripted roles against invariants, and throw at the first violation. `firstRole` starts first on each node. */
export const invariantHooks = (
  invariants: readonly Invariant[],
  firstRole: string,
): Required<Pick<Setup, 'traced' | 'received' | 'recovered'>> => {
  const observers = observersOf(invariants);
  return {
    recovered: (address, found) => {
      if (address.role === firstRole) observers.booted(address.node, 1);
      if (address.role === 'acceptor') observers.recovered(address, found);
    },
    traced: (node, event) => observers.traced(node, event),
    received: (envelope) => observers.received(envelope),
  };
};
