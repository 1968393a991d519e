import type { FoundingWait, NodeStatus } from '../api/node-status.js';
import { statusOf } from '../operations/monitoring/group-status.js';
import type { GroupStatusInputs } from '../operations/monitoring/group-status-inputs.js';
import { definedFields } from '../status/defined-fields.js';
import { OPEN_ACCESS } from '../transport/open-access.js';
import { SWAP } from '../transport/transport-swap-interface.js';
import { VERSION } from '../version.js';
import type { ResolvedGroup } from '../wiring/resolved-group.js';
import type { NodeComponents } from './startup/node-components.js';

interface NodeStatusInputs extends Pick<NodeStatus, 'node' | 'state' | 'lag'> {
  /** The cluster id; undefined until all voting nodes have met. */
  readonly identity: string | undefined;
  readonly foundingWait: FoundingWait | undefined;
  readonly groups: readonly ResolvedGroup[];
}

/** Builds the status of a node and its groups. */
export const nodeStatus = (
  components: NodeComponents,
  groupStatusInputs: GroupStatusInputs,
  { node, state, lag, identity, foundingWait, groups }: NodeStatusInputs,
): NodeStatus => {
  const { transport, storage, traffic, counters, certificates, diskMonitor, scheduler } = components;
  const { refusal, oversizedMessage } = traffic;
  const freeBytes = state === 'running' ? storage.freeBytes?.() : undefined;
  const stateBytes = state === 'running' ? storage.stateBytes?.() : undefined;
  const diskStalledMs = state === 'running' ? diskMonitor.stalledMs : undefined;
  const memory = state === 'running' ? components.memory.status() : undefined;
  const statuses = groups.map((each) => [each.group.name, statusOf(each, groupStatusInputs)] as const);
  const isInterrupted = diskMonitor.isInterrupting(scheduler.now()) && statuses.some(([, { verdict }]) => verdict?.cause === 'NO_QUORUM');
  return definedFields<NodeStatus>({
    node,
    version: VERSION,
    cluster: groupStatusInputs.identity.cluster,
    identity,
    state,
    foundingWait: state === 'starting' ? foundingWait : undefined,
    transport: transport.kind,
    transportSwap: transport[SWAP]?.status(),
    openAccess: transport[OPEN_ACCESS]?.(),
    oversizedMessage,
    groups: Object.fromEntries(statuses),
    handled: groupStatusInputs.system?.handledCount ?? 0,
    queue: groupStatusInputs.system?.queuedCount ?? 0,
    unsynced: groupStatusInputs.system?.unsyncedCount ?? 0,
    diskStalledMs,
    isInterruptedByDisk: isInterrupted || undefined,
    peers: { ...traffic.peers },
    whyDisconnected: { ...traffic.whyDisconnected },
    disconnectDiagnoses: { ...traffic.disconnectDiagnoses },
    refusal,
    freeBytes: Number.isFinite(freeBytes) ? freeBytes : undefined,
    stateBytes,
    memory,
    certificates: certificates.all.length > 0 ? certificates.all : undefined,
    lag,
    counters: counters.all,
    durations: counters.durations,
  });
};
