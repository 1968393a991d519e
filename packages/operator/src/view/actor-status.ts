import type { ClosedGroupStatus } from '@synod/core/internal';
import type { StoreStats } from '@synod/durable-actors';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import type { GroupView } from './cluster-view.js';

export type ActorStatus = StoreStats & Partial<DurableActorsStatus>;

/** Returns undefined unless the node has a replica of a group of durable actors. */
export const actorStatusOf = ({ durableActors }: ClosedGroupStatus): ActorStatus | undefined => durableActors as ActorStatus | undefined;

export type NodeActors = ActorStatus & { readonly node: string };

/** Returns the nodes' reports, that of the most advanced replica first. */
export const actorReportsOf = ({ reports }: GroupView): readonly NodeActors[] =>
  [...reports]
    .sort(([, a], [, b]) => (b.applied ?? -1) - (a.applied ?? -1))
    .flatMap(([node, report]) => {
      const actors = actorStatusOf(report);
      return actors === undefined ? [] : [{ ...actors, node }];
    });
