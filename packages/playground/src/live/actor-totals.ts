import type { ClosedGroupStatus } from '@synod/core/internal';
import type { DurableActorsStatus } from '@synod/operator/internal/browser';

export type ActorTotals = Pick<DurableActorsStatus, 'actors' | 'turns' | 'messages' | 'timers' | 'deadLetters'>;

/** Combines the nodes' reports of one group. Each node counts its own turns, and the most advanced replica provides the rest. */
export const actorTotalsOf = (reports: readonly ClosedGroupStatus[]): ActorTotals | undefined => {
  const totals = reports
    .toSorted((a, b) => (b.applied ?? 0) - (a.applied ?? 0))
    .flatMap(({ durableActors }) => (durableActors as ActorTotals | undefined) ?? []);
  return totals[0] && { ...totals[0], turns: totals.reduce((sum, { turns }) => sum + turns, 0) };
};
