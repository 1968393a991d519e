import { VERSION } from '../version.js';
import { type Known, statusOf } from './group-status.js';
import type { NodeStatus } from './node.js';
import type { OwnParts } from './own-parts.js';
import type { ResolvedGroup } from './parts.js';

interface Told extends Pick<NodeStatus, 'node' | 'state' | 'lag'> {
  /** The cluster id; undefined until all voting nodes have met. */
  readonly identity: string | undefined;
  readonly groups: readonly ResolvedGroup[];
}

/** Builds the status of a node and its groups. */
export const nodeStatus = (own: OwnParts, known: Known, { node, state, lag, identity, groups }: Told): NodeStatus => {
  const { transport, storage, traffic, counters, certificates } = own;
  const { refusal } = traffic;
  const freeBytes = state === 'running' ? storage.freeBytes?.() : undefined;
  const stateBytes = state === 'running' ? storage.stateBytes?.() : undefined;
  return {
    node,
    version: VERSION,
    cluster: known.identity.cluster,
    ...(identity !== undefined && { identity }),
    state,
    ...(transport.kind !== undefined && { transport: transport.kind }),
    groups: Object.fromEntries(groups.map((each) => [each.group.name, statusOf(each, known)])),
    handled: known.system?.handled ?? 0,
    queue: known.system?.queued ?? 0,
    unsynced: known.system?.unsynced ?? 0,
    peers: { ...traffic.peers },
    whyDisconnected: { ...traffic.whyDisconnected },
    ...(refusal !== undefined && { refusal }),
    ...(freeBytes !== undefined && Number.isFinite(freeBytes) && { freeBytes }),
    ...(stateBytes !== undefined && { stateBytes }),
    ...(certificates.all.length > 0 && { certificates: certificates.all }),
    lag,
    counters: counters.all,
    durations: counters.durations,
  };
};
