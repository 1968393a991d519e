import {
  colocated,
  createNode,
  type decorate,
  type Group,
  group,
  localReplica,
  type MultiPaxosSettings,
  multiPaxos,
  type NodeEvent,
  stateMachine,
} from '@synod/core';
import { between, observeMessages } from '@synod/core/internal/simulation';
import {
  type DiskLatency,
  exactlyOnce,
  type Host,
  type Invariant,
  type ListClient,
  linearizableList,
  listWorkload,
  multiPaxosInvariants,
  type NetworkConditions,
  type NodeParts,
  RecordingMachine,
  type ReplicaRecorder,
  simulated,
  World,
} from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { Clients, type ClientsOptions } from '../../packages/core/dist/simulation/clients.js';
import { boundedQueues } from '../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { logTime } from '../../packages/core/dist/simulation/invariants/log-time-monotone.js';
import { prefixExec } from '../../packages/core/dist/simulation/invariants/prefix-exec.js';
import { slotAgreement } from '../../packages/core/dist/simulation/invariants/slot-agreement.js';
import { interruptible, withStateChecker } from '../../packages/core/dist/simulation/simulated-node-modules.js';

type Part = ReturnType<typeof decorate>;
type ListGroup = Group<ListClient>;
type Asking = Partial<ClientsOptions<ListClient>> & { readonly reads?: number };

export interface ClusterSetting {
  readonly seed: number;
  /** The number of nodes. Default: 3. */
  readonly size?: number;
  readonly settings?: MultiPaxosSettings;
  readonly network?: NetworkConditions;
  readonly disk?: DiskLatency;
  /** Additional nodes without roles, which are clients of the cluster. */
  readonly others?: readonly string[];
  /** Additional nodes that may become members. */
  readonly newcomers?: readonly string[];
  /** The names of the standard invariants to check. Default: all. */
  readonly only?: readonly string[];
  /** Additional invariants. */
  readonly invariants?: readonly Invariant[];
  /** Additional components of each node. */
  readonly parts?: (parts: NodeParts) => readonly Part[];
}

/** An event that a node emitted, with its time in ms. */
interface NodeEventAt {
  readonly at: number;
  readonly node: string;
  readonly event: NodeEvent;
}

const SILENT: ReplicaRecorder = { applied: () => {}, restored: () => {} };

const GENERAL = [slotAgreement, prefixExec, logTime, exactlyOnce, linearizableList, boundedQueues()];

/** Creates a simulated world whose nodes replicate a list by Multi-Paxos, and in which every invariant is checked. */
export const cluster = (setting: ClusterSetting) => {
  const {
    seed,
    size = 3,
    settings = {},
    others = [],
    newcomers = [],
    only,
    invariants = [],
    parts: more = () => [],
    ...conditions
  } = setting;
  const ids = 'abcdefg'.slice(0, size).split('');
  const topology = colocated(ids);
  const counts = { restored: 0 };
  const events: NodeEventAt[] = [];
  /** The events in which a node gained or lost leadership. */
  const changes: NodeEventAt[] = [];
  const groups = new WeakMap<object, ListGroup>();
  const create = (parts: NodeParts) => {
    // Only the first instance is the replica. Later instances hold copies of its state.
    let recorder: ReplicaRecorder | undefined = parts.recorder;
    const machine = (): RecordingMachine => {
      const made = new RecordingMachine(recorder ?? SILENT);
      recorder = undefined;
      return made;
    };
    const list = withStateChecker(parts, group('list', multiPaxos(settings), stateMachine(machine), localReplica(false)));
    const storage = logStorage({ disk: parts.disk, segmentBytes: 16_384 });
    const observers = observeMessages(parts, checked);
    const own = [simulated(parts), storage, ...more(parts), ...observers, interruptible(parts)];
    const node = createNode({ self: parts.id, cluster: topology, joins: newcomers.includes(parts.id) }, ...own, list);
    groups.set(node, list);
    node.events$.subscribe((event) => {
      const timed = { at: world.now(), node: parts.id, event };
      events.push(timed);
      if (event.event === 'leading' || event.event === 'stepped down') changes.push(timed);
    });
    return node;
  };
  const restored: Invariant = { name: 'restored', watch: () => ({ restored: () => counts.restored++ }) };
  const all = [...GENERAL, ...multiPaxosInvariants({ topology, settings })];
  const checked = [restored, ...all.filter(({ name }) => only?.includes(name) ?? true), ...invariants];
  const world: World = new World({
    seed,
    nodes: [...ids, ...newcomers, ...others],
    cluster: topology,
    create,
    ...conditions,
    invariants: checked,
  });
  const client = ({ node }: Host) => node!.of(groups.get(node!)!);
  const status = (id: string): Readonly<Record<string, unknown>> => world.host(id).node?.status().groups.list ?? {};
  const leaders = () => ids.filter((id) => status(id).phase === 'active');
  /** Starts clients. By default, four clients append at any node of the cluster. */
  const clients = ({ reads = 0, ...options }: Asking = {}) =>
    new Clients(world, {
      clients: 4,
      nodes: ids,
      of: client,
      workload: listWorkload(reads),
      think: between(0, 50),
      deadline: 60_000,
      ...options,
    });
  return { ids, world, client, clients, counts, changes, events, status, leaders };
};
